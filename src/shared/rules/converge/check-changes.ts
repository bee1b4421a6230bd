import { isRemoval, type NodeChange } from '../../model/change.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep, withCliHint } from '../../model/fix.ts';
import { desiredRoleOf, type Node } from '../../model/node.ts';
import { longhornText } from '../../words/storage.ts';
import { clusterDataOf } from '../cluster/existing-cluster.ts';
import { isBootstrapped } from '../cluster/lifecycle.ts';
import {
  checkInstalledVersion,
  checkSettings,
  isInstalled,
  newAddressFix,
  unknownSettings,
  unreadableSettings,
} from '../preflight/installed.ts';
import { block, findingOf, nodeSubject, type Violation, warn } from '../preflight/rule.ts';
import type { HostState, NodeState } from './actual-state.ts';
import { checkAddressOwner } from './check-address-owner.ts';
import { checkCapacity } from './check-capacity.ts';
import { checkCertificates, UNKNOWN_TLS_NAMES_RULE } from './check-certificates.ts';
import { type ConvergeInput, type Difference, extraMembers } from './plan-changes.ts';

export interface ChangeCheckInput extends ConvergeInput {
  /** Whether drains may delete data. */
  readonly force: boolean;
  /** Names of the hosts that were removed while they were down, and have not been wiped. */
  readonly unwiped: readonly string[];
}

export const QUORUM_RULE = 'F220';

const rules = {
  quorum: {
    number: QUORUM_RULE,
    why: 'Without quorum, the cluster accepts no changes until enough servers are back.',
  },
  removal: {
    number: 'F221',
    why: 'To remove a node safely, Muster must know the status of the node and the cluster.',
  },
  data: { number: 'F222', why: 'Removing a node deletes the data on it.' },
  budget: {
    number: 'F223',
    why: 'A drain waits until the budget allows the eviction, or until the drain timeout.',
  },
  address: { number: 'F226', why: 'Nodes contact the join address when they start.' },
  extra: { number: 'F227', why: 'Muster never removes a node that you did not name.' },
  shared: { number: 'F230', why: 'Some settings must be the same on all servers.' },
  memberAddress: { number: 'F231', why: 'A server cannot change its address while it is an etcd member.' },
  file: { number: 'F232', why: 'Without the file, the service does not start or cannot pull images.' },
} as const;

/** Whether a finding reports a difference that no change fixes, or that could not be ruled out. */
export function mayDiffer(findings: readonly Pick<Finding, 'rule'>[]): boolean {
  const numbers: readonly string[] = [rules.extra.number, rules.file.number, UNKNOWN_TLS_NAMES_RULE];
  return findings.some(({ rule }) => numbers.includes(rule));
}

const installedFirst = withCliHint(
  'Apply the change to the installed nodes first',
  'name them with `--limit`',
);

/** Lists what cannot be done and why (blockers), and what the user should know first (warnings). Pure. */
export function checkChanges(input: ChangeCheckInput, { changes, unsafe }: Difference): readonly Finding[] {
  const { cluster, nodes, actual } = input;
  const ofNodes = nodes.flatMap((node) => {
    const state = actual.nodes.get(node.id);
    if (state === undefined) return [];
    const removal = changes.find((each) => each.nodeId === node.id && isRemoval(each));
    if (removal !== undefined) return checkRemoval(removal, state, input);
    return node.reassignment === null ? checkStaying(node, state, input) : [];
  });
  const isUnknown = actual.apiProblem !== null && nodes.some((node) => isInstalled(node, cluster));
  return [
    ...ofNodes,
    ...checkQuorum(input, unsafe),
    ...checkOutage(input, changes),
    ...checkCapacity(input, changes),
    ...checkJoinAddress(input, changes),
    ...checkSharedSettings(input, changes),
    ...checkMissingFiles(input, changes),
    ...checkExtraMembers(input),
    ...(isUnknown ? [unknownSettings(cluster, actual.apiProblem ?? '')] : []),
  ];
}

function about(
  node: Pick<Node, 'hostname'>,
  rule: (typeof rules)[keyof typeof rules],
  violation: Violation,
): Finding {
  return findingOf(rule, { ...violation, subject: nodeSubject(node) });
}

/** Only the first refusal is reported, because the later ones follow from it. */
function checkQuorum({ nodes, actual }: ConvergeInput, unsafe: Difference['unsafe']): Finding[] {
  const first = unsafe.find(({ change }) => change.quorumOverride === undefined) ?? unsafe[0];
  if (first === undefined) return [];
  const { change, problem } = first;
  const { action, hostname } = change;
  if (change.quorumOverride !== undefined) {
    const fact = `the API will be down while ${hostname} restarts: ${problem}`;
    return [
      about(
        change,
        rules.quorum,
        warn(fact, 'Running pods are not affected. If the server does not start again, the API stays down.'),
      ),
    ];
  }
  const fact = `${hostname} cannot ${action === 'join' ? 'join' : action === 'restart' ? 'be restarted' : 'be removed'}: ${problem}`;
  const fix =
    change.etcd?.voters === 0
      ? 'Add another server first.'
      : 'Start the unhealthy servers. If one is permanently lost, remove it first.';
  const without = nodes.flatMap((node) =>
    actual.nodes.get(node.id)?.host.status === 'down' ? ['--without', node.hostname] : [],
  );
  const override = commandStep(
    'To restart it anyway, with the API down meanwhile',
    'restart',
    hostname,
    ...without,
    '--override-quorum',
    'REASON',
  );
  return [about(change, rules.quorum, block(fact, fix, ...(action === 'restart' ? [override] : [])))];
}

