import { type ReactNode, useDeferredValue, useEffect, useMemo, useRef, useState } from 'react';
import { type AddHosts, type LoginChoice, loginMethodSchema } from '../../../shared/contract/hosts.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import type { Site } from '../../../shared/model/site.ts';
import { type ExistingHost, parseHostLines } from '../../../shared/rules/hosts/host-lines.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { emptyDraft, type HostsDraft, withFiles } from '../../stores/view/hosts-draft.ts';
import { Dialog, DialogFooter } from '../../ui/dialog.tsx';
import { Choice, Field } from '../../ui/forms/field.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { importOf, type Missing, missingIn, requestOf } from './draft.ts';
import { HostList, TypedHosts } from './host-lines.tsx';
import { ClusterFields, ImportedFiles, ImportPreview } from './imported-hosts.tsx';
import { ScanDialog } from './scan-dialog.tsx';
import { linesOf, type Scan } from './scan-state.ts';
import './add-hosts.css';

export interface AddHostsDialogProps {
  readonly sites: readonly Site[];
  /** The saved hosts of a site. Their names are taken, and they can be jump hosts. */
  readonly hostsOf: (siteId: SiteId) => readonly ExistingHost[];
  readonly loginsOf: (siteId: SiteId) => readonly LoginChoice[];
  readonly error: WireError | null;
  readonly adding: boolean;
  readonly scan: Scan;
  readonly onImportFiles: (onFiles: (files: HostsDraft['files']) => void) => void;
  readonly onAdd: (request: AddHosts) => void;
  readonly onClose: () => void;
  /** The input from when the dialog was last closed, or null. */
  readonly previousDraft: HostsDraft | null;
  /** Called whenever the dialog unmounts. */
  readonly onKeepDraft: (draft: HostsDraft) => void;
}

export function AddHostsDialog(props: AddHostsDialogProps) {
  const { sites, error } = props;
  const [isScanning, setScanning] = useState(false);
  const [draft, setDraft] = useDraft(props);
  const { siteId } = draft;
  const logins = siteId === null ? noLogins : props.loginsOf(siteId);
  const { shown, chosen } = withLogin(draft, logins);
  const taken = siteId === null ? noHosts : props.hostsOf(siteId);
  // Parsing 5,000 lines must not block typing.
  const typed = useDeferredValue(draft.text);
  const imported = useMemo(() => importOf(typed, draft.files, taken), [typed, draft.files, taken]);
  const lines = useMemo(
    () => (imported === null ? parseHostLines(typed, taken) : []),
    [imported, typed, taken],
  );
  const change = (part: Partial<HostsDraft>) => setDraft((before) => ({ ...before, ...part }));
  const missing = missingIn(chosen, lines, imported);
  const request = requestOf(chosen, lines, imported);
  const invalidCount = lines.filter(({ host }) => host === null).length;
  const validCount = (imported?.hosts ?? lines).length - invalidCount;
  const labels = text.addHosts;
  return (
    <Dialog
      label={labels.title}
      onClose={props.onClose}
      head={<Header validCount={validCount} invalidCount={invalidCount} />}
      foot={
        <Footer
          {...props}
          validCount={validCount}
          missing={missing}
          hasCluster={request?.cluster !== undefined}
          ready={request !== null && typed === draft.text}
          onAdd={() => request !== null && props.onAdd(request)}
        />
      }
    >
      <div className="add-hosts">
        {isScanning ? (
          <ScanDialog
            scan={props.scan}
            taken={new Set([...taken.map(({ address }) => address), ...addressesIn(lines)])}
            onAdd={(addresses, port) => {
              setDraft((before) => ({ ...before, text: linesOf(before.text, addresses, port) }));
              setScanning(false);
            }}
            onClose={() => setScanning(false)}
          />
        ) : null}
        <ErrorNote error={error} />
        <div className="add-hosts-lines">
          {draft.files.length > 0 ? (
            <ImportedFiles files={draft.files} onClear={() => change({ files: [] })} />
          ) : (
            <TypedHosts
              value={draft.text}
              onType={(content) => change({ text: content })}
              onScan={() => setScanning(true)}
              onImportFiles={() =>
                props.onImportFiles((files) => setDraft((before) => withFiles(before, files)))
              }
            />
          )}
          {imported === null ? <HostList lines={lines} /> : <ImportPreview imported={imported} />}
        </div>
        <div className="add-hosts-options">
          <SiteFields
            sites={sites}
            draft={draft}
            onDraft={(part) => {
              change({ ...part, isLoginChosen: false });
            }}
          >
            <ClusterFields imported={imported} draft={draft} onDraft={change} />
          </SiteFields>
          <LoginFields
            draft={shown}
            logins={logins}
            onDraft={(part) => {
              change('credential' in part ? { ...part, isLoginChosen: true } : part);
            }}
          />
          <fieldset>
            <legend className="caption">{labels.port}</legend>
            <Field label={labels.port} value={draft.port} mono onType={(port) => change({ port })} />
            <Choice
              label={labels.jump}
              value={draft.jump ?? ''}
              onChoose={(jump) => change({ jump: jump === '' ? null : jump })}
              options={[['', labels.noJump], ...jumpsIn(taken, lines).map((name) => [name, name] as const)]}
            />
          </fieldset>
        </div>
      </div>
    </Dialog>
  );
}

