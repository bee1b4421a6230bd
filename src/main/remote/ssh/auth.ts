import { createPrivateKey, type KeyObject } from 'node:crypto';
import { lstat } from 'node:fs/promises';
import type {
  AnyAuthMethod,
  AuthenticationType,
  AuthHandlerMiddleware,
  KeyboardInteractiveAuthMethod,
  NextAuthHandler,
  ParsedKey,
} from 'ssh2';
// ssh2 is CommonJS, so Node exposes its values only on the default export.
import ssh2 from 'ssh2';
import type { SecretSource } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import { loginKeyName, type SecretName, type SecretVault } from '../../ports/secrets.ts';
import { loginFailed, messageOf, systemCode } from './errors.ts';

/** A login with its secrets resolved. Kept only until the handshake ends. */
export type ResolvedAuth =
  | { readonly kind: 'key'; readonly key: ParsedKey }
  | { readonly kind: 'password' | 'keyboard-interactive'; readonly password: string }
  | { readonly kind: 'agent'; readonly socket: string };

export interface AuthSources {
  readonly vault: SecretVault;
  /** The path of the ssh-agent's socket, if there is one. */
  readonly agentSocket: string | undefined;
}

/** @throws MusterError `host-login`, or the vault's error for a missing secret. */
export async function resolveAuth(
  ctx: CallContext,
  target: HostTarget,
  sources: AuthSources,
): Promise<ResolvedAuth> {
  const { auth } = target.credential;
  const { vault } = sources;
  switch (auth.method) {
    case 'key': {
      const text = await resolveSecret(ctx, target, vault, { source: auth.key, kind: 'credential-key' });
      const passphrase =
        auth.passphrase &&
        (await resolveSecret(ctx, target, vault, { source: auth.passphrase, kind: 'credential-passphrase' }));
      return { kind: 'key', key: parsePrivateKey(target, text, passphrase && trimLineBreak(passphrase)) };
    }
    case 'password':
    case 'keyboard-interactive': {
      const password = await resolveSecret(ctx, target, vault, {
        source: auth.password,
        kind: 'credential-password',
      });
      return { kind: auth.method, password: trimLineBreak(password) };
    }
    case 'agent':
      return { kind: 'agent', socket: await agentSocketOf(target, sources.agentSocket) };
  }
}

/** The key that Muster created for the target's site. @throws the vault's errors. */
export async function resolveLoginKey(
  ctx: CallContext,
  target: HostTarget,
  vault: SecretVault,
): Promise<ResolvedAuth> {
  const text = await vault.resolve(ctx, { from: 'stored' }, loginKeyName(target.credential.siteId));
  return { kind: 'key', key: parsePrivateKey(target, text, undefined) };
}

/** Null if the login has no sudo password. */
export async function resolveSudoPassword(
  ctx: CallContext,
  target: HostTarget,
  vault: SecretVault,
): Promise<string | null> {
  const source = target.credential.sudoPassword;
  if (source === undefined) return null;
  return trimLineBreak(await resolveSecret(ctx, target, vault, { source, kind: 'credential-sudo' }));
}

interface SecretRequest {
  readonly source: SecretSource;
  readonly kind: SecretName['kind'];
}

const secretNouns: Partial<Record<SecretName['kind'], string>> = {
  'credential-key': 'private key',
  'credential-passphrase': 'passphrase',
  'credential-password': 'password',
  'credential-sudo': 'sudo password',
};

async function resolveSecret(
  ctx: CallContext,
  target: HostTarget,
  vault: SecretVault,
  request: SecretRequest,
): Promise<string> {
  try {
    return await vault.resolve(ctx, request.source, { kind: request.kind, id: target.credential.id });
  } catch (error) {
    if (error instanceof MusterError || request.source.from !== 'file') throw error;
    const why = systemCode(error) === 'ENOENT' ? 'does not exist' : 'cannot be read';
    throw loginFailed(target, `the ${secretNouns[request.kind]} file ${request.source.path} ${why}`, {
      fix: "Check the path in the site file, and the file's permissions.",
      detail: messageOf(error),
      cause: error,
    });
  }
}

/** Editors add a line break to a password that is stored in a file. */
function trimLineBreak(text: string): string {
  return text.replace(/\r?\n$/, '');
}

/** The pipe of the Windows service "OpenSSH Authentication Agent". */
const WINDOWS_AGENT = String.raw`\\.\pipe\openssh-ssh-agent`;

