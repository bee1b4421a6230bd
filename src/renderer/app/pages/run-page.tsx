import { useCallback, useEffect, useMemo, useRef, useState } from 'react';
import { useStore } from 'zustand';
import type { RunDurations, RunSnapshot } from '../../../shared/contract/runs.ts';
import { fromWireError, toWireError, type WireError } from '../../../shared/model/error.ts';
import type { ClusterId, NodeId, RunId } from '../../../shared/model/ids.ts';
import type { ReportFormat } from '../../../shared/model/report.ts';
import { type CancelMode, isBusy } from '../../../shared/model/run.ts';
import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';
import { stampedFileName } from '../../../shared/words/units.ts';
import type { Client } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import type { LogServices } from '../../features/run/log/log-services.ts';
import { canRollBack } from '../../features/run/rollback.ts';
import { RunScreen } from '../../features/run/run-screen.tsx';
import { notLoaded } from '../../stores/projections/live.ts';
import { followLog } from '../../stores/projections/log-store.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import type { FollowedRun } from '../../stores/projections/run-store.ts';
import type { SelectedCell, ViewStore } from '../../stores/view/view-store.ts';
import { ShownRunContext } from '../../ui/notes/note.tsx';
import { useActions } from '../actions/action.ts';
import { goToNextProblem, runActions } from '../actions/run-actions.ts';
import { saveBlob, saveReport } from '../download.ts';
import { focusWhenShown } from '../focus.ts';
import { navigate } from '../route.ts';
import { bindShortcuts } from '../shell/shortcuts.ts';
import { notConnected, useConnection, useRun } from '../use-connection.ts';
import { type RunDialog, RunDialogs } from './run-dialogs.tsx';
import { useSkipWarnings } from './use-skip-warnings.ts';

export interface RunPageProps {
  readonly runId: RunId;
  readonly connection: Connection;
  readonly view: ViewStore;
  /** Opens the form that fixes a problem. */
  readonly onFix: (clusterId: ClusterId, quickFix: QuickFix) => void;
}

export function RunPage(props: RunPageProps) {
  const followed = useRun(props.connection, props.runId);
  if (followed === null) return null;
  return <FollowedPage {...props} followed={followed} />;
}

function FollowedPage({
  runId,
  connection,
  view,
  onFix,
  followed,
}: RunPageProps & { readonly followed: FollowedRun }) {
  const live = useStore(followed.store);
  const [pausing, setPausing] = useState(false);
  const reports = useRef<Promise<unknown>>(Promise.resolve());
  const { failure, setFailure, send } = useRequest(connection);
  const run = live.known?.snapshot;
  const busy = run !== undefined && isBusy(run.run);
  const isRollbackAllowed = run !== undefined && canRollBack(run);
  const { dialog, setDialog, quickFix, open } = useRunDialog(setFailure);
  const onCell = useCallback(
    ({ nodeId, phaseId }: SelectedCell) => {
      const step = run?.steps.find((one) => one.nodeId === nodeId && one.phaseId === phaseId);
      if (step !== undefined) focusWhenShown(`[data-step="${CSS.escape(step.stepId)}"] button`);
    },
    [run],
  );
  useEffect(
    () =>
      bindShortcuts({
        P: () => run?.run.status === 'running' && !pausing && setDialog('pause'),
        X: () => busy && setDialog('cancel'),
        B: () => isRollbackAllowed && open('roll-back'),
        U: () => view.setState(({ allPhases }) => ({ allPhases: !allPhases })),
        N: () => run && goToNextProblem(run, view, onCell),
      }),
    [run, pausing, busy, isRollbackAllowed, setDialog, open, view, onCell],
  );

  const header = run?.run;
  const status = header?.status;
  useEffect(() => {
    if (header === undefined) return;
    const { id, clusterId, error } = header;
    view.setState({ shownRun: { runId: id, clusterId, status: header.status, error } });
  }, [view, header]);
  // Clear the pause request once the run stops, so a resumed run can be paused again.
  useEffect(() => {
    if (status !== 'running') setPausing(false);
  }, [status]);

  /** Sent even while other requests are pending: a user who asked for a graceful stop may now need an immediate one. */
  const cancel = (mode: CancelMode) => {
    setDialog(null);
    setPausing(mode === 'pause');
    void send((client) => client.call('runs.cancel', { runId, mode })).then(
      (wasSent) => wasSent || setPausing(false),
    );
  };
  /** Reports are queued, so dialog for two formats saves both. */
  const report = (format: ReportFormat) => {
    setDialog(null);
    reports.current = reports.current.then(() =>
      send(async (client) => saveReport(await client.call('runs.report', { runId, format }))),
    );
  };
  const durations = useDurations(connection, run);
  const state = useConnection(connection);
  const skipWarnings = useSkipWarnings(state.status === 'open' ? state.client : null, header?.operation);
  const log = useLogServices(connection, runId, run);
  const shown =
    failure === null ? live : { ...(live.known === null ? notLoaded<RunView>() : live), error: failure };
  const close = () => setDialog(null);
  useActions(() =>
    runActions({
      run: run ?? null,
      view,
      pausing,
      onCell,
      onPause: () => setDialog('pause'),
      onCancel: () => setDialog('cancel'),
      onResume: () => open('resume'),
      onRollBack: () => open('roll-back'),
      onReport: report,
    }),
  );
  return (
    <ShownRunContext value={runId}>
      <RunScreen
        live={shown}
        view={view}
        log={log}
        durations={durations}
        skipWarnings={skipWarnings}
        pausing={pausing}
        onPause={() => setDialog('pause')}
        onCancel={() => setDialog('cancel')}
        onHistory={() => navigate({ screen: 'history' })}
        onReport={() => setDialog('report')}
        onResume={() => open('resume')}
        onRollBack={() => open('roll-back')}
        onFix={(fix) => {
          if (run === undefined) return;
          if (fix.kind !== 'without' && fix.kind !== 'new-cluster') onFix(run.run.clusterId, fix);
          else open(run.run.status === 'needs-attention' ? 'roll-back' : 'resume', fix);
        }}
        onLeave={() => navigate({ screen: 'fleet' })}
      />
      <RunDialogs
        runId={runId}
        run={live.known}
        connection={connection}
        dialog={dialog}
        quickFix={quickFix}
        onCancel={cancel}
        onReport={report}
        onClose={close}
        onFailed={setFailure}
      />
    </ShownRunContext>
  );
}

