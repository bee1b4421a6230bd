import { useEffect, useRef, useState } from 'react';
import type { SitePreview } from '../../../shared/contract/sites.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import { siteFileExtensions } from '../../../shared/model/site-file-extensions.ts';
import { text } from '../../../shared/words/text.ts';
import type { Client } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { type ReadableFile, type ReadText, readText } from '../../features/site-file/read-text.ts';
import { SiteFileDialog } from '../../features/site-file/site-file-dialog.tsx';
import { ConfirmDialog } from '../../ui/dialog.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { useMounted } from '../../ui/use-mounted.ts';
import { chooseFiles, FileDrop } from '../file-drop.tsx';
import { notConnected, useConnection, useFailure } from '../use-connection.ts';
import { SecretsFlow } from './secrets-flow.tsx';
import type { SiteDialog } from './site-dialogs.tsx';

export interface SiteFileImportProps {
  readonly connection: Connection;
  /** The chosen or dropped files. Null while no import is open. */
  readonly files: readonly ReadableFile[] | null;
  /** The system asked Muster to open a file. */
  readonly offered: boolean;
  readonly onFiles: (files: readonly ReadableFile[]) => void;
  /** Called when the import and its secrets dialog are finished or cancelled. */
  readonly onDone: () => void;
  readonly onOpenDialog: (dialog: SiteDialog) => void;
}

/** Accepts a site file on any screen, previews it, then asks for the secrets it needs. */
export function SiteFileImport(props: SiteFileImportProps) {
  const { connection, files, offered, onFiles, onDone, onOpenDialog } = props;
  const [saved, setSaved] = useState<{ siteId: SiteId; siteName: string } | null>(null);
  const [failed, setFailed] = useState<{ fileName: string; error: WireError } | null>(null);
  const open = files !== null || offered;
  const finish = () => {
    setSaved(null);
    onDone();
  };
  return (
    <>
      <FileDrop onFiles={open ? null : onFiles} />
      {open && saved === null ? (
        <SiteFileFlow
          connection={connection}
          files={files}
          onFiles={onFiles}
          onSaved={(siteId, siteName) => setSaved({ siteId, siteName })}
          onClose={onDone}
          onFailed={(fileName, error) => setFailed({ fileName, error })}
        />
      ) : null}
      {saved === null ? null : (
        <SecretsFlow
          {...saved}
          connection={connection}
          onlyMissing
          onLoginKey={() => {
            finish();
            onOpenDialog({ kind: 'login-key', ...saved });
          }}
          onClose={finish}
        />
      )}
      {failed === null ? null : (
        <ConfirmDialog
          title={text.siteFile.failed(failed.fileName)}
          cancelLabel={text.close}
          answers={[]}
          onClose={() => setFailed(null)}
        >
          <ErrorNote error={failed.error} />
        </ConfirmDialog>
      )}
    </>
  );
}

export interface SiteFileFlowProps {
  readonly connection: Connection;
  /** Null means the file that the system asked Muster to open. */
  readonly files: readonly ReadableFile[] | null;
  readonly onFiles: (files: readonly ReadableFile[]) => void;
  readonly onSaved: (siteId: SiteId, siteName: string) => void;
  readonly onClose: () => void;
  /** Reports a save error that arrives after the dialog was closed. */
  readonly onFailed: (fileName: string, error: WireError) => void;
}

/** Reads the file, previews its changes, and saves exactly those on confirmation. */
export function SiteFileFlow({ connection, files, onFiles, onSaved, onClose, onFailed }: SiteFileFlowProps) {
  const [read, setRead] = useState<Read | null>(null);
  const [preview, setPreview] = useState<SitePreview | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [saving, setSaving] = useState(false);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const mounted = useMounted();
  const latestRequest = useRef(0);
  const offering = files === null ? client : null;
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new `onClose` must not read the file again.
  useEffect(() => {
    let isStale = false;
    // Discard any pending preview of the previous file.
    latestRequest.current += 1;
    setRead(null);
    setPreview(null);
    setError(null);
    const reading = files === null ? offering && readOffered(offering) : readText(files).then(dropped);
    void reading?.then((done) => isStale || (done === null ? onClose() : setRead(done)));
    return () => {
      isStale = true;
    };
  }, [files, offering]);
  const loadPreview = () => {
    if (client === null || read?.ok !== true) return;
    latestRequest.current += 1;
    const number = latestRequest.current;
    const { fileName, text: content } = read;
    const isCurrent = () => number === latestRequest.current;
    client.call('sites.preview', { fileName, text: content, directory: read.directory }).then(
      (result) => isCurrent() && setPreview(result),
      (failure: unknown) => isCurrent() && setError(toWireError(failure)),
    );
  };
  useEffect(loadPreview, [client, read]);
  const inDialog = (failure: WireError) => {
    setSaving(false);
    setError(failure);
    // The saved site may have changed, so refresh the preview.
    loadPreview();
  };
  const reportFailure = useFailure(inDialog, (failure) =>
    onFailed(read?.ok === true ? read.fileName : '', failure),
  );
  const save = (directory: string | null) => {
    if (read?.ok !== true || preview?.read !== true) return;
    if (client === null) return setError(notConnected);
    setSaving(true);
    setError(null);
    const { fileName, text: content } = read;
    const { revision, changes } = preview;
    const known = directory ?? preview.directory;
    client.call('sites.import', { fileName, text: content, directory: known, revision, changes }).then(
      // Do not ask for secrets if the user has closed the dialog.
      ({ siteId }) => mounted.current && onSaved(siteId, preview.siteName),
      reportFailure,
    );
  };
  const refused = read?.ok === false ? read : null;
  return (
    <SiteFileDialog
      fileName={read?.ok === true ? read.fileName : text.siteFile.title}
      directory={read?.ok === true ? read.directory : null}
      preview={preview}
      error={refused ?? error}
      saving={saving}
      onSave={save}
      onChoose={() => chooseFiles(siteFileExtensions.join(), onFiles)}
      onClose={onClose}
    />
  );
}

/** `directory` is null for a dropped file, because the browser does not reveal its path. */
type Read = (Extract<ReadText, { ok: true }> & { readonly directory: string | null }) | RefusedText;
type RefusedText = Extract<ReadText, { ok: false }>;

const dropped = (done: ReadText): Read => (done.ok ? { ...done, directory: null } : done);

/** @returns null if the system did not open a file, for example after reloading an old URL. */
async function readOffered(client: Client): Promise<Read | null> {
  try {
    const file = await client.call('sites.offered', {});
    return file === null ? null : { ok: true, ...file };
  } catch (error) {
    const { message, fix } = toWireError(error);
    return { ok: false, message, fix: fix ?? [] };
  }
}