async function agentSocketOf(target: HostTarget, socket: string | undefined): Promise<string> {
  // A named pipe, which cannot be checked without connecting to it.
  if (process.platform === 'win32') return socket || WINDOWS_AGENT;
  const fix = 'Start an ssh-agent, add the key with `ssh-add`, and start Muster in that session.';
  if (socket === undefined || socket === '') {
    throw loginFailed(target, 'this login needs an ssh-agent, but SSH_AUTH_SOCK is not set', { fix });
  }
  try {
    await lstat(socket);
  } catch (error) {
    throw loginFailed(target, `there is no ssh-agent at ${socket}`, { fix, detail: messageOf(error) });
  }
  return socket;
}

const howToConvert =
  'Convert it with `ssh-keygen -p -f FILE`, or create a new key with `ssh-keygen -t ed25519`.';

/**
 * Parses a private key in OpenSSH, PEM (PKCS#1, SEC1, PKCS#8) or PuTTY format.
 * @throws MusterError `host-login` for a missing or wrong passphrase, or if the text is not a private key.
 */
export function parsePrivateKey(target: HostTarget, text: string, passphrase: string | undefined): ParsedKey {
  const pkcs8 = /-----BEGIN (ENCRYPTED )?PRIVATE KEY-----/.exec(text);
  const source = pkcs8 === null ? text : fromPkcs8(target, text, passphrase);
  const parsed = ssh2.utils.parseKey(source, pkcs8 === null ? passphrase : undefined);
  // A file can contain several keys, although the types of ssh2 do not say so.
  const key = Array.isArray(parsed) ? (parsed[0] as ParsedKey | undefined) : parsed;
  if (key === undefined) throw notAKey(target, 'the file contains no key');
  if (key instanceof Error) throw explainKeyError(target, key.message, passphrase);
  if (!key.isPrivateKey()) throw notAKey(target, 'it is a public key');
  return key;
}

/** ssh2 cannot read PKCS#8, so Node converts the key to an older format. */
function fromPkcs8(target: HostTarget, text: string, passphrase: string | undefined): string | Buffer {
  let key: KeyObject;
  try {
    key = createPrivateKey({ key: text, format: 'pem', ...(passphrase === undefined ? {} : { passphrase }) });
  } catch (error) {
    // A wrong passphrase sometimes produces valid padding, and parsing then fails with an unrelated message.
    if (passphrase !== undefined && text.includes('ENCRYPTED'))
      throw wrongPassphrase(target, messageOf(error));
    throw explainKeyError(target, messageOf(error), passphrase);
  }
  if (key.asymmetricKeyType === 'rsa') return key.export({ type: 'pkcs1', format: 'pem' });
  if (key.asymmetricKeyType === 'ec') return key.export({ type: 'sec1', format: 'pem' });
  throw notAKey(target, `PKCS#8 keys of type ${key.asymmetricKeyType ?? 'unknown'} are not supported`);
}

function explainKeyError(target: HostTarget, message: string, passphrase: string | undefined): Error {
  const asked = /no passphrase given|passphrase required|interrupted or cancelled|empty password/i;
  const wrong =
    /integrity check failed|bad passphrase|bad decrypt|decryption failed|mac verification|mac mismatch/i;
  if (passphrase === undefined && (asked.test(message) || wrong.test(message))) {
    return loginFailed(target, 'the private key is encrypted and no passphrase was provided', {
      fix: 'Add the passphrase to the login in the site file.',
      detail: message,
    });
  }
  if (passphrase !== undefined && (wrong.test(message) || /malformed/i.test(message))) {
    return wrongPassphrase(target, message);
  }
  return notAKey(target, message);
}

function wrongPassphrase(target: HostTarget, detail: string): Error {
  return loginFailed(target, 'wrong passphrase for the private key', {
    fix: 'Test the passphrase with `ssh-keygen -y -f FILE`. It prints the public key if the passphrase is correct.',
    detail,
  });
}

function notAKey(target: HostTarget, why: string): Error {
  return loginFailed(target, 'the private key cannot be used', { fix: howToConvert, detail: why });
}

/** One login attempt: chooses the authentication method and explains a failure. */
export interface Authenticator {
  readonly handler: AuthHandlerMiddleware;
  /** Remembers an error for the failure's details, such as an agent that does not respond. */
  note(error: unknown): void;
  failure(): MusterError;
}

/** sshd prompts again after a wrong password, and sending the same one again would not help. */
const MAX_ANSWERS = 1;

const methodsByKind: Readonly<Record<ResolvedAuth['kind'], readonly AuthenticationType[]>> = {
  key: ['publickey'],
  // Many servers accept a password only as keyboard-interactive, and some only as plain password authentication.
  password: ['password', 'keyboard-interactive'],
  'keyboard-interactive': ['keyboard-interactive', 'password'],
  agent: ['agent'],
};