function useRunDialog(setFailure: (failure: null) => void) {
  const [dialog, setDialog] = useState<RunDialog>(null);
  const [quickFix, setFix] = useState<QuickFix | null>(null);
  const open = useCallback(
    (next: 'resume' | 'roll-back', toFix: QuickFix | null = null) => {
      // An error from an earlier attempt does not apply to this one.
      setFailure(null);
      setFix(toFix);
      setDialog(next);
    },
    [setFailure],
  );
  return { dialog, setDialog, quickFix, open };
}

/** Sends requests and keeps the last error, to show it next to the run. */
function useRequest(connection: Connection) {
  const [failure, setFailure] = useState<WireError | null>(null);
  /** @returns whether the request succeeded. */
  const send = async (work: (client: Client) => Promise<unknown>): Promise<boolean> => {
    const state = connection.state();
    const failed = (error: WireError) => {
      setFailure(error);
      return false;
    };
    if (state.status !== 'open') return failed(notConnected);
    setFailure(null);
    return work(state.client).then(
      () => true,
      (error: unknown) => failed(toWireError(error)),
    );
  };
  return { failure, setFailure, send };
}

/** How many lines of a host's journal to fetch. */
const JOURNAL_LINES = 400;

export function useLogServices(
  connection: Connection,
  runId: RunId,
  snapshot: RunSnapshot | undefined,
): LogServices {
  const clusterName = snapshot?.clusterName ?? 'run';
  const { clusterId, operation = 'run', startedAt } = snapshot?.run ?? {};
  return useMemo(
    () => ({
      openLog: (filter) => followLog(connection, { runId, filter }),
      readJournal: (nodeId) => {
        const state = connection.state();
        if (state.status !== 'open') return Promise.reject(fromWireError(notConnected));
        return state.client.call('log.nodeJournal', { runId, nodeId, lines: JOURNAL_LINES });
      },
      ...(clusterId !== undefined && {
        onTerminal: (nodeId: NodeId) => navigate({ screen: 'terminals', placeId: clusterId, nodeId }),
      }),
      onSave: (pieces) =>
        saveBlob(
          new Blob([...pieces], { type: 'text/plain' }),
          stampedFileName(`${clusterName}-${operation}`, startedAt ?? new Date().toISOString(), 'log'),
        ),
    }),
    [connection, runId, clusterName, clusterId, operation, startedAt],
  );
}

/** The durations of similar earlier runs. Null until loaded, and if loading fails. */
export function useDurations(connection: Connection, run: RunSnapshot | undefined): RunDurations | null {
  const [durations, setDurations] = useState<RunDurations | null>(null);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const clusterId = run?.run.clusterId;
  const operation = run?.run.operation;
  useEffect(() => {
    if (client === null || clusterId === undefined || operation === undefined) return;
    let isStale = false;
    client.call('runs.durations', { clusterId, operation }).then(
      (result) => isStale || setDurations(result),
      () => undefined,
    );
    return () => {
      isStale = true;
    };
  }, [client, clusterId, operation]);
  return durations;
}
