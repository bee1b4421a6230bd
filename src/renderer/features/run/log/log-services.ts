import type { NodeJournal } from '../../../../shared/contract/log.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import type { OpenLog } from '../../../stores/projections/log-store.ts';

export interface LogServices {
  readonly openLog: OpenLog;
  /** Reads from the host. @throws MusterError. */
  readonly readJournal: (nodeId: NodeId) => Promise<NodeJournal>;
  readonly onSave: (pieces: readonly Blob[]) => void;
  /** Absent if terminals are not available. */
  readonly onTerminal?: ((nodeId: NodeId) => void) | undefined;
}
