import { rm } from 'node:fs/promises';
import { beforeAll, describe, it } from 'vitest';
import { createEtcdAccess } from '../../src/main/kube/etcd-access.ts';
import type { Desired } from '../../src/main/orchestrator/engine/phase.ts';
import {
  checkQuorum,
  readMembers,
  serverMayLeave,
  serverMayRestart,
} from '../../src/main/orchestrator/waits/etcd.ts';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { ClusterAccess } from '../../src/main/ports/cluster-api.ts';
import type { HostTarget } from '../../src/main/ports/host-target.ts';
import type { NodeId } from '../../src/shared/model/ids.ts';
import type { QuorumRequest } from '../../src/shared/rules/cluster/quorum.ts';
import { clusterRow, nodeRow } from '../support/descriptions.ts';
import { etcdHosts, LocalEtcd, PATIENT_MS, prepareEtcd } from '../support/local-etcd.ts';
import { sampleDescription } from '../support/site-samples.ts';
import { server } from '../unit/kube/kube-host.ts';

/** How long a request is retried when it should fail: more than two elections. One that should succeed gets `PATIENT_MS`. */
const REFUSAL_MS = 3_000;

interface State {
  readonly voters: number;
  readonly stopped: number;
  readonly learners: 0 | 1;
}

/** Members are symmetric, so only the number of stopped ones matters. */
const states: readonly State[] = [
  // The learner must block a second one, must not replace a stopped voter, and must not make a quorum.
  { voters: 1, stopped: 0, learners: 1 },
  { voters: 3, stopped: 1, learners: 1 },
  { voters: 2, stopped: 1, learners: 1 },
  ...[5, 4, 3, 2, 1].flatMap((voters) =>
    Array.from({ length: voters + 1 }, (_, stopped) => ({ voters, stopped, learners: 0 as const })),
  ),
];

function namesOf({ voters, stopped, learners }: State) {
  const numbered = (prefix: string, length: number) => Array.from({ length }, (_, i) => `${prefix}-${i + 1}`);
  return {
    healthy: numbered('healthy', voters - stopped),
    stopped: numbered('stopped', stopped),
    learners: numbered('learner', learners),
  };
}

function hasQuorum({ voters, stopped }: State): boolean {
  return voters - stopped > stopped;
}

/** Requests that leave the cluster unchanged come first, because it is created again after every change. */
function requestsOf(state: State): readonly QuorumRequest[] {
  const { healthy, stopped, learners } = namesOf(state);
  const first = (action: QuorumRequest['action'], names: readonly string[]) =>
    names.slice(0, 1).map((name) => ({ action, name }));
  return [
    ...first('restart', stopped),
    ...first('add', ['new']),
    ...first('remove', healthy),
    ...first('remove', stopped),
    ...first('remove', learners),
    ...first('restart', learners),
    ...first('restart', healthy),
  ];
}

/** The documented cases in which the gate allows a request although etcd accepts no writes meanwhile. */
function isAcceptedOutage(state: State, { action, name }: QuorumRequest): boolean {
  if (action !== 'restart') return false;
  const { healthy, stopped } = namesOf(state);
  return hasQuorum(state) ? state.voters <= 2 && healthy.includes(name) : stopped.includes(name);
}

let home: string;

beforeAll(async () => {
  home = await prepareEtcd();
  return () => rm(home, { recursive: true, force: true });
});

async function arrange(etcd: LocalEtcd, state: State): Promise<void> {
  const { stopped, learners } = namesOf(state);
  await etcd.create();
  for (const name of learners) await etcd.startLearner(name);
  for (const name of stopped) await etcd.stop(name);
  if (hasQuorum(state)) await etcd.waitForLeader();
}