/** etcd knows its members by address, and a server that starts with another one never rejoins (rancher/rke2#5651). */
function checkMemberAddress(node: Node, { differences }: HostState, { actual }: ConvergeInput): Finding[] {
  const former = actual.members?.find(({ name }) => name === node.hostname)?.formerAddress;
  if (former === undefined || differences.some(({ setting }) => setting === 'address')) return [];
  const fact = `its address is ${node.internalIp}, but etcd knows it as ${former}`;
  return [about(node, rules.memberAddress, block(fact, newAddressFix(node)))];
}

/** Blocks only a node that would be started without the file. */
function checkMissingFiles(
  { cluster, nodes, actual }: ConvergeInput,
  changes: readonly NodeChange[],
): Finding[] {
  return nodes.flatMap((node) => {
    const host = actual.nodes.get(node.id)?.host;
    if (node.reassignment !== null || host?.status !== 'read') return [];
    if (clusterDataOf(cluster.distribution, host.facts) === null) return [];
    const restarts = changes.some(({ nodeId, action }) => nodeId === node.id && action === 'restart');
    const fix = `Add the file under "files" in the site file, copy it to ${node.hostname}, or correct its path.`;
    return host.missingFiles.map((path) =>
      about(
        node,
        rules.file,
        (restarts ? block : warn)(`the site file names ${path}, which is missing on the host`, fix),
      ),
    );
  });
}

function checkStaying(node: Node, state: NodeState, input: ConvergeInput): Finding[] {
  const { host, api } = state;
  const { cluster } = input;
  if (host.status !== 'read')
    return host.status === 'unreadable' && isInstalled(node, cluster)
      ? [unreadableSettings(node, host.reason)]
      : [];
  const version = checkInstalledVersion({ ...node, facts: host.facts }, cluster, api?.runningVersion || null);
  const isMember = hasMemberData(node, host, input);
  // A node whose install never finished may still get other settings.
  const hasJoined = isInstalled(node, cluster) || isMember || api?.ready === 'True';
  return [
    ...(version ? [version] : []),
    ...(hasJoined ? checkSettings(node, cluster, host.differences) : []),
    // The old member of a rebuilt host is removed anyway.
    ...(isMember ? checkMemberAddress(node, host, input) : []),
    ...checkCertificates(node, { ...state, host }, input.actual.readAt),
  ];
}

function hasMemberData({ role }: Node, { facts }: HostState, { cluster }: ConvergeInput): boolean {
  return (
    role === 'server' &&
    isBootstrapped(cluster) &&
    clusterDataOf(cluster.distribution, facts)?.hasDatastore === true
  );
}

function checkRemoval(removal: NodeChange, state: NodeState, input: ChangeCheckInput): Finding[] {
  const { hostname } = removal;
  const { apiProblem, members } = input.actual;
  if (apiProblem !== null || members === null) {
    const fact = `${hostname} cannot be removed while the cluster is unreachable: ${apiProblem ?? 'etcd does not respond'}`;
    const down = commandStep('To remove the whole cluster instead', 'down', input.cluster.name);
    return [about(removal, rules.removal, block(fact, 'Start a majority of the servers.', down))];
  }
  if (removal.action === 'remove-dead') return checkDeadRemoval(removal, state);
  const { drain } = state;
  const force = withCliHint('To remove the node anyway, force the drain', 'add `--force`');
  const losses = (drain?.losses ?? []).map((loss) =>
    about(
      removal,
      rules.data,
      input.force
        ? warn(loss, 'The forced drain deletes it.')
        : block(loss, 'Move or delete it first.', force),
    ),
  );
  const budgets = (drain?.blockingBudgets ?? []).map((name) => {
    const fix = 'Add replicas to its workload, or relax the budget.';
    return about(removal, rules.budget, warn(`PodDisruptionBudget ${name} allows no eviction now`, fix));
  });
  return [...losses, ...checkReplicas(removal, state), ...budgets];
}

/** A node that only changes its role keeps its replicas. */
function checkReplicas(removal: NodeChange, { drain }: NodeState): Finding[] {
  if (removal.nextRole !== undefined) return [];
  return [
    ...(drain?.degraded ?? []).map((line) => warn(line, longhornText.moveReplicas)),
    ...(drain?.moves ?? []).map(({ line }) => warn(line, longhornText.allowTime)),
  ].map((violation) => about(removal, rules.data, violation));
}

