import { useEffect, useRef, useState } from 'react';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { ReportFormat } from '../../../shared/model/report.ts';
import { stepsToUndo } from '../../../shared/model/rollback.ts';
import { type CancelMode, isBusy } from '../../../shared/model/run.ts';
import type { OperationId } from '../../../shared/operations/index.ts';
import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';
import type { Client } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { CancelDialog, PauseDialog, ReportDialog } from '../../features/run/dialogs/confirm-dialogs.tsx';
import { ResumeDialog } from '../../features/run/dialogs/resume-dialog.tsx';
import { RollbackDialog, type RollbackScope } from '../../features/run/dialogs/rollback-dialog.tsx';
import { failedHosts, hostsToSkip } from '../../features/run/rollback.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import { notConnected, useConnection, useFailure } from '../use-connection.ts';

export type RunDialog = 'cancel' | 'pause' | 'report' | 'resume' | 'roll-back' | null;

export interface RunDialogsProps {
  readonly runId: RunId;
  readonly run: RunView | null;
  readonly connection: Connection;
  readonly dialog: RunDialog;
  /** A fix to apply when the run continues, or null to follow the plan. */
  readonly quickFix: QuickFix | null;
  readonly onCancel: (mode: CancelMode) => void;
  readonly onReport: (format: ReportFormat) => void;
  readonly onClose: () => void;
  readonly onFailed: (error: WireError) => void;
}

/** The dialogs for pausing, cancelling, resuming and rolling back a run, and for saving its report. */
export function RunDialogs({ run, dialog, quickFix, onCancel, onReport, ...flow }: RunDialogsProps) {
  const { onClose } = flow;
  const needsRunningRun = dialog === 'cancel' || dialog === 'pause';
  const isOver = needsRunningRun && run !== null && !isBusy(run.snapshot.run);
  // Close the dialog when the run ends, so that it does not reappear if the run is resumed.
  useEffect(() => {
    if (isOver) onClose();
  }, [isOver, onClose]);
  if (run === null || dialog === null) return null;
  const { clusterName, run: row } = run.snapshot;
  if (dialog === 'resume')
    return <ResumeFlow {...flow} clusterName={clusterName} operation={row.operation} quickFix={quickFix} />;
  if (dialog === 'roll-back')
    return <RollbackFlow {...flow} run={run} without={hostsToSkip(run.snapshot, quickFix)} />;
  if (dialog === 'report')
    return <ReportDialog clusterName={clusterName} onReport={onReport} onClose={flow.onClose} />;
  if (isOver) return null;
  if (dialog === 'pause')
    return <PauseDialog clusterName={clusterName} onPause={() => onCancel('pause')} onClose={flow.onClose} />;
  return (
    <CancelDialog
      clusterName={clusterName}
      isRollback={row.status === 'rolling-back'}
      onStop={onCancel}
      onClose={flow.onClose}
    />
  );
}

export interface ResumeFlowProps {
  readonly runId: RunId;
  readonly clusterName: string;
  readonly operation: OperationId;
  /** A fix to apply when the run continues, or null to follow the plan. */
  readonly quickFix: QuickFix | null;
  readonly connection: Connection;
  /** Called when the run resumes or the user closes the dialog. */
  readonly onClose: () => void;
  /** Reports a start error that arrives after the dialog was closed. */
  readonly onFailed: (error: WireError) => void;
}

function hostsWithout(quickFix: QuickFix | null): readonly string[] {
  return quickFix?.kind === 'without' ? quickFix.hosts : [];
}

/** Shows where the run would resume and what has changed since, then resumes it on confirmation. */
export function ResumeFlow({ runId, connection, onClose, onFailed, quickFix, ...of }: ResumeFlowProps) {
  const without = hostsWithout(quickFix);
  const createsCluster = quickFix?.kind === 'new-cluster';
  const { start, ...shown } = usePreviewFlow({
    connection,
    loadPreview: (client) => client.call('runs.resumePlan', { runId }),
    key: runId,
    onClose,
    onFailed,
  });
  return (
    <ResumeDialog
      {...of}
      {...shown}
      without={without}
      createsCluster={createsCluster}
      onStart={({ accept, ...confirmed }) =>
        start((client) =>
          client.call('runs.resume', {
            runId,
            accept: [...accept],
            without: [...without],
            ...(createsCluster && { newCluster: confirmed.typedName }),
            ...confirmed,
          }),
        )
      }
      onClose={onClose}
    />
  );
}