/** Shows the site's first login until the user chooses one, because logins can load after the dialog opens. `chosen` has its user. */
function withLogin(draft: HostsDraft, logins: readonly LoginChoice[]) {
  const shown = draft.isLoginChosen ? draft : { ...draft, credential: logins[0]?.name ?? null };
  const user = logins.find(({ name }) => name === shown.credential)?.user ?? shown.user;
  return { shown, chosen: { ...shown, user } };
}

/** Restores the previous input. If its site no longer exists, another site is selected. */
function useDraft({
  previousDraft,
  onKeepDraft,
  sites,
}: Pick<AddHostsDialogProps, 'previousDraft' | 'onKeepDraft' | 'sites'>) {
  const state = useState<HostsDraft>(() => {
    const siteId = sites.find(({ id }) => id === previousDraft?.siteId)?.id ?? sites[0]?.id ?? null;
    if (previousDraft === null) return { ...emptyDraft, siteId };
    const isThere =
      previousDraft.siteId === null
        ? previousDraft.newSite !== '' || sites.length === 0
        : siteId === previousDraft.siteId;
    return isThere ? previousDraft : { ...previousDraft, siteId, isLoginChosen: false };
  });
  const last = useRef({ draft: state[0], onKeepDraft: onKeepDraft });
  last.current = { draft: state[0], onKeepDraft: onKeepDraft };
  useEffect(() => () => last.current.onKeepDraft(last.current.draft), []);
  return state;
}

interface SiteFieldsProps {
  readonly children: ReactNode;
  readonly sites: readonly Site[];
  readonly draft: HostsDraft;
  readonly onDraft: (part: Partial<HostsDraft>) => void;
}

function SiteFields({ sites, draft, onDraft, children }: SiteFieldsProps) {
  const labels = text.addHosts;
  const { siteId, newSite } = draft;
  return (
    <fieldset>
      <legend className="caption">{labels.site}</legend>
      {sites.length === 0 ? null : (
        <Choice
          label={labels.site}
          value={siteId ?? ''}
          onChoose={(id) => onDraft({ siteId: sites.find((site) => site.id === id)?.id ?? null, jump: null })}
          options={[...sites.map(({ id, name }) => [id, visible(name)] as const), ['', labels.newSite]]}
        />
      )}
      {siteId === null ? (
        <Field
          label={labels.siteName}
          value={newSite}
          placeholder={labels.siteExample}
          onType={(typed) => onDraft({ newSite: typed })}
        />
      ) : null}
      {children}
    </fieldset>
  );
}

const noLogins: readonly LoginChoice[] = [];
const noHosts: readonly ExistingHost[] = [];
/** The most jump hosts to offer. Others can be typed as `jump=`. */
const JUMP_LIMIT = 50;

