import { type FormEvent, useEffect, useRef, useState } from 'react';
import type { FetchedKey } from '../../../shared/contract/host-verification.ts';
import {
  extractCharacters,
  fingerprintCommand,
  keyType,
  maskedLength,
} from '../../../shared/rules/hosts/fingerprint.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Field } from '../../ui/forms/field.tsx';
import { Mark } from '../../ui/mark.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { formatTime } from '../../ui/time.ts';
import { countDifferences, Fingerprint, fingerprintGroups } from './fingerprint.tsx';
import type { HostState } from './host-state.ts';

export interface UnknownKeyProps {
  readonly hostKey: FetchedKey;
  /** A request to pin the key is pending. A second one would find nothing to pin. */
  readonly isPinning: boolean;
  readonly onConfirm: (typed: string) => void;
}

/** Hides the characters that the user must read on the host. */
export function UnknownKey({ hostKey, isPinning, onConfirm }: UnknownKeyProps) {
  const [typed, setTyped] = useState('');
  const labels = text.hostKeys;
  const ready = isFullyTyped(hostKey, typed) && !isPinning;
  const send = (event: FormEvent) => {
    event.preventDefault();
    if (ready) onConfirm(typed);
  };
  return (
    <form className="unknown-key" onSubmit={send}>
      <p className="prose">
        {labels.unknownKey(keyType(hostKey.algorithm))} <b>{labels.compare}</b>
      </p>
      <div className="row">
        <span className="caption">{labels.fingerprint}</span>
        <span className="push" />
        <span className="small muted">{labels.covered(maskedLength(hostKey.masked))}</span>
      </div>
      <Fingerprint label={labels.fingerprint} groups={fingerprintGroups(hostKey.masked)} />
      <div className="key-question">
        <FingerprintInput hostKey={hostKey} typed={typed} onType={setTyped} first />
        <button type="submit" className="btn primary" disabled={!ready}>
          {labels.verify}
        </button>
      </div>
    </form>
  );
}

export interface KnownKeyProps {
  readonly host: HostState;
  readonly now: number;
  /** Selects the next host that needs attention. Null if there is none. */
  readonly onNext: (() => void) | null;
}

export function KnownKey({ host, now, onNext }: KnownKeyProps) {
  const labels = text.hostKeys;
  const fingerprints =
    host.pinned !== null
      ? [{ fingerprint: host.pinned, confirmedAt: null }]
      : (host.hostKey?.pinned ?? []).map(({ fingerprint, confirmedAt }) => ({ fingerprint, confirmedAt }));
  return (
    <>
      {fingerprints.map(({ fingerprint, confirmedAt }) => (
        <div className="known-key" key={fingerprint}>
          <div className="row">
            <span className="caption">{labels.savedKey}</span>
            <span className="small muted">
              {confirmedAt === null ? labels.justVerified : labels.verifiedAt(formatTime(confirmedAt, now))}
            </span>
          </div>
          <Fingerprint label={labels.savedKey} groups={fingerprintGroups(fingerprint)} />
        </div>
      ))}
      <LoginResult host={host} />
      {onNext === null ? null : <Next onNext={onNext} />}
    </>
  );
}

/** Takes the focus, because the form that had it disappears once the key is pinned. */
function Next({ onNext }: { onNext: () => void }) {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (document.activeElement === document.body || document.activeElement?.tagName === 'DIALOG')
      button.current?.focus();
  }, []);
  return (
    <button ref={button} type="button" className="btn primary" onClick={onNext}>
      {text.hostKeys.next}
    </button>
  );
}

function LoginResult({ host }: { host: HostState }) {
  const { test } = host;
  const labels = text.hostKeys;
  if (test === 'testing') return <p className="prose">{labels.loggingIn}</p>;
  if (test?.error != null) return <ErrorNote error={test.error} />;
  if (test?.facts == null) return <p className="prose">{labels.known}</p>;
  const { os, cpus, memoryBytes, architecture, sudo } = test.facts;
  return (
    <p className="prose" data-tested={host.hostname}>
      <Mark name={sudo === 'denied' ? 'warns' : 'done'} label="" /> <b>{labels.loggedIn}</b> {visible(os)},{' '}
      {labels.facts(cpus, Math.round(memoryBytes / 2 ** 30), visible(architecture))}; {labels.sudo[sudo]}.
    </p>
  );
}

export interface ChangedKeyProps {
  readonly host: HostState;
  readonly hostKey: FetchedKey;
  readonly now: number;
  readonly onReplace: (replacement: { hostname: string; reason: string; typed: string }) => void;
}

