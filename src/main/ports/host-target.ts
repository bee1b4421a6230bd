import type { Credential } from '../../shared/model/credential.ts';
import type { NodeId } from '../../shared/model/ids.ts';

/** Everything needed to connect to a host, including its jump hosts. */
export interface HostTarget {
  readonly nodeId: NodeId;
  /** For messages and logs. */
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly credential: Credential;
  /** A jump host can have a jump host of its own. */
  readonly jump: HostTarget | null;
}
