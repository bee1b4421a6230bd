import type { Terminal, TerminalItem, TerminalSize } from '../../shared/contract/terminals.ts';
import type { NodeId, TerminalId, UploadId } from '../../shared/model/ids.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { FileUploadRequest } from './hosts.ts';

/** A file to upload to a terminal's host. */
export interface FileToSend extends FileUploadRequest {
  readonly sizeBytes: number;
}

/** Terminals belong to the process, so they outlive windows. Problems that the user can fix are thrown as MusterError. */
export interface TerminalServices {
  list(): readonly Terminal[];
  /** @throws MusterError `not-found`, or `bad-input` if too many terminals are open. */
  open(nodeId: NodeId, size: TerminalSize): Terminal;
  output(id: TerminalId, signal: AbortSignal): AsyncIterable<TerminalItem>;
  /** @returns the terminals that did not accept the input. */
  write(ids: readonly TerminalId[], data: Buffer): Promise<TerminalId[]>;
  resize(id: TerminalId, size: TerminalSize): void;
  reconnect(id: TerminalId): void;
  close(id: TerminalId): Promise<void>;
  record(id: TerminalId, on: boolean): Promise<Terminal>;
  send(ctx: CallContext, id: TerminalId, request: FileToSend): Promise<{ sendingId: UploadId; path: string }>;
  sendChunk(id: UploadId, at: number, data: Buffer): Promise<void>;
  sendEnd(id: UploadId): Promise<void>;
  sendCancel(id: UploadId): Promise<void>;
}