async function gateAllows(etcd: LocalEtcd, state: State, request: QuorumRequest): Promise<boolean> {
  const nodes = Object.values(namesOf(state))
    .flat()
    .map((name) => nodeRow(name, 'server', { internalIp: etcd.addressOf(name), status: 'active' }));
  const nodeById = (id: NodeId) => {
    const node = nodes.find((each) => each.id === id);
    if (node === undefined) throw new Error(`${id} is not a node.`);
    return node;
  };
  const targets = new Map(
    nodes.map(({ id, hostname, internalIp }) => [
      id,
      { ...server, nodeId: id, name: hostname, address: internalIp },
    ]),
  );
  const { site } = sampleDescription();
  const desired: Desired = { site, cluster: clusterRow(), nodes, bundle: null, targets };
  const unit = `ActiveState=${namesOf(state).stopped.includes(request.name) ? 'inactive' : 'active'}`;
  const read = async () => ({ exitCode: 0, stdout: unit, stderr: '' });
  const hosts = { ...etcdHosts(home), reader: async (_: unknown, target: HostTarget) => ({ target, read }) };
  // The gate uses only the etcd part, and the state of the unit.
  const tools = {
    desired,
    nodeById,
    hosts,
    clusterAccess: createEtcdAccess(etcdHosts(home)) as ClusterAccess,
  };
  const ctx = rootContext();
  const node = nodes.find(({ hostname }) => hostname === request.name) ?? nodeRow(request.name, 'server');
  const gates = {
    add: async () => checkQuorum(await readMembers(ctx, tools), request, desired),
    remove: () => serverMayLeave(ctx, node, tools),
    restart: () => serverMayRestart(ctx, node, tools),
  };
  return (await gates[request.action]()).state === 'met';
}

/** A busy machine can cause an election. The cluster is then not in the state under test, so the gate is asked again. */
async function askGate(etcd: LocalEtcd, state: State) {
  for (;;) {
    const terms = await etcd.terms();
    if (hasQuorum(state)) await etcd.waitForLeader();
    const answers = await Promise.all(
      requestsOf(state).map(async (request) => ({
        request,
        isAllowed: await gateAllows(etcd, state, request),
      })),
    );
    if (hasQuorum(state)) await etcd.waitForLeader();
    if ((await etcd.terms()) === terms) return answers;
  }
}

/** Performs the request. It is safe if etcd accepts it and then accepts a write; for a restart, while the member is down. */
async function perform(
  etcd: LocalEtcd,
  state: State,
  { action, name }: QuorumRequest,
  withinMs: number,
): Promise<{ readonly isSafe: boolean; readonly isChanged: boolean }> {
  switch (action) {
    case 'add': {
      if (!(await etcd.addLearner(name, withinMs))) return { isSafe: false, isChanged: false };
      const isSafe = await etcd.acceptsWrite(withinMs);
      return { isSafe, isChanged: !(await etcd.remove(name, withinMs)) };
    }
    case 'remove': {
      const isChanged = await etcd.remove(name, withinMs);
      return { isSafe: isChanged && (await etcd.acceptsWrite(withinMs)), isChanged };
    }
    case 'restart': {
      await etcd.stop(name);
      return { isSafe: await etcd.acceptsWrite(withinMs), isChanged: !namesOf(state).stopped.includes(name) };
    }
  }
}

describe('the quorum gate against real etcd', () => {
  it.concurrent.for(states)(
    'allows exactly the safe requests with $voters voters, $stopped stopped, and $learners learners',
    async (state, { expect, onTestFinished }) => {
      const { healthy, stopped } = namesOf(state);
      const etcd = new LocalEtcd(home, [...healthy, ...stopped]);
      onTestFinished(() => etcd.destroy());
      await arrange(etcd, state);
      let isChanged = false;
      for (const { request, isAllowed } of await askGate(etcd, state)) {
        if (isChanged) await arrange(etcd, state);
        const isOutage = isAcceptedOutage(state, request);
        const outcome = await perform(etcd, state, request, isAllowed && !isOutage ? PATIENT_MS : REFUSAL_MS);
        const { isSafe } = outcome;
        expect
          .soft({ isAllowed, isSafe }, `${request.action} ${request.name}`)
          .toEqual(isOutage ? { isAllowed: true, isSafe: false } : { isAllowed: isSafe, isSafe });
        isChanged = outcome.isChanged;
      }
    },
  );
});
