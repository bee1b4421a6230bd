import { isIP } from 'node:net';
import { Document, isScalar, Scalar, visit } from 'yaml';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import { type Node, stayingNodes } from '../../shared/model/node.ts';
import { hostFixes, packagesOfPrograms } from '../../shared/rules/cluster/host-fixes.ts';
import { requiredKernelParameters } from '../../shared/rules/cluster/host-needs.ts';
import { type ManagedFile, managedFiles, renderFile } from '../../shared/rules/cluster/managed-files.ts';
import { flannelInterface, podNetworkManifest } from '../../shared/rules/cluster/pod-interface.ts';
import { hostnameProblem, loginName } from '../../shared/rules/hosts/names.ts';
import { isJoining } from '../../shared/rules/preflight/rule.ts';
import { hasReference, type SecretValues } from '../../shared/rules/site/secret-references.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { PlaybookName, PlaybookRequest } from '../ports/playbook-runner.ts';
import type { JsonValue, Settings } from './variables.ts';
import { buildBaseVariables, buildClusterVariables, buildNodeConfig, buildRegistries } from './variables.ts';

/** These also run on the host of a node that has left its cluster. */
const rollbacks: ReadonlySet<PlaybookName> = new Set([
  'uninstall_distribution',
  'restore_hosts',
  'restore_names',
  'change_packages',
]);

/**
 * The inventory for a playbook that runs on the host of `node`. It contains secrets if the request has a token.
 * @throws MusterError `bad-input` for an invalid host name or variable.
 */
