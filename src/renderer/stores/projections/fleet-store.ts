import { createStore, type StoreApi } from 'zustand/vanilla';
import { type FleetRun, type FleetSnapshot, isTelling } from '../../../shared/contract/fleet.ts';
import type { RunEvent, RunEventBody } from '../../../shared/model/event.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { votesAfter } from '../../../shared/rules/votes-seen.ts';
import { type Client, isConnectionLost } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { askLater, cutOff, freshlyKnown, type Later, type Live, nothingKnown } from './live.ts';
import { phaseRowAfter, stepAfter } from './run-projection.ts';

export type FleetStore = StoreApi<Live<FleetSnapshot>>;

/** The fleet as the app records it, for as long as the window lives. Read-only for everybody else. */
export function createFleetStore(
  connection: Connection,
  nowMs: () => number,
  later: Later = askLater,
): FleetStore {
  const store = createStore<Live<FleetSnapshot>>(() => nothingKnown());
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
  /** Does something after a while, if this client is still the one. */
  readonly later: Later;
}

/** Opens the stream first, so that nothing falls between snapshot and stream; what comes early waits for the snapshot. */
function followFleet(store: FleetStore, following: Following): void {
  const { client, nowMs, later } = following;
  let early: RunEvent[] = [];
  let asking = false;
  /** Something was recorded after a question had gone out: its answer may not know of it. */
  let askAgain = false;

  const ask = async () => {
    askAgain = asking;
    if (asking) return;
    asking = true;
    try {
      const snapshot = await client.call('fleet.snapshot', {});
      const events = early;
      early = [];
      asking = false;
      store.setState(freshlyKnown(snapshot, snapshot.takenAt, nowMs()));
      take(events);
      if (askAgain) void ask();
    } catch (error) {
      asking = false;
      store.setState((live) => cutOff(live, error));
      if (!isConnectionLost(error)) later(() => void ask());
    }
  };
  const take = (events: readonly RunEvent[]) => {
    const { known } = store.getState();
    if (asking || known === null) {
      early.push(...events);
      return;
    }
    const next = applyFleetEvents(known, events);
    if (next === null) void ask();
    else store.setState({ known: next, newsAtMs: nowMs() });
    // What a run leaves on hosts that do not answer is in no event.
    if (next !== null && events.some(({ body }) => body.type === 'run' && !isBusy(body))) void ask();
  };

  const recorded = client.stream(
    'topology.recorded',
    {},
    { onItem: () => void ask(), onEnd: () => undefined },
  );
  client.stream(
    'runs.events',
    { runId: null, afterSequence: 0 },
    {
      onItem: take,
      onEnd: (error) => {
        recorded.close();
        store.setState((live) => cutOff(live, error));
        if (error !== null) later(() => followFleet(store, following));
      },
    },
  );
  void ask();
}

/**
 * Lays events of any runs over what is known of the fleet.
 * @returns null when an event speaks of something unknown: then only a new snapshot helps.
 */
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
  const after = votesAfter(votes, body, at);
  return { votes: after === null ? null : { ...after, nodeIds: [...after.nodeIds] } };
}

/** Only steps that have something to say are kept; the others are at rest. */
function stepsAfter(fleetRun: FleetRun, body: Extract<RunEventBody, { type: 'step' }>, at: string): FleetRun {
  const others = fleetRun.steps.filter(({ stepId }) => stepId !== body.stepId);
  if (!isTelling(body)) return { ...fleetRun, steps: others };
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
