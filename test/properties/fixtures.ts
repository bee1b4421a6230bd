import { makePlan } from '../../src/main/orchestrator/engine/make-plan.ts';
import type { Desired, Operation, WriteTools } from '../../src/main/orchestrator/engine/phase.ts';
import { newId } from '../../src/main/platform/ids.ts';
import type { Journal } from '../../src/main/ports/journal.ts';
import { type NodeId, runIdSchema } from '../../src/shared/model/ids.ts';
import type { Node } from '../../src/shared/model/node.ts';
import type { Run, RunStatus } from '../../src/shared/model/run.ts';
import type { OpenedDatabase } from './case-database.ts';
import type { Process } from './process.ts';
import type { Scenario } from './scenario.ts';

export const owner = { pid: 1, startedAt: '2026-03-01T08:00:00.000Z', host: 'laptop' };
/** The timeout of a phase, on the fake clock. */
const DEADLINE_MS = 4000;

export function canResume(status: RunStatus): boolean {
  return status === 'interrupted' || status === 'paused' || status === 'cancelled' || status === 'stopped';
}

/** Throws on any use after the process has died. */
export function killableJournal(journal: Journal, process: Process): Journal {
  return new Proxy(journal, {
    get: (target, name) => {
      if (process.isDead()) throw new Error('dead processes do not write');
      return Reflect.get(target, name);
    },
  });
}

export function nodesOf({ servers, agents }: Scenario, { stores }: OpenedDatabase): readonly Node[] {
  const [cluster] = stores.clusters.list();
  if (cluster === undefined) throw new Error('there is no cluster');
  const numbered = (node: Node) => Number(node.hostname.slice(1));
  return stores.nodes
    .ofCluster(cluster.id)
    .filter((node) => numbered(node) <= (node.role === 'server' ? servers : agents));
}

export function desiredOf({ stores }: OpenedDatabase, nodes: readonly Node[]): Desired {
  const [cluster] = stores.clusters.list();
  const [site] = stores.sites.list();
  if (cluster === undefined || site === undefined) throw new Error('there is no cluster');
  return { site, cluster, nodes, bundle: null, targets: new Map() };
}

export function runOf(scenario: Scenario, operation: Operation, desired: Desired, now: number): Run {
  const madeAt = new Date(now).toISOString();
  const plan = makePlan({
    operation,
    desired,
    findings: [],
    deadlineMs: DEADLINE_MS,
    madeAt,
    options: {
      pauseBefore: scenario.phases.filter(({ pauseBefore }) => pauseBefore).map(({ id }) => id),
      pauseBetween: scenario.pauseBetween,
      skip: new Map(scenario.phases.filter(({ skip }) => skip).map(({ id }) => [id, 'not now'])),
    },
  });
  return {
    id: runIdSchema.parse(newId('run')),
    clusterId: desired.cluster.id,
    operation: 'install',
    status: 'running',
    plan,
    owner,
    startedAt: madeAt,
    finishedAt: null,
    error: null,
  };
}

export function toolsOf(run: Run, desired: Desired, { stores }: OpenedDatabase): WriteTools {
  // Only node names are used here, and they do not change.
  const nodeById = (id: NodeId): Node => {
    const node = desired.nodes.find((one) => one.id === id) ?? stores.nodes.byId(id);
    if (node === null) throw new Error(`no node ${id}`);
    return node;
  };
  // The fake phases use no other tools.
  return { runId: run.id, startedAt: run.startedAt, desired, nodeById, stores } as unknown as WriteTools;
}
