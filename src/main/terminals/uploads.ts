import { MusterError } from '../../shared/model/error.ts';
import { type UploadId, uploadIdSchema } from '../../shared/model/ids.ts';
import { newId } from '../platform/ids.ts';
import type { FileUpload } from '../ports/hosts.ts';

/** Concurrent uploads. */
const MAX_UPLOADS = 8;
/** After this long without a chunk, the window is assumed to be closed and the upload is cancelled. */
const IDLE_MS = 60_000;

interface Upload {
  readonly file: FileUpload;
  readonly sizeBytes: number;
  /** Bytes accepted so far. Some may not have reached the host yet. */
  at: number;
  /** Keeps the writes in order. */
  written: Promise<void>;
  idleTimer: NodeJS.Timeout;
}

/** Uploads from the app to hosts, which arrive in chunks. */
export class Uploads {
  readonly #all = new Map<UploadId, Upload>();
  #opening = 0;

  get count(): number {
    return this.#all.size + this.#opening;
  }

  /** @throws MusterError `bad-input` if too many uploads are in progress. */
  async start(
    sizeBytes: number,
    open: () => Promise<FileUpload>,
  ): Promise<{ sendingId: UploadId; path: string }> {
    if (this.count >= MAX_UPLOADS) {
      throw new MusterError('bad-input', `${MAX_UPLOADS} uploads are already in progress.`, {
        fix: 'Wait for one of them to finish.',
      });
    }
    this.#opening += 1;
    try {
      const file = await open();
      const id = uploadIdSchema.parse(newId('sending'));
      const idleTimer = this.#startIdleTimer(id);
      this.#all.set(id, { file, sizeBytes, at: 0, written: Promise.resolve(), idleTimer });
      return { sendingId: id, path: file.path };
    } finally {
      this.#opening -= 1;
    }
  }

  /** Resolves when the chunk has reached the host. Any failure cancels the upload. */
  async write(id: UploadId, at: number, data: Buffer): Promise<void> {
    const upload = this.#find(id);
    if (at !== upload.at || at + data.length > upload.sizeBytes)
      await this.#refuse(
        id,
        `The upload of ${upload.file.path} failed: a chunk has the wrong offset or size.`,
      );
    upload.at += data.length;
    clearTimeout(upload.idleTimer);
    upload.idleTimer = this.#startIdleTimer(id);
    upload.written = upload.written.then(() => upload.file.write(data));
    try {
      await upload.written;
    } catch (error) {
      await this.cancel(id);
      throw error;
    }
  }

  async end(id: UploadId): Promise<void> {
    const upload = this.#find(id);
    await upload.written;
    if (upload.at !== upload.sizeBytes)
      await this.#refuse(id, `The upload of ${upload.file.path} is incomplete.`);
    this.#all.delete(id);
    clearTimeout(upload.idleTimer);
    await upload.file.finish();
  }

  /** Removes the partial file. Does nothing if the upload has already ended. */
  async cancel(id: UploadId): Promise<void> {
    const upload = this.#all.get(id);
    if (upload === undefined) return;
    this.#all.delete(id);
    clearTimeout(upload.idleTimer);
    // A write error was already reported to the caller that sent the chunk.
    await upload.written.catch(() => undefined);
    await upload.file.discard();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#all.keys()].map((id) => this.cancel(id)));
  }

  #find(id: UploadId): Upload {
    const upload = this.#all.get(id);
    if (upload !== undefined) return upload;
    throw new MusterError('not-found', 'This upload is no longer in progress.', {
      fix: 'Upload the file again.',
    });
  }

  async #refuse(id: UploadId, why: string): Promise<never> {
    await this.cancel(id);
    throw new MusterError('bad-input', why, { fix: 'Upload the file again.' });
  }

  #startIdleTimer(id: UploadId): NodeJS.Timeout {
    const timer = setTimeout(() => void this.cancel(id), IDLE_MS);
    timer.unref();
    return timer;
  }
}
