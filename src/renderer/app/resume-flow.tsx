import type { WireError } from '../../shared/model/error.ts';
import type { RunId } from '../../shared/model/ids.ts';
import type { OperationId } from '../../shared/operations/index.ts';
import type { QuickFix } from '../../shared/rules/fix.ts';
import type { Connection } from '../api/connection.ts';
import { ResumeDialog } from '../features/run/resume-dialog.tsx';
import { useFlow } from './use-flow.ts';

export interface ResumeFlowProps {
  readonly runId: RunId;
  readonly clusterName: string;
  readonly operation: OperationId;
  /** What the run is to do besides its plan; null where it does as planned. */
  readonly quickFix: QuickFix | null;
  readonly connection: Connection;
  /** The run goes on, or the person went away. */
  readonly onClose: () => void;
  /** What kept it from beginning, where the dialog is gone by then. */
  readonly onFailed: (error: WireError) => void;
}

/** Names of the hosts that a run is to continue without. */
function hostsWithout(quickFix: QuickFix | null): readonly string[] {
  return quickFix?.kind === 'without' ? quickFix.hosts : [];
}

/** Asks where the run would go on and what has changed since, shows it, and goes on when told to. */
export function ResumeFlow({ runId, connection, onClose, onFailed, quickFix, ...of }: ResumeFlowProps) {
  const without = hostsWithout(quickFix);
  const createsCluster = quickFix?.kind === 'new-cluster';
  const { start, ...shown } = useFlow({
    connection,
    ask: (client) => client.call('runs.resumePlan', { runId }),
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
