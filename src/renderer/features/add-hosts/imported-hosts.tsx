import { formatTaint } from '../../../shared/rules/hosts/names.ts';
import type { HostImport } from '../../../shared/rules/import/import-hosts.ts';
import type { ImportedHost } from '../../../shared/rules/import/read-hosts.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import type { HostsDraft } from '../../stores/view/hosts-draft.ts';
import { Field } from '../../ui/forms/field.tsx';
import { Note } from '../../ui/notes/note.tsx';
import { clusterChoices } from './draft.ts';

/** Shows only the names of the files, because their content can have secrets. */
export function ImportedFiles({ files, onClear }: { files: HostsDraft['files']; onClear: () => void }) {
  return (
    <div className="typed-hosts">
      <section className="imported-files" aria-label={text.hostImport.files}>
        <span className="caption">{text.hostImport.files}</span>
        <p className="mono">{visible(files.map(({ name }) => name).join(', '))}</p>
      </section>
      <div className="row">
        <button type="button" className="btn slim" data-first onClick={onClear}>
          {text.hostImport.clearFiles}
        </button>
      </div>
    </div>
  );
}

function describeSettings(settings: object): readonly string[] {
  return Object.entries(settings).map(
    ([key, value]) => `${key}: ${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
}

/** Everything that is saved for a host, because adding it also accepts its login and its settings. */
function describeHost({ login, jump, externalAddress, labels, taints, variables }: ImportedHost): string {
  const parts = [
    login.user,
    login.keyPath,
    externalAddress,
    jump && text.addHosts.via(jump),
    ...describeSettings(labels),
    ...taints.map(formatTaint),
    ...describeSettings(variables),
  ];
  return visible(parts.filter((part) => part !== null).join(' · '));
}

export function ImportPreview({ imported }: { imported: HostImport }) {
  const { hosts, notes, cluster } = imported;
  const { name: _name, version: _version, ...settings } = cluster ?? {};
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll it.
    <section className="import-preview" aria-label={text.addHosts.list} tabIndex={0}>
      <p className="prose">{text.hostImport.summary(hosts.length, imported.formats.join(', '))}</p>
      {notes.length === 0 ? null : (
        <Note tone="ochre" mark="warns" title={text.hostImport.notes}>
          <ul className="prose">
            {notes.map((note) => (
              <li key={note}>{visible(note)}</li>
            ))}
          </ul>
        </Note>
      )}
      <p className="mono muted">{visible(describeSettings(settings).join(' · '))}</p>
      {hosts.map((host) => (
        <div className="imported-host" key={host.hostname} data-host={host.hostname}>
          <span className="host">{host.hostname}</span>
          <span className="mono">{host.port === null ? host.address : `${host.address} :${host.port}`}</span>
          <span>{host.role}</span>
          <span className="small muted">{describeHost(host)}</span>
        </div>
      ))}
    </section>
  );
}

interface ClusterFieldsProps {
  readonly imported: HostImport | null;
  readonly draft: HostsDraft;
  readonly onDraft: (part: Partial<HostsDraft>) => void;
}

export function ClusterFields({ imported, draft, onDraft }: ClusterFieldsProps) {
  if (imported === null || imported.cluster === null) return null;
  const labels = text.hostImport;
  const { clusterName, version } = clusterChoices(draft, imported);
  return (
    <>
      <Field
        label={labels.clusterName}
        value={clusterName}
        onType={(typed) => onDraft({ clusterName: typed })}
      />
      <Field
        label={labels.version}
        value={version}
        hint={labels.versionHint}
        mono
        onType={(typed) => onDraft({ version: typed })}
      />
    </>
  );
}
