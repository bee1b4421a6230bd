import { createStore, type StoreApi } from 'zustand/vanilla';
import { type FleetRun, type FleetSnapshot, isNotableStep } from '../../../shared/contract/fleet.ts';
import type { RunEvent, RunEventBody } from '../../../shared/model/event.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { votersAfter } from '../../../shared/rules/cluster/voters.ts';
import { type Client, isConnectionLost } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { disconnected, type Later, type Live, loadedLive, notLoaded, retryLater } from './live.ts';
import { phaseRowAfter, stepAfter } from './run-projection.ts';

export type FleetStore = StoreApi<Live<FleetSnapshot>>;

/** Follows the fleet for the lifetime of the window. Other code must only read this store. */
export function createFleetStore(
  connection: Connection,
  nowMs: () => number,
  later: Later = retryLater,
): FleetStore {
  const store = createStore<Live<FleetSnapshot>>(() => notLoaded());
  const follow = (client: Client) => {
    const whileOpen = (work: () => void) => {
      const state = connection.state();
      if (state.status === 'open' && state.client === client) work();
    };
    followFleet(store, { client, nowMs, later: (work) => later(() => whileOpen(work)) });
  };
  const onState = () => {
    const state = connection.state();
    if (state.status === 'open') follow(state.client);
    else store.setState((live) => ({ ...live, connected: false }));
  };
  connection.onDidChange(onState);
  onState();
  return store;
}

interface Following {
  readonly client: Client;
  readonly nowMs: () => number;
  /** Schedules a retry, which is dropped if the client has been replaced by then. */
  readonly later: Later;
}

/** Opens the stream before loading the snapshot, so no event is missed. Early events are queued until the snapshot arrives. */
function followFleet(store: FleetStore, following: Following): void {
  const { client, nowMs, later } = following;
  let early: RunEvent[] = [];
  let isLoading = false;
  /** Something was saved while the snapshot was loading, so the snapshot may be stale. */
  let isStale = false;

  const load = async () => {
    isStale = isLoading;
    if (isLoading) return;
    isLoading = true;
    try {
      const snapshot = await client.call('fleet.snapshot', {});
      const events = early;
      early = [];
      isLoading = false;
      store.setState(loadedLive(snapshot, snapshot.takenAt, nowMs()));
      apply(events);
      if (isStale) void load();
    } catch (error) {
      isLoading = false;
      store.setState((live) => disconnected(live, error));
      if (!isConnectionLost(error)) later(() => void load());
    }
  };
  const apply = (events: readonly RunEvent[]) => {
    const { known } = store.getState();
    if (isLoading || known === null) {
      early.push(...events);
      return;
    }
    const next = applyFleetEvents(known, events);
    if (next === null) void load();
    else store.setState({ known: next, updatedAtMs: nowMs() });
    // No event reports the cleanup that a run leaves on unreachable hosts, so reload.
    if (next !== null && events.some(({ body }) => body.type === 'run' && !isBusy(body))) void load();
  };

  const saves = client.stream('sites.saved', {}, { onItem: () => void load(), onEnd: () => undefined });
  client.stream(
    'runs.events',
    { runId: null, afterSequence: 0 },
    {
      onItem: apply,
      onEnd: (error) => {
        saves.close();
        store.setState((live) => disconnected(live, error));
        if (error !== null) later(() => followFleet(store, following));
      },
    },
  );
  void load();
}

/** @returns null if an event refers to something unknown. The caller must then load a new snapshot. */
export function applyFleetEvents(fleet: FleetSnapshot, events: readonly RunEvent[]): FleetSnapshot | null {
  let next = fleet;
  for (const event of events) {
    const run = next.runs.find((candidate) => candidate.run.id === event.runId);
    if (run === undefined) return null;
    if (event.sequence <= run.lastSequence) continue;
    const moved = runAfter(run, event);
    if (moved === null) return null;
    const runs = next.runs.map((candidate) => (candidate === run ? moved : candidate));
    next = { ...next, ...rowsAfter(next, event.body), runs, takenAt: event.at };
  }
  return next;
}

function runAfter(known: FleetRun, { sequence, at, body }: RunEvent): FleetRun | null {
  const fleetRun = { ...known, lastSequence: sequence };
  switch (body.type) {
    case 'run': {
      const finishedAt = isBusy(body) ? null : at;
      return { ...fleetRun, run: { ...known.run, status: body.status, error: body.error, finishedAt } };
    }
    case 'phase': {
      const phases = known.phases.map((phase) =>
        phase.phaseId === body.phaseId ? phaseRowAfter(phase, body, at) : phase,
      );
      return { ...fleetRun, phases };
    }
    case 'step':
      return { ...stepsAfter(fleetRun, body, at), ...votesOf(fleetRun, body, at) };
    case 'finding':
    case 'node':
    case 'cluster':
    case 'log':
      return fleetRun;
  }
}

function votesOf(
  { votes }: FleetRun,
  body: Extract<RunEventBody, { type: 'step' }>,
  at: string,
): Pick<FleetRun, 'votes'> {
  const after = votersAfter(votes, body, at);
  return { votes: after === null ? null : { ...after, nodeIds: [...after.nodeIds] } };
}

/** Keeps only the steps that the fleet screen reports on. */
function stepsAfter(fleetRun: FleetRun, body: Extract<RunEventBody, { type: 'step' }>, at: string): FleetRun {
  const others = fleetRun.steps.filter(({ stepId }) => stepId !== body.stepId);
  if (!isNotableStep(body)) return { ...fleetRun, steps: others };
  const before = fleetRun.steps.find(({ stepId }) => stepId === body.stepId) ?? {
    runId: fleetRun.run.id,
    stepId: body.stepId,
    phaseId: body.phaseId,
    nodeId: body.nodeId,
    title: '',
    status: 'pending' as const,
    attempt: 0,
    startedAt: null,
    finishedAt: null,
    undoStartedAt: null,
    undoFinishedAt: null,
    waitingFor: null,
    lastReason: null,
    error: null,
  };
  return { ...fleetRun, steps: [...others, stepAfter(before, body, at)] };
}

function rowsAfter(fleet: FleetSnapshot, body: RunEventBody): Partial<FleetSnapshot> {
  if (body.type === 'node') {
    return {
      nodes: fleet.nodes.map((node) => (node.id === body.nodeId ? { ...node, status: body.status } : node)),
    };
  }
  if (body.type === 'cluster') {
    const { clusterId, installStage } = body;
    return {
      clusters: fleet.clusters.map((cluster) =>
        cluster.id === clusterId ? { ...cluster, installStage } : cluster,
      ),
    };
  }
  return {};
}
