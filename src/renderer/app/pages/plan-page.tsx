import { useCallback, useEffect, useMemo, useRef, useState } from 'react';
import type { FleetCluster, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import {
  type DryRunUpdate,
  outlineOf,
  type PlanRequest,
  type RunDurations,
  type RunOptionsInput,
  type ShownPlan,
} from '../../../shared/contract/runs.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { ClusterId, NodeId, RunId } from '../../../shared/model/ids.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import { isBusy as isBusyRun } from '../../../shared/model/run.ts';
import {
  type OperationId,
  type OperationInfo,
  operationInfo,
  operationList,
} from '../../../shared/operations/index.ts';
import { isApplicable } from '../../../shared/rules/adopt/management.ts';
import { isBootstrapped } from '../../../shared/rules/cluster/lifecycle.ts';
import { plannedVoters, type VotersRow } from '../../../shared/rules/cluster/voters.ts';
import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';
import { text } from '../../../shared/words/text.ts';
import type { Client, OpenStream } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import type { DryRunState } from '../../features/plan/dry-run-verdict.ts';
import { planAsText, planRows } from '../../features/plan/plan-rows.ts';
import { PlanScreen } from '../../features/plan/plan-screen.tsx';
import { whyCannotStart } from '../../features/plan/plan-side.tsx';
import { NotFound } from '../../ui/not-found.tsx';
import { useNow } from '../../ui/time.ts';
import { useMounted } from '../../ui/use-mounted.ts';
import { useActions } from '../actions/action.ts';
import { planActions } from '../actions/plan-actions.ts';
import { saveText } from '../download.ts';
import { focusWhenShown } from '../focus.ts';
import { notConnected, useConnection, useFailure } from '../use-connection.ts';
import { useRunSettings } from './use-run-settings.tsx';
import { useSkipWarnings } from './use-skip-warnings.ts';

export interface PlanPageProps {
  readonly clusterId: ClusterId;
  /** Part of the route, so each operation has its own page. */
  readonly operation: OperationId;
  readonly onOperation: (operation: OperationId) => void;
  readonly fleet: FleetSnapshot | null;
  readonly connection: Connection;
  /** The hosts selected for the next run. Undefined means all. */
  readonly limit: RunOptionsInput['limit'];
  readonly onLimit: (limit: RunOptionsInput['limit']) => void;
  readonly onStarted: (runId: RunId) => void;
  readonly onLeave: () => void;
  readonly onFix: (quickFix: QuickFix) => void;
  /** Reports a start error that arrives after the user left the screen. */
  readonly onRefused: (error: WireError) => void;
}

const defaultRunOptions: RunOptionsInput = { pauseBefore: [], pauseBetween: false, skip: [] };

export function PlanPage({
  clusterId,
  operation,
  onOperation,
  fleet,
  connection,
  limit,
  onLimit,
  onStarted,
  onLeave,
  onRefused,
  onFix,
}: PlanPageProps) {
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const canLimit = operationInfo(operation).options.includes('limit');
  const [options, setOptions] = useState<RunOptionsInput>(
    canLimit ? { ...defaultRunOptions, limit } : defaultRunOptions,
  );
  const onOptions = (changed: RunOptionsInput) => {
    setOptions(changed);
    if (canLimit) onLimit(changed.limit);
  };
  const nowMs = useNow();
  // Ignore skips that have no reason yet, so the rest of the plan still loads.
  const skip = options.skip.filter(({ reason }) => reason.trim() !== '');
  const request: PlanRequest = { clusterId, operation, options: { ...options, skip } };
  const { plan, updating, error, reload } = usePlan(client, request);
  const planKey = useMemo(() => (plan === null ? null : JSON.stringify(outlineOf(plan))), [plan]);
  const { durations, skipWarnings } = usePlanHints(client, clusterId, operation);
  const { dryRun, start: startDryRun, stop, discard } = useDryRun(client, request);
  const onStale = () => {
    reload();
    discard();
  };
  const { start, starting, startError, setStartError } = useStart({
    client,
    request,
    plan: updating ? null : plan,
    onStale,
    onStarted,
    onRefused,
  });
  const { dialog, ...settings } = useRunSettings({
    connection,
    fleet,
    clusterId,
    operation,
    reload,
    onStale,
    onError: setStartError,
  });
  const { name, hosts, hostOf, votes, operations, isBusy, isRunning, isGone } = clusterSummary(
    fleet,
    clusterId,
    plan,
  );
  const onSave = (content: string) =>
    saveText(content, { fileName: fileNameOf(name, operation), type: 'text/plain' });
  useActions(() =>
    planActions({
      clusterName: name,
      operation,
      operations,
      hasPlan: plan !== null,
      blockedReason: whyCannotStart({
        plan,
        error: error ?? startError,
        options,
        updating,
        busy: isBusy,
      }),
      isDryRunning: dryRun !== null && dryRun.endedAtMs === null,
      onOperation,
      onStart: () => focusWhenShown('[data-start]'),
      onDryRun: startDryRun,
      onStopDryRun: stop,
      onProfile: settings.onProfile,
      onSave: () =>
        plan !== null && onSave(planAsText(plan, { rows: planRows(plan, durations), options, hostOf })),
    }),
  );
  if (isGone) return <NotFound title={text.plan.title} message={text.plan.noCluster} onLeave={onLeave} />;
  return (
    <>
      <PlanScreen
        {...settings}
        clusterName={name}
        operation={operation}
        operations={operations}
        onOperation={onOperation}
        compares={isRunning && operationInfo(operation).options.includes('remove')}
        plan={plan}
        planKey={planKey}
        error={error ?? startError}
        durations={durations}
        votes={votes}
        skipWarnings={skipWarnings}
        options={options}
        onOptions={onOptions}
        hosts={canLimit ? hosts : []}
        hostOf={hostOf}
        dryRun={dryRun}
        onDryRun={startDryRun}
        onStopDryRun={stop}
        nowMs={nowMs}
        updating={updating}
        starting={starting}
        busy={isBusy}
        onFix={onFix}
        onStart={start}
        onSave={onSave}
        onLeave={onLeave}
      />
      {dialog}
    </>
  );
}

interface StartRequest extends Pick<PlanPageProps, 'onStarted' | 'onRefused'> {
  readonly client: Client | null;
  readonly request: PlanRequest;
  /** Null while it is being created. */
  readonly plan: ShownPlan | null;
  readonly onStale: () => void;
}

function useStart({ client, request, plan, onStale, onStarted, onRefused }: StartRequest) {
  const [starting, setStarting] = useState(false);
  const [startError, setStartError] = useState<WireError | null>(null);
  const requestKey = JSON.stringify(request);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the error belongs to the previous request.
  useEffect(() => setStartError(null), [requestKey]);
  const inPage = (failure: WireError) => {
    setStarting(false);
    setStartError(failure);
    // The plan has changed. Show the new one together with the error.
    if (failure.code === 'run-mismatch') onStale();
  };
  const mounted = useMounted();
  const reportFailure = useFailure(inPage, onRefused);
  const start = (typedName: string) => {
    if (client === null) return setStartError(notConnected);
    if (plan === null) return;
    setStarting(true);
    setStartError(null);
    client.call('runs.start', { ...request, typedName, shown: outlineOf(plan) }).then(({ runId }) => {
      // A user who has opened another screen stays there.
      if (mounted.current) onStarted(runId);
    }, reportFailure);
  };
  return { start, starting, startError, setStartError };
}

function isLocked(fleet: FleetSnapshot | null, clusterId: ClusterId): boolean {
  return fleet?.runs.some(({ run }) => run.clusterId === clusterId && isBusyRun(run)) ?? false;
}

interface ClusterSummary {
  readonly name: string;
  readonly hosts: FleetSnapshot['nodes'];
  readonly hostOf: (id: NodeId) => string;
  readonly votes: readonly VotersRow[];
  readonly operations: readonly OperationInfo[];
  readonly isBusy: boolean;
  readonly isRunning: boolean;
  /** The cluster does not exist. */
  readonly isGone: boolean;
}

function clusterSummary(
  fleet: FleetSnapshot | null,
  clusterId: ClusterId,
  plan: Plan | null,
): ClusterSummary {
  const cluster = fleet?.clusters.find(({ id }) => id === clusterId);
  const nodes = fleet?.nodes.filter((node) => node.clusterId === clusterId) ?? [];
  const hostOf = (id: NodeId) => nodes.find((node) => node.id === id)?.hostname ?? id;
  const voting = nodes.filter(({ role, status }) => role === 'server' && status === 'active');
  return {
    name: cluster?.name ?? plan?.clusterName ?? '',
    hosts: nodes.filter(({ status }) => status !== 'removed'),
    hostOf,
    votes: plan === null ? [] : plannedVoters(plan, new Set(voting.map(({ id }) => id)), hostOf),
    operations: operationsFor(cluster),
    isBusy: isLocked(fleet, clusterId),
    isRunning: cluster !== undefined && isBootstrapped(cluster),
    isGone: plan === null && fleet !== null && cluster === undefined,
  };
}

/** An adopted cluster is offered either Manage or Stop managing. */
function operationsFor(cluster: FleetCluster | undefined): readonly OperationInfo[] {
  return operationList.filter(
    (each) =>
      isApplicable(cluster ?? { origin: 'created' }, each) &&
      (each.isForAdopted !== true || (cluster !== undefined && each.isOffered(cluster))),
  );
}

function fileNameOf(name: string, operation: OperationId): string {
  return `${name}-${operationInfo(operation).title}-plan.txt`.toLowerCase().replace(/[^\w.-]+/g, '-');
}

/** Loads the plan, and reloads it when the request changes. */
export function usePlan(client: Client | null, request: PlanRequest) {
  const [plan, setPlan] = useState<{ readonly key: string; readonly value: ShownPlan } | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [round, setRound] = useState(0);
  const key = `${round} ${JSON.stringify(request)}`;
  // biome-ignore lint/correctness/useExhaustiveDependencies: `key` compares requests by value.
  useEffect(() => {
    let isStale = false;
    client?.call('runs.plan', request).then(
      (made) => {
        if (isStale) return;
        setPlan({ key, value: made });
        setError(null);
      },
      (failure: unknown) => {
        if (isStale) return;
        setPlan(null);
        setError(toWireError(failure));
      },
    );
    return () => {
      isStale = true;
    };
  }, [client, key]);
  // Never show the previous operation's plan while the new one loads.
  const shown = plan?.value.operation === request.operation ? plan.value : null;
  const reload = useCallback(() => setRound((before) => before + 1), []);
  return { plan: shown, updating: plan?.key !== key && error === null, error, reload };
}

/** Loads the durations of earlier runs and the phases that can be skipped. The plan is usable without them. */
export function usePlanHints(client: Client | null, clusterId: ClusterId, operation: OperationId) {
  const [durations, setDurations] = useState<RunDurations | null>(null);
  useEffect(() => {
    let isStale = false;
    setDurations(null);
    client?.call('runs.durations', { clusterId, operation }).then(
      (result) => isStale || setDurations(result),
      () => undefined,
    );
    return () => {
      isStale = true;
    };
  }, [client, clusterId, operation]);
  return { durations, skipWarnings: useSkipWarnings(client, operation) };
}

/** Starts, follows and stops a dry run. It stops when the user leaves the screen. */
export function useDryRun(client: Client | null, request: PlanRequest) {
  const [dryRun, setDryRun] = useState<DryRunState | null>(null);
  const [stream, setStream] = useState<OpenStream | null>(null);
  useEffect(() => () => stream?.close(), [stream]);
  const ended = useCallback(
    (error: WireError | null) =>
      setDryRun((before) => before && { ...before, endedAtMs: before.endedAtMs ?? Date.now(), error }),
    [],
  );
  const start = () => {
    setDryRun({ startedAtMs: Date.now(), endedAtMs: null, lines: [], end: null, error: null });
    if (client === null) return ended(notConnected);
    setStream(
      client.stream('runs.dryRun', request, {
        onItem: ({ lines, end }: DryRunUpdate) =>
          setDryRun(
            (before) =>
              before && {
                ...before,
                lines: [...before.lines, ...lines],
                end,
                endedAtMs: end === null ? null : Date.now(),
              },
          ),
        onEnd: (error) => ended(error === null ? null : toWireError(error)),
      }),
    );
  };
  const stop = () => {
    stream?.close();
    ended(null);
  };
  const discard = useCallback(() => {
    stream?.close();
    setDryRun(null);
  }, [stream]);
  const key = JSON.stringify(request);
  const checkedKey = useRef(key);
  // Discard the result when the plan changes.
  useEffect(() => {
    if (checkedKey.current !== key) discard();
    checkedKey.current = key;
  }, [key, discard]);
  return { dryRun, start, stop, discard };
}