function jumpsIn(
  taken: readonly ExistingHost[],
  lines: ReturnType<typeof parseHostLines>,
): readonly string[] {
  const typed = lines.slice(0, JUMP_LIMIT).flatMap(({ host }) => host?.hostname ?? []);
  return [...new Set([...taken.slice(0, JUMP_LIMIT).map(({ hostname }) => hostname), ...typed])];
}

function addressesIn(lines: ReturnType<typeof parseHostLines>): readonly string[] {
  return lines.flatMap(({ host }) => host?.address ?? []);
}

function Header({ validCount, invalidCount }: { validCount: number; invalidCount: number }) {
  const labels = text.addHosts;
  return (
    <>
      <h1>{labels.title}</h1>
      <span className="muted">{validCount === 0 ? '' : labels.validCount(validCount)}</span>
      <span className="add-hosts-invalid">{invalidCount === 0 ? '' : labels.invalidCount(invalidCount)}</span>
    </>
  );
}

interface FooterProps extends Pick<AddHostsDialogProps, 'adding' | 'onClose'> {
  readonly validCount: number;
  readonly missing: Missing | null;
  readonly hasCluster: boolean;
  readonly ready: boolean;
  readonly onAdd: () => void;
}

function Footer({ adding, validCount, missing, hasCluster, ready, onAdd, onClose }: FooterProps) {
  const labels = text.addHosts;
  const { safetyNote } = hasCluster ? text.hostImport : labels;
  const hint = missing === null ? safetyNote : labels.missing[missing];
  return (
    <DialogFooter
      message={adding ? labels.adding : hint}
      cancelLabel={adding ? text.close : labels.cancel}
      onCancel={onClose}
      submitLabel={labels.add(validCount)}
      disabled={!ready || adding}
      onSubmit={onAdd}
    />
  );
}

const methods = loginMethodSchema.options.map(({ shape }) => shape.method.value);

interface LoginFieldsProps {
  readonly draft: HostsDraft;
  readonly logins: readonly LoginChoice[];
  readonly onDraft: (change: Partial<HostsDraft>) => void;
}

/** Passwords and keys are not entered here. The secrets dialog asks for them after the login is saved. */
function LoginFields({ draft, logins, onDraft }: LoginFieldsProps) {
  const labels = text.addHosts;
  return (
    <fieldset>
      <legend className="caption">{labels.login}</legend>
      {logins.length === 0 ? null : (
        <Choice
          label={labels.login}
          value={draft.credential ?? ''}
          onChoose={(value) => onDraft({ credential: value === '' ? null : value })}
          options={[
            ...logins.map(({ name, user }) => [name, labels.choice(visible(name), visible(user))] as const),
            ['', labels.newLogin],
          ]}
        />
      )}
      {draft.credential === null ? <NewLogin draft={draft} onDraft={onDraft} /> : null}
    </fieldset>
  );
}

function NewLogin({ draft, onDraft }: Omit<LoginFieldsProps, 'logins'>) {
  const labels = text.addHosts;
  return (
    <>
      <div className="field-pair">
        <Field label={labels.user} value={draft.user} onType={(user) => onDraft({ user })} />
        <Field
          label={labels.loginName}
          value={draft.newCredential}
          onType={(newCredential) => onDraft({ newCredential })}
        />
      </div>
      <Choice
        label={labels.authentication}
        value={draft.method}
        onChoose={(value) => onDraft({ method: methods.find((method) => method === value) ?? 'agent' })}
        options={methods.map((method) => [method, labels.methods[method]] as const)}
      />
      {draft.method === 'key-file' ? (
        <Field label={labels.keyPath} value={draft.keyPath} onType={(keyPath) => onDraft({ keyPath })} mono />
      ) : null}
      <label className="row">
        <input
          type="checkbox"
          checked={draft.sudoAsks}
          onChange={(event) => onDraft({ sudoAsks: event.target.checked })}
        />
        {labels.sudoAsks}
      </label>
    </>
  );
}
