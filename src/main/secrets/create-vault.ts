import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { SecretSource } from '../../shared/model/credential.ts';
import { MusterError } from '../../shared/model/error.ts';
import { commandStep, type Fix } from '../../shared/model/fix.ts';
import { decodeText } from '../../shared/rules/text/decode.ts';
import { isHomePath } from '../../shared/rules/text/laptop-paths.ts';
import { capitalize } from '../../shared/words/grammar.ts';
import type { CallContext } from '../platform/call-context.ts';
import {
  type SealedSecretStore,
  type SecretName,
  type SecretPrompt,
  type SecretVault,
  secretLabel,
} from '../ports/secrets.ts';
import { createRedactor, type Redactor } from './redactor.ts';
import { openBox, sealBox } from './sealed-box.ts';
import type { VaultKey } from './vault-key.ts';

export interface VaultOptions {
  readonly store: SealedSecretStore;
  readonly key: VaultKey;
  /** Absent when Muster runs unattended. */
  readonly prompt?: SecretPrompt;
  /** Defaults to `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly redactor?: Redactor;
}

export function createVault(options: VaultOptions): SecretVault {
  const { store, key, redactor = createRedactor() } = options;
  const answers = new Map<string, Promise<string>>();
  const describe = (name: SecretName) => describeSecret(name, store.ownerName(name));
  const register = (name: SecretName, value: string) => {
    redactor.register(value, name.kind === 'cluster-kubeconfig' ? 'document' : 'secret');
    return value;
  };
  const open = (name: SecretName): string | null => {
    const sealed = store.get(name);
    if (sealed === null) return null;
    const content = openBox(key.forOpening(), secretLabel(name), sealed);
    if (content !== null) return register(name, content.toString('utf8'));
    throw new MusterError(
      'secret-sealed',
      `Cannot decrypt ${describe(name)}: it was encrypted with another key, or its row in the database was changed.`,
      {
        fix: 'Store the secret again.',
      },
    );
  };
  const requireKey = createPassphrasePrompt(key, options.prompt);
  const read = async (ctx: CallContext, source: SecretSource, name: SecretName): Promise<string> => {
    switch (source.from) {
      case 'stored': {
        await requireKey(ctx);
        const value = open(name);
        if (value === null) throw notStored(name, store.ownerName(name));
        return value;
      }
      case 'env':
        return fromEnvironment(source, describe(name), options.env ?? process.env);
      case 'file':
        return fromFile(ctx, source, describe(name));
      case 'ask':
        return askOnce(answers, secretLabel(name), () => ask(ctx, options.prompt, describe(name)));
    }
  };
  return {
    seal: (name, value) => {
      register(name, value);
      store.put(name, sealBox(key.forSealing(), secretLabel(name), Buffer.from(value, 'utf8')));
    },
    open,
    has: (name) => store.get(name) !== null,
    forget: (name) => {
      answers.delete(secretLabel(name));
      store.remove(name);
    },
    answer: (name, value) => void answers.set(secretLabel(name), Promise.resolve(register(name, value))),
    isAnswered: (name) => answers.has(secretLabel(name)),
    requireKey,
    resolve: async (ctx, source, name) => register(name, await read(ctx, source, name)),
    protect: (value) => redactor.register(value, 'secret'),
    redact: (text) => redactor.redact(text),
    createStreamRedactor: () => redactor.pieces(),
  };
}

/** Hosts that share a login share one prompt. A prompt that failed or was cancelled can be shown again. */
function askOnce(
  answers: Map<string, Promise<string>>,
  label: string,
  question: () => Promise<string>,
): Promise<string> {
  const known = answers.get(label);
  if (known !== undefined) return known;
  const answer = question().catch((error: unknown) => {
    answers.delete(label);
    throw error;
  });
  answers.set(label, answer);
  return answer;
}

async function ask(ctx: CallContext, prompt: SecretPrompt | undefined, what: string): Promise<string> {
  if (prompt === undefined || ctx.isUnattended === true) throw cannotPrompt(what);
  const answer = await prompt(ctx, `${capitalize(what)}: `);
  if (answer === '') throw emptyAnswer(what);
  return answer;
}

/** The command fails after this many wrong passphrases. */
const ATTEMPTS = 3;

/** Unlocks the stored secrets on first use. Concurrent callers share one prompt. */
function createPassphrasePrompt(key: VaultKey, prompt: SecretPrompt | undefined): SecretVault['requireKey'] {
  let asking: Promise<void> | null = null;
  const askForPassphrase = async (ctx: CallContext, question: SecretPrompt) => {
    for (let attempt = 1; ; attempt += 1) {
      const text = attempt === 1 ? 'Passphrase for the stored secrets: ' : 'Wrong passphrase. Try again: ';
      try {
        return key.unlock(await question(ctx, text));
      } catch (error) {
        const isWrong = error instanceof MusterError && error.code === 'secret-sealed';
        if (!isWrong || attempt === ATTEMPTS) throw error;
      }
    }
  };
  return async (ctx) => {
    const { state, opensWithPassphrase } = key.status();
    if (state !== 'locked') return;
    if (prompt === undefined || ctx.isUnattended === true || !opensWithPassphrase)
      return void key.forOpening();
    asking ??= askForPassphrase(ctx, prompt).finally(() => {
      asking = null;
    });
    await asking;
  };
}

const secretKindNames: Readonly<Record<SecretName['kind'], readonly [what: string, owner: string]>> = {
  'cluster-token': ['join token', 'cluster'],
  'cluster-snapshot-key': ['snapshot key', 'cluster'],
  'cluster-kubeconfig': ['kubeconfig', 'cluster'],
  'site-login-key': ['login key', 'site'],
  'credential-key': ['private key', 'login'],
  'credential-passphrase': ['key passphrase', 'login'],
  'credential-password': ['password', 'login'],
  'credential-sudo': ['sudo password', 'login'],
  'registry-password': ['password', 'registry'],
  'setting-secret': ['value', 'secret'],
};

/** Example: `the sudo password of login "ops"`. */
function describeSecret(name: SecretName, ownerName: string | null): string {
  const [what, owner] = secretKindNames[name.kind];
  return `the ${what} of ${owner} "${ownerName ?? name.id}"`;
}

function missingSecret(what: string, message: string, fix: Fix | string, cause?: unknown): MusterError {
  return new MusterError('not-found', `${capitalize(what)} is missing: ${message}`, { fix, cause });
}

/** @param what the result of `describeSecret`. */
function fromEnvironment(
  source: Extract<SecretSource, { from: 'env' }>,
  what: string,
  env: Readonly<Record<string, string | undefined>>,
): string {
  const value = env[source.name];
  if (value !== undefined && value !== '') return value;
  throw missingSecret(
    what,
    `the environment variable ${source.name} is ${value === '' ? 'empty' : 'not set'}.`,
    `Set ${source.name} before you start Muster (${setVariableCommand(source.name)}), or set another source in the site file.`,
  );
}

/** Prompts for the value, so that it stays out of the shell's history. */
function setVariableCommand(name: string): string {
  return process.platform === 'win32'
    ? `in PowerShell: $env:${name} = (Get-Credential ${name}).GetNetworkCredential().Password`
    : `read -rs ${name}; export ${name}`;
}

/** Removes the trailing newline that editors add. A leading `~/` is the user's home directory. */
async function fromFile(
  ctx: CallContext,
  source: Extract<SecretSource, { from: 'file' }>,
  what: string,
): Promise<string> {
  const path = isHomePath(source.path) ? join(homedir(), source.path.slice(2)) : source.path;
  const text = await readSecret(ctx, path, what);
  const value = text.includes('-----BEGIN ') ? text : text.replace(/\r?\n$/, '');
  if (value !== '') return value;
  throw missingSecret(
    what,
    `the file ${path} is empty.`,
    'Save the secret in the file, or set another source in the site file.',
  );
}

async function readSecret(ctx: CallContext, path: string, what: string): Promise<string> {
  try {
    return decodeText(await readFile(path, { signal: ctx.signal }));
  } catch (cause) {
    ctx.signal.throwIfAborted();
    const code = cause instanceof Error && 'code' in cause ? String(cause.code) : 'unreadable';
    const why = code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`;
    throw missingSecret(
      what,
      `the file ${path} ${why}.`,
      'Check the path in the site file, and that you can read the file.',
      cause,
    );
  }
}

function cannotPrompt(what: string): MusterError {
  return missingSecret(
    what,
    'its source is "ask", but Muster cannot prompt for it here.',
    'Run the command in a terminal, or set an environment variable or a file as the source in the site file.',
  );
}

function emptyAnswer(what: string): MusterError {
  return missingSecret(
    what,
    'nothing was entered.',
    'Run the command again and enter it, or set another source in the site file.',
  );
}

function notStored(name: SecretName, ownerName: string | null): MusterError {
  // `muster secret set` takes the distinguishing word of the kind.
  const kind = name.kind.replace(/^credential-|-secret$/, '');
  return missingSecret(describeSecret(name, ownerName), 'it is not stored in the database.', [
    commandStep('To enter it', 'secret set', kind, ownerName ?? 'NAME'),
    'Or set another source in the site file.',
  ]);
}
