import { usesPassword } from '../../../shared/model/credential.ts';
import { MusterError, toWireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import {
  type Account,
  accountSchema,
  type LoginKeyHost,
  type LoginKeyStatus,
} from '../../../shared/model/login-key.ts';
import { loginKeyText } from '../../../shared/words/login-key.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { WriteRunner } from '../../ports/hosts.ts';
import { loginKeyName } from '../../ports/secrets.ts';
import { addAuditEntry, clustersOf } from '../audit.ts';
import { targetSourcesOf } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { descriptionOf } from '../sites/edit-site.ts';
import {
  addKeyCommand,
  changeIn,
  createPrivateKey,
  publicKeyOf,
  removeKeyCommand,
} from './authorized-keys.ts';
import { hostTarget } from './host-targets.ts';

type StatusDeps = Pick<AppDeps, 'stores' | 'vault'>;
type KeyDeps = StatusDeps & Pick<AppDeps, 'hosts' | 'clock'>;

const PARALLEL_HOSTS = 8;
const HOST_LIMIT_MS = 60_000;
/** A prompt can take long: the user may have to read fingerprints at the hosts' consoles. */
const PROMPTING_HOST_LIMIT_MS = 60 * 60_000;

const settingOf = (siteId: SiteId) => `login-key/${siteId}`;

function savedAccounts({ stores }: StatusDeps, siteId: SiteId): readonly Account[] {
  return accountSchema.array().parse(JSON.parse(stores.settings.text(settingOf(siteId)) ?? '[]'));
}

function isAccountOf({ name, credential }: HostTarget) {
  return ({ host, user }: Account) => host === name && user === credential.user;
}

function accountOf(deps: StatusDeps, target: HostTarget): Account | undefined {
  return savedAccounts(deps, target.credential.siteId).find(isAccountOf(target));
}

/** @param account null if the host does not have the key. */
function saveAccount(
  deps: StatusDeps,
  target: HostTarget,
  account: Pick<Account, 'state' | 'created'> | null,
): void {
  const { siteId, user } = target.credential;
  const others = savedAccounts(deps, siteId).filter((other) => !isAccountOf(target)(other));
  const own = account === null ? [] : [{ ...account, host: target.name, user }];
  deps.stores.settings.setText(settingOf(siteId), JSON.stringify([...others, ...own]));
}

/** The hosts that have a password login or the key, including jump hosts and spare hosts. */
function targetsOf(deps: StatusDeps, siteId: SiteId): readonly HostTarget[] {
  const sources = targetSourcesOf(deps, siteId);
  const accounts = savedAccounts(deps, siteId);
  return sources.nodes
    .filter(({ status, reassignment }) => status !== 'removed' || reassignment === 'spare')
    .filter(({ credentialId, clusterId }) => credentialId !== null || clusterId !== null)
    .map((node) => hostTarget(node, sources))
    .filter((target) => usesPassword(target.credential) || accounts.some(isAccountOf(target)));
}

/** Contacts no host. @throws MusterError `not-found`. */
export function loginKeyStatus(deps: StatusDeps, siteId: SiteId): LoginKeyStatus {
  const { site } = descriptionOf(deps, siteId);
  const targets = targetsOf(deps, siteId);
  const accounts = savedAccounts(deps, siteId);
  const noOutcome = { result: null, error: null };
  const left = accounts.filter((account) => !targets.some((target) => isAccountOf(target)(account)));
  const asking = targets.filter(({ credential }) => credential.sudoPassword?.from === 'ask');
  return {
    isAllowed: site.loginKey !== false,
    hasKey: deps.vault.has(loginKeyName(siteId)),
    hosts: [
      ...targets.map((target): LoginKeyHost => {
        const state = accounts.find(isAccountOf(target))?.state ?? 'absent';
        return { host: target.name, user: target.credential.user, state, ...noOutcome };
      }),
      ...left.map(({ host, user }): LoginKeyHost => ({ host, user, state: 'left', ...noOutcome })),
    ],
    sudoLogins: [...new Set(asking.map(({ credential }) => credential.name))],
  };
}

/** The ids of the logins whose hosts all have the key. */
export function loginsWithKey(deps: StatusDeps, siteId: SiteId): ReadonlySet<string> {
  const installed = savedAccounts(deps, siteId).filter(({ state }) => state === 'installed');
  if (installed.length === 0) return new Set();
  const byLogin = Map.groupBy(targetsOf(deps, siteId), ({ credential }) => credential.id);
  const hasKey = (target: HostTarget) => installed.some(isAccountOf(target));
  return new Set([...byLogin].flatMap(([id, targets]) => (targets.every(hasKey) ? [id] : [])));
}

/** Both actions can be repeated to complete them. A host's failure is part of the result, and does not stop the other hosts. */
export interface LoginKeys {
  /** @throws MusterError `bad-input` if the site forbids the key or has no password login; `run-locked`; `secret-sealed`. */
  install(ctx: CallContext, siteId: SiteId): Promise<LoginKeyStatus>;
  /** Deletes the private key only if no host failed. @throws MusterError `run-locked`, `secret-sealed`. */
  remove(ctx: CallContext, siteId: SiteId): Promise<LoginKeyStatus>;
}

export function createLoginKeys(deps: KeyDeps, { canPrompt }: { readonly canPrompt: boolean }): LoginKeys {
  const limitMs = canPrompt ? PROMPTING_HOST_LIMIT_MS : HOST_LIMIT_MS;
  const busy = new Set<SiteId>();
  // A removal could otherwise delete the private key while an install adds it to a host.
  const oneAtATime = (action: typeof install) => async (ctx: CallContext, siteId: SiteId) => {
    if (busy.has(siteId)) {
      throw new MusterError('run-locked', 'The login key of this site is being installed or removed.', {
        fix: 'Wait for that to finish, then try again.',
      });
    }
    busy.add(siteId);
    try {
      return await action(ctx, deps, siteId, limitMs);
    } finally {
      busy.delete(siteId);
    }
  };
  return { install: oneAtATime(install), remove: oneAtATime(remove) };
}

async function install(
  ctx: CallContext,
  deps: KeyDeps,
  siteId: SiteId,
  limitMs: number,
): Promise<LoginKeyStatus> {
  if (!loginKeyStatus(deps, siteId).isAllowed)
    throw new MusterError('bad-input', loginKeyText.turnedOff, { fix: 'To allow it, remove that setting.' });
  const targets = targetsOf(deps, siteId).filter(({ credential }) => usesPassword(credential));
  if (targets.length === 0)
    throw new MusterError('bad-input', loginKeyText.noHosts, {
      fix: 'Keep using the keys in the site file.',
    });
  await deps.vault.requireKey(ctx);
  const outcomes = await onEachHost(ctx, deps, {
    targets,
    limitMs,
    what: 'install login key',
    work: installOn,
  });
  if (savedAccounts(deps, siteId).length === 0) deps.vault.forget(loginKeyName(siteId));
  return withOutcomes(loginKeyStatus(deps, siteId), outcomes);
}

async function remove(
  ctx: CallContext,
  deps: KeyDeps,
  siteId: SiteId,
  limitMs: number,
): Promise<LoginKeyStatus> {
  const before = loginKeyStatus(deps, siteId);
  if (!before.hasKey) return before;
  await deps.vault.requireKey(ctx);
  // A host without a saved account can have the key only if it was renamed.
  const isRenamed = before.hosts.some(({ state }) => state === 'left');
  const targets = targetsOf(deps, siteId).filter(
    (target) => isRenamed || accountOf(deps, target) !== undefined,
  );
  const outcomes = await onEachHost(ctx, deps, {
    targets,
    limitMs,
    what: 'remove login key',
    work: removeFrom,
  });
  // Read before the accounts are cleared, so that hosts that left the site are still listed.
  const status = withOutcomes(loginKeyStatus(deps, siteId), outcomes);
  if (status.hosts.some(({ error }) => error !== null)) return status;
  deps.stores.settings.setText(settingOf(siteId), '[]');
  deps.vault.forget(loginKeyName(siteId));
  addAuditEntry(deps, { what: 'delete login key', subject: descriptionOf(deps, siteId).site.name });
  return { ...status, hasKey: false };
}

type Outcome = Pick<LoginKeyHost, 'result' | 'error'>;

interface HostsRequest {
  readonly targets: readonly HostTarget[];
  readonly limitMs: number;
  readonly what: string;
  /** @returns whether it changed the host. */
  readonly work: (ctx: CallContext, deps: KeyDeps, target: HostTarget) => Promise<boolean>;
}

async function onEachHost(
  ctx: CallContext,
  deps: KeyDeps,
  { targets, limitMs, what, work }: HostsRequest,
): Promise<ReadonlyMap<string, Outcome>> {
  const outcomes = await mapLimited(targets, PARALLEL_HOSTS, async (target): Promise<[string, Outcome]> => {
    const { name, nodeId, credential } = target;
    const entry = { what, subject: name, names: clustersOf(deps, nodeId) };
    try {
      const limit = { ms: limitMs, what: `Changing the login key on ${name}` };
      const isChanged = await withDeadline(ctx, limit, (limited) => work(limited, deps, target));
      if (isChanged) addAuditEntry(deps, { ...entry, result: 'done', detail: `as ${credential.user}` });
      return [name, { result: isChanged ? 'done' : 'unchanged', error: null }];
    } catch (failure) {
      const error = toWireError(failure);
      addAuditEntry(deps, {
        ...entry,
        result: ctx.signal.aborted ? 'cancelled' : 'failed',
        detail: error.message,
      });
      if (ctx.signal.aborted || !(failure instanceof MusterError)) throw failure;
      // The other step of this fix is an option of runs.
      const fix = error.code === 'host-key-changed' && { fix: failure.fix?.slice(0, 1) ?? [] };
      return [name, { result: 'failed', error: { ...error, ...fix } }];
    }
  });
  return new Map(outcomes);
}

function withOutcomes(status: LoginKeyStatus, outcomes: ReadonlyMap<string, Outcome>): LoginKeyStatus {
  const hosts = status.hosts.map((host) =>
    host.state === 'left' ? host : { ...host, ...outcomes.get(host.host) },
  );
  return { ...status, hosts };
}

/** Creates the key on first use. It is saved before any host gets it. */
function publicKeyOfSite({ vault }: KeyDeps, siteId: SiteId): string {
  const name = loginKeyName(siteId);
  const saved = vault.open(name);
  const privateKey = saved ?? createPrivateKey();
  if (saved === null) vault.seal(name, privateKey);
  return publicKeyOf(privateKey);
}

/** Logs in with only the key, on a new connection. @returns the error if the host refuses, or null. */
async function keyRefusal(
  ctx: CallContext,
  { hosts }: KeyDeps,
  target: HostTarget,
): Promise<MusterError | null> {
  try {
    await hosts.execInNewLogin(ctx, target, 'login-key', { argv: ['true'] });
    return null;
  } catch (error) {
    if (error instanceof MusterError && error.code === 'host-login') return error;
    throw error;
  }
}

/** @returns whether the line is new, and what has been created for it, now or earlier. */
async function addLine(ctx: CallContext, deps: KeyDeps, runner: WriteRunner, publicKey: string) {
  const { target } = runner;
  const before = accountOf(deps, target);
  const unknown = { state: 'unknown', created: before?.created ?? 'line' } as const;
  saveAccount(deps, target, unknown);
  const result = await runner.exec(ctx, addKeyCommand(publicKey));
  // The script has rolled back its own changes.
  if (result.exitCode !== 0 && before === undefined) saveAccount(deps, target, null);
  const created = changeIn(result, target);
  if (created === 'nothing') return { isNew: false, created: unknown.created };
  saveAccount(deps, target, { ...unknown, created });
  return { isNew: true, created };
}

async function installOn(ctx: CallContext, deps: KeyDeps, target: HostTarget): Promise<boolean> {
  const runner = await deps.hosts.writer(ctx, target);
  const publicKey = publicKeyOfSite(deps, target.credential.siteId);
  const wasInstalled = accountOf(deps, target)?.state === 'installed';
  const { isNew, created } = await addLine(ctx, deps, runner, publicKey);
  const refusal = await keyRefusal(ctx, deps, target);
  if (refusal === null) {
    saveAccount(deps, target, { state: 'installed', created });
    return isNew || !wasInstalled;
  }
  // A line from an earlier install stays: the refusal may be temporary, and the password may no longer work.
  if (!isNew) throw notAccepted(target, refusal, 'It is still in authorized_keys.');
  changeIn(await runner.exec(ctx, removeKeyCommand(publicKey, created)), target);
  saveAccount(deps, target, null);
  throw notAccepted(target, refusal, 'It was removed again, and Muster still uses the password.');
}

function notAccepted({ name, credential }: HostTarget, refusal: MusterError, outcome: string): MusterError {
  const { user } = credential;
  return new MusterError('host-login', `${name} does not accept the login key. ${outcome}`, {
    host: name,
    detail: refusal.message,
    fix: [
      'Check PubkeyAuthentication and AuthorizedKeysFile in sshd_config. Muster writes only to ~/.ssh/authorized_keys.',
      `Check that only ${user} can write to ~${user}, .ssh and authorized_keys. With SELinux, run \`restorecon -R ~${user}/.ssh\`.`,
    ],
    cause: refusal,
  });
}

async function removeFrom(ctx: CallContext, deps: KeyDeps, target: HostTarget): Promise<boolean> {
  const account = accountOf(deps, target);
  // A host that was renamed has the key, but no saved account.
  if (account === undefined && (await keyRefusal(ctx, deps, target)) !== null) return false;
  const created = account?.created ?? 'line';
  const command = removeKeyCommand(publicKeyOfSite(deps, target.credential.siteId), created);
  const result = await deps.hosts
    .execInNewLogin(ctx, target, 'credential', command)
    .catch((error: unknown) => {
      if (!(error instanceof MusterError) || error.code !== 'host-login') throw error;
      const message = `The login key was kept on ${target.name}, because it may be the only way to log in. ${error.message}`;
      throw new MusterError(error.code, message, { fix: error.fix, host: target.name, cause: error });
    });
  const isChanged = changeIn(result, target) !== 'nothing';
  saveAccount(deps, target, { state: 'unknown', created });
  if ((await keyRefusal(ctx, deps, target)) === null) {
    saveAccount(deps, target, { state: 'installed', created });
    throw new MusterError('remote-command', `${target.name} still accepts the login key.`, {
      fix: 'The key was copied to another file. Check AuthorizedKeysFile in sshd_config, and delete the line that ends with "muster".',
    });
  }
  saveAccount(deps, target, null);
  return isChanged;
}
