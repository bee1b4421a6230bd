import { useState } from 'react';
import type { SiteChange, SitePreview, SiteProblem } from '../../../shared/contract/sites.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { looksAbsolute } from '../../../shared/rules/text/laptop-paths.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import { ErrorNote, Note } from '../../ui/notes/note.tsx';
import './site-file.css';

export interface SiteFileDialogProps {
  readonly fileName: string;
  /** The file's directory, if known. */
  readonly directory: string | null;
  /** Null while loading. */
  readonly preview: SitePreview | null;
  /** Why the file was rejected or could not be saved. */
  readonly error: Pick<WireError, 'message' | 'fix'> | null;
  readonly saving: boolean;
  /** @param directory null if the file has no relative paths. */
  readonly onSave: (directory: string | null) => void;
  readonly onChoose: () => void;
  readonly onClose: () => void;
}

export function SiteFileDialog(props: SiteFileDialogProps) {
  const { fileName, preview } = props;
  const [typed, setTyped] = useState<string | null>(null);
  const read = preview?.read === true ? preview : null;
  const directory = typed ?? props.directory ?? read?.directory ?? '';
  return (
    <Dialog
      label={text.siteFile.title}
      onClose={props.onClose}
      head={<Header fileName={fileName} read={read} />}
      foot={<Footer {...props} read={read} directory={directory.trim()} />}
    >
      <ErrorNote error={props.error ?? read?.refused ?? null} />
      {read === null ? (
        <Unread {...props} />
      ) : (
        <>
          <ChangeList preview={read} />
          <DirectoryField otherFiles={read.relativePaths} directory={directory} onType={setTyped} />
        </>
      )}
    </Dialog>
  );
}

function Unread({ fileName, preview, error }: SiteFileDialogProps) {
  if (preview?.read === false) return <Problems fileName={fileName} problems={preview.problems} />;
  return error === null ? <p className="prose">{text.siteFile.reading(fileName)}</p> : null;
}

interface DirectoryFieldProps {
  readonly otherFiles: readonly string[];
  readonly directory: string;
  readonly onType: (directory: string) => void;
}

/** Asks for the file's directory to resolve relative paths. The browser does not reveal it. */
function DirectoryField({ otherFiles, directory, onType }: DirectoryFieldProps) {
  if (otherFiles.length === 0) return null;
  return (
    <label className="site-directory">
      <span className="caption">{text.siteFile.directory}</span>
      <input
        className="mono"
        value={directory}
        placeholder="/"
        spellCheck={false}
        onChange={(event) => onType(event.target.value)}
      />
      <span className="prose">{text.siteFile.directoryHint(otherFiles)}</span>
    </label>
  );
}

type Read = Extract<SitePreview, { read: true }>;

function Header({ fileName, read }: { fileName: string; read: Read | null }) {
  const labels = text.siteFile;
  return (
    <>
      <h1>{read === null ? labels.title : labels.heading(fileName)}</h1>
      <span className="muted">{read === null ? '' : labels.summary(read.hosts, read.clusters.length)}</span>
    </>
  );
}

function Footer(props: SiteFileDialogProps & { readonly read: Read | null; readonly directory: string }) {
  const { read, directory, saving } = props;
  const labels = text.siteFile;
  const hasRelativePaths = read !== null && read.relativePaths.length > 0;
  const ready = read !== null && read.refused === null && (!hasRelativePaths || looksAbsolute(directory));
  return (
    <>
      <span className="prose">{saving ? labels.saving : read === null ? '' : labels.safetyNote}</span>
      <span className="push" />
      <button type="button" className="btn" data-first onClick={props.onClose}>
        {saving ? text.close : labels.cancel}
      </button>
      {read === null ? (
        <button type="button" className="btn" onClick={props.onChoose}>
          {labels.chooseAnother}
        </button>
      ) : (
        <button
          type="button"
          className="btn primary"
          disabled={!ready || saving}
          onClick={() => props.onSave(hasRelativePaths ? directory : null)}
        >
          {read.changes.some(({ kind }) => kind === 'trusts') ? labels.acceptAndSave : labels.save}
        </button>
      )}
    </>
  );
}

