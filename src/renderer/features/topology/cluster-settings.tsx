import { useState } from 'react';
import type { FleetCluster } from '../../../shared/contract/fleet.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { versionProblem } from '../../../shared/rules/cluster/versions.ts';
import { isFullPath } from '../../../shared/rules/text/laptop-paths.ts';
import { text } from '../../../shared/words/text.ts';
import { ConfirmDialog, Dialog, DialogFooter } from '../../ui/dialog.tsx';
import { Field } from '../../ui/forms/field.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { useMounted } from '../../ui/use-mounted.ts';
import type { TopologyRequests } from './requests.ts';

export interface ClusterSettingsProps {
  readonly cluster: FleetCluster;
  /** The revision of the site that `cluster` is from. */
  readonly revision: number;
  readonly requests: Pick<TopologyRequests, 'editCluster' | 'removeCluster'>;
  readonly onClose: () => void;
  /** Called only if the dialog is still open. */
  readonly onRemoved: () => void;
  /** Reports an error that arrives after the dialog was closed. */
  readonly onFailed: (error: WireError) => void;
}

/** Edits the version and bundle of a cluster, or removes it. Changes no host. */
export function ClusterSettings({ cluster: current, requests, onClose, ...props }: ClusterSettingsProps) {
  const [{ cluster, revision: openedAt }] = useState({ cluster: current, revision: props.revision });
  const { id: clusterId, version: savedVersion, bundlePath } = cluster;
  const [version, setVersion] = useState(savedVersion);
  const [bundle, setBundle] = useState(bundlePath ?? '');
  const [removing, setRemoving] = useState(false);
  const [error, setError] = useState<WireError | null>(null);
  const [busy, setBusy] = useState(false);
  const words = text.topology.cluster;
  const shown = useMounted();
  const submit = (request: Promise<WireError | null>, done: () => void) => {
    setBusy(true);
    setError(null);
    void request.then((failure) => {
      // The user has closed the dialog, so a late response must not navigate away.
      if (!shown.current) return failure === null ? undefined : props.onFailed(failure);
      setBusy(false);
      if (failure === null) return done();
      setError(failure);
      setRemoving(false);
    });
  };
  if (removing) {
    return (
      <ConfirmDialog
        title={words.removeTitle(cluster.name)}
        cancelLabel={words.cancelRemove}
        answers={[
          {
            label: words.confirmRemove,
            tone: 'danger',
            disabled: busy,
            onAnswer: () => submit(requests.removeCluster(clusterId), props.onRemoved),
          },
        ]}
        onClose={() => setRemoving(false)}
      >
        <p className="prose dialog-text">{words.removeBody}</p>
      </ConfirmDialog>
    );
  }
  const desired = { version: version.trim(), bundle: bundle.trim() || null };
  const problem = problemOf(cluster, desired);
  const isSame = desired.version === savedVersion && desired.bundle === bundlePath;
  // If these settings were changed elsewhere meanwhile, the old revision gets the edit refused. Other changes to the site are no conflict.
  const revision =
    current.version === savedVersion && current.bundlePath === bundlePath ? props.revision : openedAt;
  return (
    <Dialog
      label={words.title(cluster.name)}
      onClose={onClose}
      head={<h1>{words.title(cluster.name)}</h1>}
      foot={
        <DialogFooter
          message={problem ?? words.safe}
          cancelLabel={words.cancel}
          onCancel={onClose}
          submitLabel={words.save}
          disabled={busy || isSame || problem !== null}
          onSubmit={() => submit(requests.editCluster({ clusterId, revision, ...desired }), onClose)}
        >
          <button type="button" className="btn danger" disabled={busy} onClick={() => setRemoving(true)}>
            {words.remove}
          </button>
        </DialogFooter>
      }
    >
      <ErrorNote error={error} />
      <Field label={text.newCluster.version} value={version} onType={setVersion} mono first />
      <Field
        label={text.newCluster.bundle}
        value={bundle}
        onType={setBundle}
        hint={text.newCluster.bundleHint}
        mono
      />
    </Dialog>
  );
}

/** Quick checks for the form. The main process checks the rest. */
function problemOf(
  { distribution, bundlePath }: FleetCluster,
  { version, bundle }: { readonly version: string; readonly bundle: string | null },
): string | null {
  const words = text.newCluster.problems;
  const versionError = versionProblem(distribution, version);
  if (versionError !== null) return words.version(versionError, traitsOf(distribution).exampleVersion);
  // A path from a site file may be relative to that file.
  return bundle === null || bundle === bundlePath || isFullPath(bundle) ? null : words.bundle;
}