function checkDeadRemoval(removal: NodeChange, { api, drain }: NodeState): Finding[] {
  const { hostname } = removal;
  const violation =
    api !== null && api.ready !== 'Unknown'
      ? block(
          `${hostname} is unreachable from this laptop, but still reports to the cluster`,
          `Check the network between this laptop and ${hostname}. If the host was switched off a moment ago, try again in a minute.`,
        )
      : warn(
          `${hostname} is down, so it is not uninstalled and may rejoin when it starts`,
          commandStep(
            'Wipe its disk before you start it. If it starts with its old data',
            'remove',
            hostname,
          ),
        );
  const fix =
    'If the disk is still readable, copy the data before you wipe it. Then recreate the claim or the pod.';
  const lost = (drain?.losses ?? []).map((loss) => about(removal, rules.data, warn(loss, fix)));
  return [about(removal, rules.removal, violation), ...lost];
}

function checkOutage({ cluster }: ConvergeInput, changes: readonly NodeChange[]): Finding[] {
  const voters = changes.find(({ action, etcd }) => action === 'restart' && etcd !== null)?.etcd?.voters;
  if (voters === undefined || voters > 2) return [];
  const violation = warn(
    `the API is unavailable while a server restarts: etcd has ${voters === 1 ? 'only 1 voter' : 'only 2 voters'}`,
    'Running pods are not affected. To restart without an outage, use 3 servers.',
  );
  return [findingOf(rules.quorum, { ...violation, subject: { kind: 'cluster', name: cluster.name } })];
}

function checkJoinAddress(input: ConvergeInput, changes: readonly NodeChange[]): Finding[] {
  const { cluster, nodes, actual } = input;
  const differs = ({ id }: Node, setting: string) => {
    const host = actual.nodes.get(id)?.host;
    return host?.status === 'read' && host.differences.some((each) => each.setting === setting);
  };
  const joining = changes.find(({ action }) => action === 'join');
  if (
    joining !== undefined &&
    cluster.apiAddress !== null &&
    nodes.some((node) => node.role === 'server' && differs(node, 'apiAddress'))
  ) {
    const fact = `${joining.hostname} cannot join through ${cluster.apiAddress} before the servers have this address in their certificates`;
    return [about(joining, rules.address, block(fact, installedFirst))];
  }
  const leaving = nodes.filter(
    (node) =>
      node.role === 'server' &&
      desiredRoleOf(node) !== 'server' &&
      changes.some((each) => each.nodeId === node.id),
  );
  const owner = checkAddressOwner(input, leaving);
  const ofOwner = owner === null ? [] : [about(owner.node, rules.address, owner.violation)];
  const stranded = nodes.filter(
    (node) =>
      node.reassignment === null &&
      differs(node, 'join address') &&
      !changes.some(({ nodeId }) => nodeId === node.id),
  );
  const fix = withCliHint('Include it in this run', 'add it to `--limit`');
  const violation = block('it joins through a server that would be removed', fix);
  return leaving.length === 0
    ? []
    : [...ofOwner, ...stranded.map((node) => about(node, rules.address, violation))];
}

/** A server whose values differ from the running servers' cannot join (K3s: CriticalControlArgs). */
const sharedSetting =
  /^variables\.(?:disable-(?:cloud-controller|helm-controller|kube-proxy|network-policy)|egress-selector-mode|embedded-registry|flannel-(?:ipv6-masq|external-ip)|supervisor-metrics)$/;

function checkSharedSettings({ nodes, actual }: ConvergeInput, changes: readonly NodeChange[]): Finding[] {
  const joining = changes.find(({ action, role }) => action === 'join' && role === 'server');
  const changed = nodes
    .flatMap(({ id }) => {
      const host = actual.nodes.get(id)?.host;
      return host?.status === 'read' ? host.differences : [];
    })
    .find(({ setting }) => sharedSetting.test(setting));
  if (joining === undefined || changed === undefined) return [];
  const fact = `${joining.hostname} cannot join before the other servers have the new value of ${changed.setting}`;
  return [about(joining, rules.shared, block(fact, installedFirst))];
}

function checkExtraMembers(input: ChangeCheckInput): Finding[] {
  const { nodes, actual, unwiped, removeMembers = [] } = input;
  const known = new Set(nodes.map(({ hostname }) => hostname));
  const registered = actual.registered.filter((name) => !known.has(name));
  const members = extraMembers(input).filter(({ name }) => !removeMembers.includes(name));
  return [
    ...registered.map((hostname) =>
      about(
        { hostname },
        rules.extra,
        unwiped.includes(hostname)
          ? warn(
              'it was removed while it was down, and has rejoined the cluster',
              commandStep('To remove and wipe it', 'remove', hostname),
            )
          : warn(
              'it is in the cluster, but not in the site file',
              `Add it to the site file. If its host is gone, run \`kubectl delete node ${hostname}\`.`,
            ),
      ),
    ),
    ...members.map(({ name, isLearner }) => {
      const fact = `it is an etcd ${isLearner ? 'learner' : 'voter'} without a node, and is not in the site file`;
      return about(
        { hostname: name },
        rules.extra,
        warn(fact, commandStep('If its host is gone', 'remove', name, '--etcd-member')),
      );
    }),
  ];
}
