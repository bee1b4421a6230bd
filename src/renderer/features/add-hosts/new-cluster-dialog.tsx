import { useState } from 'react';
import type { LoginChoice, NewCluster } from '../../../shared/contract/hosts.ts';
import { type Distribution, distributionSchema } from '../../../shared/model/cluster.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import type { Site } from '../../../shared/model/site.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { versionProblem } from '../../../shared/rules/cluster/versions.ts';
import { plainNameProblem } from '../../../shared/rules/hosts/names.ts';
import { isFullPath } from '../../../shared/rules/text/laptop-paths.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Dialog, DialogFooter } from '../../ui/dialog.tsx';
import { Choice, Field } from '../../ui/forms/field.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';

export interface NewClusterDialogProps {
  readonly sites: readonly Site[];
  readonly loginsOf: (siteId: SiteId) => readonly LoginChoice[];
  readonly error: WireError | null;
  readonly creating: boolean;
  readonly onCreate: (cluster: NewCluster) => void;
  readonly onClose: () => void;
}

/** A null `siteId` means a new site. A null `credential` means no default login. */
interface ClusterDraft {
  readonly siteId: SiteId | null;
  readonly newSite: string;
  readonly name: string;
  readonly distribution: Distribution;
  readonly version: string;
  readonly bundle: string;
  readonly credential: string | null;
}

function clusterOf(draft: ClusterDraft): NewCluster {
  const { siteId, newSite, name, distribution, version, bundle, credential } = draft;
  return {
    site: siteId === null ? { newSite: newSite.trim() } : { siteId },
    name: name.trim(),
    distribution,
    version: version.trim(),
    bundle: bundle.trim() || null,
    credential,
  };
}

export function NewClusterDialog(props: NewClusterDialogProps) {
  const { sites, loginsOf, error, creating, onCreate, onClose } = props;
  const [draft, setDraft] = useState<ClusterDraft>({
    siteId: sites[0]?.id ?? null,
    newSite: '',
    name: '',
    distribution: 'rke2',
    version: traitsOf('rke2').exampleVersion,
    bundle: '',
    credential: null,
  });
  const change = (part: Partial<ClusterDraft>) => setDraft((before) => ({ ...before, ...part }));
  const labels = text.newCluster;
  const cluster = clusterOf(draft);
  const problem = problemOf(cluster);
  return (
    <Dialog
      label={labels.title}
      onClose={onClose}
      head={<h1>{labels.title}</h1>}
      foot={
        <DialogFooter
          message={creating ? labels.creating : (problem ?? labels.safetyNote)}
          cancelLabel={creating ? text.close : text.addHosts.cancel}
          onCancel={onClose}
          submitLabel={labels.create}
          disabled={problem !== null || creating}
          onSubmit={() => onCreate(cluster)}
        />
      }
    >
      <ErrorNote error={error} />
      <p className="prose">{labels.intro}</p>
      <div className="new-cluster">
        <NameFields draft={draft} sites={sites} onDraft={change} />
        <VersionFields draft={draft} onDraft={change} />
        <LoginField
          logins={draft.siteId === null ? [] : loginsOf(draft.siteId)}
          credential={draft.credential}
          onDraft={change}
        />
      </div>
    </Dialog>
  );
}

interface PartProps {
  readonly draft: ClusterDraft;
  readonly onDraft: (part: Partial<ClusterDraft>) => void;
}

function NameFields({ draft, sites, onDraft }: PartProps & Pick<NewClusterDialogProps, 'sites'>) {
  const { siteId, name, newSite } = draft;
  return (
    <div className="field-pair">
      <Field
        label={text.newCluster.name}
        value={name}
        onType={(typed) => onDraft({ name: typed })}
        mono
        first
      />
      {sites.length === 0 ? null : (
        <Choice
          label={text.addHosts.site}
          value={siteId ?? ''}
          onChoose={(id) =>
            onDraft({ siteId: sites.find((one) => one.id === id)?.id ?? null, credential: null })
          }
          options={[...sites.map((one) => [one.id, visible(one.name)] as const), ['', text.addHosts.newSite]]}
        />
      )}
      {siteId === null ? (
        <Field
          label={text.addHosts.siteName}
          value={newSite}
          onType={(typed) => onDraft({ newSite: typed })}
        />
      ) : null}
    </div>
  );
}

function VersionFields({ draft, onDraft }: PartProps) {
  const labels = text.newCluster;
  const { distribution, version, bundle } = draft;
  return (
    <>
      <div className="field-pair">
        <Choice
          label={labels.distribution}
          value={distribution}
          onChoose={(value) => {
            const selected = distributionSchema.parse(value);
            // The other distribution's version would be invalid, so replace it with an example.
            onDraft({ distribution: selected, version: traitsOf(selected).exampleVersion });
          }}
          options={distributionSchema.options.map((id) => [id, text.distribution[id]] as const)}
        />
        <Field label={labels.version} value={version} onType={(typed) => onDraft({ version: typed })} mono />
      </div>
      <Field
        label={labels.bundle}
        value={bundle}
        onType={(typed) => onDraft({ bundle: typed })}
        hint={labels.bundleHint}
        mono
      />
    </>
  );
}

interface LoginFieldProps extends Pick<PartProps, 'onDraft'> {
  readonly logins: readonly LoginChoice[];
  readonly credential: string | null;
}

function LoginField({ logins, credential, onDraft }: LoginFieldProps) {
  if (logins.length === 0) return null;
  return (
    <Choice
      label={text.newCluster.login}
      value={credential ?? ''}
      onChoose={(value) => onDraft({ credential: value === '' ? null : value })}
      options={[
        ['', text.newCluster.ownLogin],
        ...logins.map(
          ({ name, user }) => [name, text.addHosts.choice(visible(name), visible(user))] as const,
        ),
      ]}
    />
  );
}

/** Checks what can be checked here. The main process validates the rest. */
function problemOf({ site, name, distribution, version, bundle }: NewCluster): string | null {
  const labels = text.newCluster.problems;
  if ('newSite' in site && site.newSite === '') return text.addHosts.missing.site;
  const named = plainNameProblem(name);
  if (named !== null) return labels.name(named);
  const versioned = versionProblem(distribution, version);
  if (versioned !== null) return labels.version(versioned, traitsOf(distribution).exampleVersion);
  return bundle === null || isFullPath(bundle) ? null : labels.bundle;
}