/** Further names in a group are only counted. */
const NAME_LIMIT = 24;

const marks: Readonly<Record<SiteChange['kind'], MarkName>> = {
  adds: 'adds',
  changes: 'warns',
  leaves: 'leaves',
  stays: 'unchanged',
  trusts: 'blocks',
};

/** Groups the changes by kind. Those that affect trust come first. */
function ChangeList({ preview }: { preview: Extract<SitePreview, { read: true }> }) {
  const { siteName, isNew, changes, notes } = preview;
  const labels = text.siteFile;
  const groups = groupsOf(changes);
  return (
    <>
      <p className="prose">
        <b>{(isNew ? labels.isNew : labels.isKnown)(visible(siteName))}</b>{' '}
        {changes.length === 0 && preview.refused === null ? labels.nothing : ''}
      </p>
      {changes.some(({ kind }) => kind === 'trusts') ? <p className="prose">{labels.accept}</p> : null}
      <ul className="site-changes">
        {groups.map(([key, group]) => (
          <ChangeGroup key={key} group={group} />
        ))}
      </ul>
      {notes.length === 0 ? null : (
        <Note tone="ochre" mark="warns" title={labels.notes}>
          <ProblemList problems={notes} />
        </Note>
      )}
    </>
  );
}

function ChangeGroup({ group }: { group: readonly SiteChange[] }) {
  const [first] = group;
  if (first === undefined) return null;
  const { kind, what } = first;
  const labels = text.siteFile;
  // The user must see everything they accept.
  const limit = kind === 'trusts' ? group.length : NAME_LIMIT;
  const more = group.length - limit;
  return (
    <li data-change={`${kind}-${what}`}>
      <Mark name={marks[kind]} label="" />
      <div>
        <b>{labels.groups(labels.kinds[kind], labels.subjects[what], group.length)}</b>
        <ul>
          {group.slice(0, limit).map(({ name, details }) => (
            <li key={`${name} ${details.join(' ')}`}>
              <span className="host">{visible(name)}</span>
              {[...details.entries()].map(([line, detail]) => (
                <span key={line} className="mono muted">
                  {visible(detail)}
                </span>
              ))}
            </li>
          ))}
          {more > 0 ? <li className="muted">{labels.more(more)}</li> : null}
        </ul>
      </div>
    </li>
  );
}

const order: readonly SiteChange['kind'][] = ['trusts', 'leaves', 'stays', 'changes', 'adds'];

function groupsOf(changes: readonly SiteChange[]): readonly (readonly [string, readonly SiteChange[]])[] {
  const groups = new Map<string, SiteChange[]>();
  for (const change of changes.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind))) {
    const key = `${change.kind} ${change.what}`;
    groups.set(key, [...(groups.get(key) ?? []), change]);
  }
  return [...groups];
}

function Problems({ fileName, problems }: { fileName: string; problems: readonly SiteProblem[] }) {
  return (
    <Note tone="red" mark="blocks" title={text.siteFile.problems(fileName, problems.length)}>
      <p className="prose">{text.siteFile.problemsFix}</p>
      <ProblemList problems={problems} />
    </Note>
  );
}

function ProblemList({ problems }: { problems: readonly SiteProblem[] }) {
  return (
    <ul className="site-problems">
      {problems.map(({ line, column, message, fix }) => (
        <li key={`${line}:${column}:${message}`}>
          <span className="mono">{text.siteFile.line(line)}</span>
          <span className="prose">
            <b>
              <Message text={message} />
            </b>{' '}
            <Message text={fix} />
          </span>
        </li>
      ))}
    </ul>
  );
}