export interface RollbackFlowProps {
  readonly runId: RunId;
  readonly run: RunView;
  /** Hosts to continue without, by name. */
  readonly without: readonly string[];
  readonly connection: Connection;
  /** Called when the rollback starts or the user closes the dialog. */
  readonly onClose: () => void;
  /** Reports a start error that arrives after the dialog was closed. */
  readonly onFailed: (error: WireError) => void;
}

/** Shows the steps to roll back, then rolls back exactly those on confirmation. */
export function RollbackFlow({ runId, run, without, connection, onClose, onFailed }: RollbackFlowProps) {
  const { snapshot } = run;
  // The choices are fixed when the dialog opens. After a complete rollback only skipped hosts are left, so there is no choice.
  const [failed] = useState(() => (snapshot.run.status === 'rolled-back' ? [] : failedHosts(snapshot)));
  const [scope, setScope] = useState<RollbackScope>(failed.length === 0 ? 'all' : 'only-failed');
  const limit = { kind: scope } as const;
  const { preview, error, starting, start } = usePreviewFlow({
    connection,
    loadPreview: (client) => client.call('runs.rollbackPlan', { runId, limit }),
    key: `${runId} ${scope}`,
    onClose,
    onFailed,
  });
  const startRollback = (typedName: string, force: boolean) => {
    if (preview === null) return;
    const steps = stepsToUndo(preview.plan).map(({ stepId }) => stepId);
    start((client) =>
      client.call('runs.rollback', { runId, limit, steps, without: [...without], typedName, force }),
    );
  };
  return (
    <RollbackDialog
      clusterName={snapshot.clusterName}
      failedHosts={failed}
      without={without}
      hostOf={(id) => snapshot.nodes.find((node) => node.id === id)?.hostname ?? id}
      scope={scope}
      onScope={setScope}
      preview={preview}
      error={error}
      starting={starting}
      onStart={startRollback}
      onClose={onClose}
    />
  );
}

export interface PreviewFlowOptions<T> {
  readonly connection: Connection;
  /** Loads the preview. Called again when `key` changes, or when starting fails because the preview is out of date. */
  readonly loadPreview: (client: Client) => Promise<T>;
  readonly key: string;
  /** Called when the action starts or the user closes the dialog. */
  readonly onClose: () => void;
  /** Reports a start error that arrives after the dialog was closed. */
  readonly onFailed: (error: WireError) => void;
}

export interface PreviewFlow<T> {
  /** Null while loading, and if loading failed. */
  readonly preview: T | null;
  readonly error: WireError | null;
  readonly starting: boolean;
  readonly start: (work: (client: Client) => Promise<unknown>) => void;
}

/** State for a dialog that previews an action and starts it on confirmation. */
export function usePreviewFlow<T>({
  connection,
  loadPreview,
  key,
  onClose,
  onFailed,
}: PreviewFlowOptions<T>): PreviewFlow<T> {
  const [preview, setPreview] = useState<T | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [starting, setStarting] = useState(false);
  const [round, setRound] = useState(0);
  /** The error that caused the reload. It is shown next to the new preview. */
  const refusal = useRef<WireError | null>(null);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  // biome-ignore lint/correctness/useExhaustiveDependencies: `key` identifies the request.
  useEffect(() => {
    let isStale = false;
    setError(refusal.current);
    refusal.current = null;
    if (client === null) return;
    loadPreview(client).then(
      (result) => isStale || setPreview(result),
      (failure: unknown) => {
        if (isStale) return;
        setPreview(null);
        setError(toWireError(failure));
      },
    );
    return () => {
      isStale = true;
    };
  }, [client, key, round]);
  const inDialog = (failure: WireError) => {
    setStarting(false);
    setError(failure);
    if (failure.code !== 'run-mismatch') return;
    // The plan has changed. Show the new one together with the error.
    refusal.current = failure;
    setRound((before) => before + 1);
  };
  const reportFailure = useFailure(inDialog, onFailed);
  const start = (work: (connected: Client) => Promise<unknown>) => {
    if (client === null) return setError(notConnected);
    setStarting(true);
    setError(null);
    work(client).then(onClose, reportFailure);
  };
  return { preview, error, starting, start };
}