export function renderJobInventory(request: PlaybookRequest, node: Node): string {
  const { playbook, cluster, siteName, bundleDirectory, token, imageArchives = [], names = [] } = request;
  const isRollback = rollbacks.has(playbook);
  const flannel = flannelInterface(cluster, node);
  const manifest = node.role === 'server' ? podNetworkManifest(cluster, request.allNodes) : null;
  return renderInventory({
    nodes: [node],
    joinsRunningCluster: playbook === 'install_joining_servers',
    withRemoved: isRollback,
    variables: {
      ...(isRollback
        ? {
            ...buildBaseVariables(request),
            host_restoration_names: [...names],
            ...(request.packageChange !== undefined && { package_change: request.packageChange }),
            ...(request.packageInstalls !== undefined && {
              host_restoration_package_installs: request.packageInstalls,
            }),
          }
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
        ...(request.agentToken !== undefined && { cluster_agent_token: request.agentToken }),
        cluster_registries: { ...buildRegistries(cluster.registry, request.registryPasswords) },
      }),
      // Muster does the waiting.
      wait_for_ready: false,
    },
    hostVariables: () => ({
      ansible_connection: 'local',
      ansible_become: false,
      node_config: { ...buildNodeConfig(node), ...(flannel !== null && { 'flannel-iface': flannel }) },
      ...(playbook === 'prepare_hosts' && preparationOf(cluster, node)),
      ...(token !== undefined &&
        filesOf(
          [...managedFiles(cluster, node, request.allNodes), ...(manifest === null ? [] : [manifest])],
          request.secrets,
        )),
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
 * The inventory of a whole cluster, for running the playbooks by hand. It contains no token or passwords.
 * @throws MusterError `bad-input` for an invalid host name, address, user or variable.
 */
export function exportInventory(request: ExportRequest): string {
  const { cluster, nodes, targetOf } = request;
  const clusterVariables = buildClusterVariables({ ...request, nodes: stayingNodes(nodes) });
  return renderInventory({
    nodes,
    withK3sGroups: cluster.distribution === 'k3s',
    variables: { ...clusterVariables, cluster_registries: { ...buildRegistries(cluster.registry) } },
    hostVariables: (node) => ({
      ...connectionVariables(targetOf(node)),
      node_config: { ...buildNodeConfig(node) },
      ...preparationOf(cluster, node),
      ...filesOf(managedFiles(cluster, node, stayingNodes(nodes))),
    }),
  });
}

/** Tasks that have nothing to do are omitted, because each one costs a start of Python. */
function preparationOf(cluster: Cluster, node: Node): Settings {
  const { facts } = node;
  const parameters = requiredKernelParameters(cluster, node);
  const missing = facts !== null && isJoining({ node, facts }) ? facts.missingCommands : [];
  const programs = packagesOfPrograms(cluster, missing);
  return {
    ...(cluster.packages !== undefined && { node_packages: cluster.packages }),
    ...(programs.length > 0 && { node_optional_packages: programs.map((names) => [...names]) }),
    ...(Object.keys(parameters).length > 0 && { node_kernel_parameters: parameters }),
    ...(facts !== null && hostFixes(cluster, node, facts).swap.length > 0 && { node_disable_swap: true }),
  };
}

/** Without `secrets`, a file that contains one is listed without its content. */
function filesOf(files: readonly Omit<ManagedFile, 'setting'>[], secrets?: SecretValues): Settings {
  if (files.length === 0) return {};
  const secretFiles = files.filter(({ content }) => hasReference(content));
  return {
    node_files: files.map(({ path, content }) => ({ path, ...(!hasReference(content) && { content }) })),
    ...(secrets !== undefined && {
      node_secret_files: Object.fromEntries(
        secretFiles.map((file) => [file.path, renderFile(file, secrets).content]),
      ),
    }),
  };
}

function connectionVariables(target: HostTarget): Settings {
  checkTarget(target);
  const jumps: string[] = [];
  for (let jump = target.jump; jump !== null; jump = jump.jump) {
    checkTarget(jump);
    const address = jump.address.includes(':') ? `[${jump.address}]` : jump.address;
    jumps.unshift(`${jump.credential.user}@${address}:${jump.port}`);
  }
  const { auth } = target.credential;
  return {
    ansible_host: target.address,
    ansible_port: target.port,
    ansible_user: target.credential.user,
    ...(auth.method === 'key' && auth.key.from === 'file' && { ansible_ssh_private_key_file: auth.key.path }),
    ...(jumps.length > 0 && { ansible_ssh_common_args: `-o ProxyJump=${jumps.join(',')}` }),
  };
}

/** @throws MusterError `bad-input` for an address or user that ssh could mistake for an option. */
function checkTarget({ name, address, credential }: HostTarget): void {
  if (isIP(address) === 0 && !/^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,252})$/.test(address)) {
    throw new MusterError('bad-input', `The address ${JSON.stringify(address)} of ${name} is invalid.`, {
      fix: 'Use an IP address or a DNS name.',
    });
  }
  if (!loginName.test(credential.user)) {
    throw new MusterError(
      'bad-input',
      `The user name ${JSON.stringify(credential.user)} of login ${credential.name} is invalid.`,
      {
        fix: 'Use the name of an account on the host.',
      },
    );
  }
}

export interface InventoryRequest {
  readonly nodes: readonly Node[];
  /** Variables for all hosts. */
  readonly variables: Settings;
  /** A host's connection and node configuration. */
  readonly hostVariables: (node: Node) => Settings;
  /** The cluster is already running, so the initial server joins like any other. */
  readonly joinsRunningCluster?: boolean;
  /** Add the group names that other K3s playbooks use. */
  readonly withK3sGroups?: boolean;
  /** Include removed nodes, for a rollback. */
  readonly withRemoved?: boolean;
}

const k3sGroups = {
  children: { k3s_master: { children: { servers: null } }, k3s_agents: { children: { agents: null } } },
};

type Group = 'initial_server' | 'joining_servers' | 'agents';

/**
 * Renders YAML. Hosts without a role are omitted, and so are removed nodes unless `withRemoved` is set.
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
      throw new MusterError('bad-input', `Two nodes are named ${name}.`, {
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
    ...(request.withK3sGroups === true && { k3s_cluster: k3sGroups }),
  };
  return toUnsafeYaml({ all: { vars: { ...request.variables }, hosts, children } });
}

function groupOf(node: Node, joinsRunningCluster: boolean): Group | null {
  if (node.role === null) return null;
  if (node.role === 'agent') return 'agents';
  return node.isInitial && !joinsRunningCluster ? 'initial_server' : 'joining_servers';
}

/**
 * Returns the name if it is safe as an inventory host and as a Kubernetes node.
 * @throws MusterError `bad-input`.
 */
function checkHostName(name: string): string {
  const problem = hostnameProblem(name);
  if (problem === null) return name;
  throw new MusterError('bad-input', `The host name ${JSON.stringify(name)} is invalid: ${problem}.`, {
    fix: 'Rename the host in the site file. Use lowercase letters, digits, hyphens and dots (RFC 1123).',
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