/** Shows the pinned and the current key. Replacing the key takes several deliberate steps. */
export function ChangedKey({ host, hostKey, now, onReplace }: ChangedKeyProps) {
  const [replacing, setReplacing] = useState(false);
  const labels = text.hostKeys;
  const [pinned] = hostKey.pinned;
  const shown = fingerprintGroups(hostKey.masked, pinned?.fingerprint ?? null);
  return (
    <div className="changed-key">
      {replacing ? null : (
        <p className="prose">
          <b>{labels.changedMessage(host.address)}</b> {labels.changedWhy}
        </p>
      )}
      {hostKey.pinned.map(({ fingerprint, confirmedAt }) => (
        <div key={fingerprint}>
          <div className="row">
            <span className="caption">{labels.savedKey}</span>
            <span className="small muted">{labels.verifiedAt(formatTime(confirmedAt, now))}</span>
          </div>
          <Fingerprint label={labels.savedKey} groups={fingerprintGroups(fingerprint)} />
        </div>
      ))}
      <div>
        <div className="row">
          <span className="caption tone-red">{labels.currentKey}</span>
          <span className="small muted">{labels.differ(countDifferences(shown))}</span>
        </div>
        <Fingerprint label={labels.currentKey} groups={shown} />
      </div>
      {replacing ? (
        <Replacement host={host} hostKey={hostKey} onReplace={onReplace} />
      ) : (
        <Blocked onReplace={() => setReplacing(true)} />
      )}
    </div>
  );
}

function Blocked({ onReplace }: { onReplace: () => void }) {
  const labels = text.hostKeys;
  return (
    <div className="key-question">
      <div>
        <div className="caption">{labels.sent}</div>
        <p className="row">
          <Mark name="skipped" size={16} label="" /> {labels.nothingSent}
        </p>
      </div>
      <div>
        <div className="caption">{labels.reinstall}</div>
        <p className="prose">
          {labels.reinstallHint} <b>{labels.checkOnHost}</b>
        </p>
      </div>
      <button type="button" className="btn danger" onClick={onReplace}>
        {labels.replace}
      </button>
    </div>
  );
}

function Replacement({ host, hostKey, onReplace }: Omit<ChangedKeyProps, 'now'>) {
  const [hostname, setHostname] = useState('');
  const [reason, setReason] = useState('');
  const [typed, setTyped] = useState('');
  const labels = text.hostKeys;
  const isComplete = hostname === host.hostname && reason.trim().length > 2 && isFullyTyped(hostKey, typed);
  const ready = isComplete && host.pinning !== 'pending';
  const send = (event: FormEvent) => {
    event.preventDefault();
    if (ready) onReplace({ hostname, reason: reason.trim(), typed });
  };
  return (
    <form className="key-question" onSubmit={send}>
      <Field label={labels.hostName(visible(host.hostname))} value={hostname} onType={setHostname} mono />
      <Field label={labels.reason} value={reason} onType={setReason} placeholder={labels.reasonExample} />
      <FingerprintInput hostKey={hostKey} typed={typed} onType={setTyped} />
      <button type="submit" className="btn danger" disabled={!ready}>
        {labels.replaceNow}
      </button>
    </form>
  );
}

export interface FingerprintInputProps {
  readonly hostKey: FetchedKey;
  readonly typed: string;
  readonly onType: (typed: string) => void;
  readonly first?: boolean;
}

/** Checks only the length. The main process checks whether the characters are correct. */
export function isFullyTyped({ masked }: FetchedKey, typed: string): boolean {
  return extractCharacters(typed).length >= maskedLength(masked);
}

export function FingerprintInput({ hostKey, typed, onType, first = false }: FingerprintInputProps) {
  const labels = text.hostKeys;
  const length = maskedLength(hostKey.masked);
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (first) field.current?.focus();
  }, [first]);
  return (
    <>
      <div>
        <div className="caption">{labels.onHost}</div>
        <p className="prose">{labels.onHostHint}</p>
        <code className="mono">{fingerprintCommand(hostKey.algorithm)}</code>
      </div>
      <label>
        <span className="caption">{labels.type(length)}</span>
        <input
          ref={field}
          className="mono key-input"
          value={typed}
          maxLength={300}
          spellCheck={false}
          autoComplete="off"
          onChange={(event) => onType(event.target.value)}
        />
        <span className="small muted">{labels.typed(extractCharacters(typed).length, length)}</span>
      </label>
    </>
  );
}