/** The name that sshd uses for a method. */
function wireName(type: AuthenticationType): AuthenticationType {
  return type === 'agent' ? 'publickey' : type;
}

/** First asks which methods the server accepts, so that an error can list them. */
export function createAuthenticator(target: HostTarget, auth: ResolvedAuth): Authenticator {
  const { user } = target.credential;
  const tried: AuthenticationType[] = [];
  const notes: string[] = [];
  let offered: readonly string[] | undefined;
  let partial = false;

  const giveUp = (next: NextAuthHandler) => {
    // ssh2 ends the login on `false`, but its type omits that value.
    next(false as never);
  };
  const handler: AuthHandlerMiddleware = (authsLeft: readonly string[] | undefined, partialSuccess, next) => {
    // The accepted methods are unknown until the server first responds.
    if (authsLeft === undefined || authsLeft === null) {
      next({ type: 'none', username: user });
      return;
    }
    offered ??= authsLeft;
    partial ||= partialSuccess;
    const type = methodsByKind[auth.kind].find((candidate) => authsLeft.includes(wireName(candidate)));
    // Try only once: a wrong password is also wrong with the other method, and each attempt counts toward an account lockout.
    if (type === undefined || tried.length > 0) {
      giveUp(next);
      return;
    }
    tried.push(type);
    next(buildAuthMethod(type, user, auth));
  };
  return {
    handler,
    note: (error) => notes.push(messageOf(error)),
    failure: () => explainAuthFailure(target, { auth, offered: offered ?? [], tried, partial, notes }),
  };
}

function buildAuthMethod(type: AuthenticationType, username: string, auth: ResolvedAuth): AnyAuthMethod {
  if (auth.kind === 'key') return { type: 'publickey', username, key: auth.key };
  if (auth.kind === 'agent') return { type: 'agent', username, agent: auth.socket };
  if (type === 'password') return { type, username, password: auth.password };
  let answered = 0;
  const prompt: KeyboardInteractiveAuthMethod['prompt'] = (...[, , , prompts, finish]) => {
    // A prompt with echo is not asking for a password, so it gets an empty answer.
    finish(prompts.map(({ echo }) => (echo === true || answered++ >= MAX_ANSWERS ? '' : auth.password)));
  };
  return { type: 'keyboard-interactive', username, prompt };
}

interface AuthFailure {
  readonly auth: ResolvedAuth;
  readonly offered: readonly string[];
  readonly tried: readonly AuthenticationType[];
  readonly partial: boolean;
  readonly notes: readonly string[];
}

function explainAuthFailure(target: HostTarget, failure: AuthFailure): MusterError {
  const { auth, offered, tried, partial, notes } = failure;
  const { user } = target.credential;
  const detail = [`the server accepts: ${offered.join(', ') || 'unknown'}`, ...notes].join('\n');
  if (partial) {
    const fix =
      'Use a login that needs only one authentication method (AuthenticationMethods in sshd_config).';
    return loginFailed(target, 'the server requires a second authentication method', { fix, detail });
  }
  if (tried.length === 0 && offered.length > 0) {
    const fix = `Use another authentication method in the site file, or allow this one in sshd_config on ${target.name}.`;
    return loginFailed(
      target,
      `the server does not allow ${methodNouns[auth.kind]} authentication (allowed: ${offered.join(', ')})`,
      {
        fix,
        detail,
      },
    );
  }
  if (auth.kind === 'agent' && notes.length > 0) {
    const fix =
      process.platform === 'win32'
        ? 'Start the "OpenSSH Authentication Agent" service. For PuTTY, set SSH_AUTH_SOCK to pageant.'
        : 'Check the agent with `ssh-add -l`.';
    return loginFailed(target, 'the ssh-agent is not responding', { fix, detail });
  }
  const [why, fix] = rejections(user, target.name)[auth.kind];
  return loginFailed(target, why, { fix, detail });
}

const methodNouns: Readonly<Record<ResolvedAuth['kind'], string>> = {
  key: 'key',
  agent: 'key',
  password: 'password',
  'keyboard-interactive': 'password',
};

function rejections(
  user: string,
  host: string,
): Readonly<Record<ResolvedAuth['kind'], readonly [string, string]>> {
  const authorized = `Add the public key to ~${user}/.ssh/authorized_keys on ${host} (mode 0600, directory 0700), or use the correct key.`;
  const password = `Check the password for ${user} on ${host}, and that the account is not locked or expired.`;
  return {
    key: ['key rejected', authorized],
    agent: ['no key from the ssh-agent was accepted', `See \`ssh-add -l\`. ${authorized}`],
    password: ['password rejected', password],
    'keyboard-interactive': ['password rejected', password],
  };
}
