import { isIP } from 'node:net';
import { Document, isScalar, Scalar, visit } from 'yaml';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { Node } from '../../shared/model/node.ts';
import { hostnameProblem, loginName } from '../../shared/rules/names.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { PlaybookName, PlaybookRequest } from '../ports/playbook-runner.ts';
import { buildClusterVariables, buildRemovalVariables } from './variables/cluster-variables.ts';
import type { JsonValue, Settings } from './variables/json-value.ts';
import { buildNodeConfig } from './variables/node-config.ts';
import { buildRegistries } from './variables/registries.ts';

/** These also run on the host of a node that has left its cluster. */
const rollbacks: ReadonlySet<PlaybookName> = new Set(['take_back_nodes', 'restore_hosts', 'restore_names']);

/**
 * The inventory for a playbook that runs on the host of `node`. It contains secrets if the request has a token.
 * @throws MusterError `bad-input` for an invalid host name or variable.
 */
export function renderJobInventory(request: PlaybookRequest, node: Node): string {
  const { playbook, cluster, siteName, bundleDirectory, token, imageArchives = [], names = [] } = request;
  const isRollback = rollbacks.has(playbook);
  return renderInventory({
    nodes: [node],
    joinsRunningCluster: playbook === 'install_joining_servers',
    withRemoved: isRollback,
    variables: {
      ...(isRollback
        ? { ...buildRemovalVariables(request), host_restoration_names: [...names] }
        : buildClusterVariables({
            cluster,
            siteName,
            nodes: request.allNodes,
            bundleDirectory,
            imageArchives,
          })),
      ...(request.joinAddress !== undefined && { cluster_registration_address: request.joinAddress }),
      ...(token !== undefined && {
        cluster_token: token,
        cluster_registries: { ...buildRegistries(cluster.registry, request.registryPasswords) },
      }),
      // Muster does the waiting.
      wait_for_ready: false,
    },
    hostVariables: () => ({
      ansible_connection: 'local',
      ansible_become: false,
      node_config: { ...buildNodeConfig(node) },
    }),
  });
}

export interface ExportRequest {
  readonly cluster: Cluster;
  readonly siteName?: string | undefined;
  readonly nodes: readonly Node[];
  readonly targetOf: (node: Node) => HostTarget;
  readonly bundleDirectory: string;
}

/**
 * The inventory of a whole cluster for running the playbooks by hand. Token and passwords are not in it.
 * @throws MusterError `bad-input` as rendering for a run does.
 */
export function exportInventory(request: ExportRequest): string {
  const { cluster, nodes, targetOf } = request;
  const clusterVariables = buildClusterVariables(request);
  return renderInventory({
    nodes,
    variables: { ...clusterVariables, cluster_registries: { ...buildRegistries(cluster.registry) } },
    hostVariables: (node) => ({
      ...connectionVariables(targetOf(node)),
      node_config: { ...buildNodeConfig(node) },
    }),
  });
}

function connectionVariables(target: HostTarget): Settings {
  checkTarget(target);
  const jumps: string[] = [];
  for (let jump = target.jump; jump !== null; jump = jump.jump) {
    checkTarget(jump);
    const address = jump.address.includes(':') ? `[${jump.address}]` : jump.address;
    jumps.unshift(`${jump.credential.user}@${address}:${jump.port}`);
  }
  return {
    ansible_host: target.address,
    ansible_port: target.port,
    ansible_user: target.credential.user,
    ...(jumps.length > 0 && { ansible_ssh_common_args: `-o ProxyJump=${jumps.join(',')}` }),
  };
}

/** @throws MusterError `bad-input` for an address or a user that ssh could take for something else. */
function checkTarget({ name, address, credential }: HostTarget): void {
  if (isIP(address) === 0 && !/^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,252})$/.test(address)) {
    throw new MusterError('bad-input', `${JSON.stringify(address)} is not an address of ${name}.`, {
      fix: 'Give an IP address or a DNS name.',
    });
  }
  if (!loginName.test(credential.user)) {
    throw new MusterError(
      'bad-input',
      `${JSON.stringify(credential.user)} is not a user name (credential ${credential.name}).`,
      {
        fix: 'Give the name of the account that logs in.',
      },
    );
  }
}

export interface InventoryRequest {
  readonly nodes: readonly Node[];
  /** Variables of all hosts. */
  readonly variables: Settings;
  /** Variables of one host: how to reach it and its own configuration. */
  readonly hostVariables: (node: Node) => Settings;
  /** The nodes join a cluster that runs already, so a server marked initial joins like any other. */
  readonly joinsRunningCluster?: boolean;
  /** Include removed nodes, for a rollback. */
  readonly withRemoved?: boolean;
}

type Group = 'initial_server' | 'joining_servers' | 'agents';

/**
 * An Ansible inventory in YAML. Hosts without a role are never in it, removed nodes only where they are asked for.
 * @throws MusterError `bad-input` for an invalid or duplicate host name.
 */
export function renderInventory(request: InventoryRequest): string {
  const hosts: Record<string, JsonValue> = {};
  const groups: Record<Group, Record<string, JsonValue>> = {
    initial_server: {},
    joining_servers: {},
    agents: {},
  };
  for (const node of request.nodes) {
    const group = groupOf(node, request.joinsRunningCluster ?? false);
    if (group === null) continue;
    if (node.status === 'removed' && request.withRemoved !== true) continue;
    const name = checkHostName(node.hostname);
    if (name in hosts) {
      throw new MusterError('bad-input', `Two nodes are called ${name}.`, {
        fix: 'Give each node its own host name.',
      });
    }
    hosts[name] = { ...request.hostVariables(node) };
    groups[group][name] = null;
  }
  const servers = {
    children: {
      initial_server: { hosts: groups.initial_server },
      joining_servers: { hosts: groups.joining_servers },
    },
  };
  const children = {
    k8s_cluster: { children: { servers, agents: { hosts: groups.agents } } },
    ...(request.joinsRunningCluster === true && newNodeGroups(groups)),
  };
  return toUnsafeYaml({ all: { vars: { ...request.variables }, hosts, children } });
}

function groupOf(node: Node, joinsRunningCluster: boolean): Group | null {
  if (node.role === null) return null;
  if (node.role === 'agent') return 'agents';
  return node.isInitial && !joinsRunningCluster ? 'initial_server' : 'joining_servers';
}

/** Names for what has just been added, beside the stage groups that the playbooks act on. */
function newNodeGroups(groups: Record<Group, Record<string, JsonValue>>): Record<string, JsonValue> {
  const servers = groups.joining_servers;
  return {
    new_nodes: { children: { new_servers: { hosts: servers }, new_agents: { hosts: groups.agents } } },
  };
}

/**
 * A name that is safe as an inventory host and a Kubernetes node.
 * @throws MusterError `bad-input` that shows the name.
 */
function checkHostName(name: string): string {
  const problem = hostnameProblem(name);
  if (problem === null) return name;
  throw new MusterError('bad-input', `${JSON.stringify(name)} is not a host name: ${problem}.`, {
    fix: 'Give the host another name in the site file: lower-case letters, digits, hyphens and dots (RFC 1123).',
  });
}

/**
 * YAML in which strings that could be templates carry Ansible's `!unsafe` tag (Ansible docs, "Unsafe or raw strings"). Other strings must not:
 * ansible-core 2.21 ignores the quotes after that tag, and reads "007" as the number 7.
 */
export function toUnsafeYaml(value: JsonValue): string {
  const document = new Document(value);
  visit(document, {
    Scalar(key, node) {
      if (key !== 'key' && isScalar(node) && typeof node.value === 'string' && /[{[#]/.test(node.value)) {
        node.tag = '!unsafe';
        node.type = Scalar.QUOTE_DOUBLE;
      }
    },
  });
  const text = document.toString({
    defaultKeyType: 'QUOTE_DOUBLE',
    defaultStringType: 'QUOTE_DOUBLE',
    doubleQuotedAsJSON: true,
    lineWidth: 0,
  });
  // Line breaks of YAML 1.1 and other unprintable characters; outside of quoted strings the serializer writes none.
  return text.replaceAll(/[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g, escaped);
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
