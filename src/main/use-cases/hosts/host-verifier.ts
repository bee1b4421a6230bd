import type { ConnectionStatus } from '../../../shared/contract/fleet.ts';
import type {
  ConnectionTest,
  FetchedKey,
  KeyConfirmation,
  KeyReplacement,
  ListedKey,
} from '../../../shared/contract/host-verification.ts';
import { MusterError, toWireError, type WireError } from '../../../shared/model/error.ts';
import { endpointOf, type HostKey } from '../../../shared/model/host-key.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { type Node, sshAddressOf } from '../../../shared/model/node.ts';
import {
  comparedLength,
  compareFingerprint,
  maskFingerprint,
} from '../../../shared/rules/hosts/fingerprint.ts';
import { type FingerprintList, parseFingerprints } from '../../../shared/rules/hosts/fingerprint-list.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { asCompleted } from '../../platform/concurrency.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { HostKeyCheck, HostKeyDecider, OfferedHostKey } from '../../ports/hosts.ts';
import { addAuditEntry, clustersOf } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { targetOfNode } from './terminal-hosts.ts';

type VerifierDeps = Pick<AppDeps, 'stores' | 'hosts' | 'clock'>;

const PARALLEL_HOSTS = 16;
/** After this many wrong fingerprints within {@link WRONG_ATTEMPTS_WINDOW_MS}, further attempts for the host are refused. */
const MAX_WRONG_ATTEMPTS = 5;
const WRONG_ATTEMPTS_WINDOW_MS = 10 * 60_000;

/** Fetches host keys, pins them once the user has compared them at the host, and tests the first login. */
export interface HostVerifier {
  keys(ctx: CallContext, nodeIds: readonly NodeId[]): AsyncIterable<FetchedKey>;
  /**
   * @throws MusterError `bad-input` for a wrong or too short fingerprint and after too many attempts; `not-found` if no key was
   * fetched; `host-key-changed` if a different key is pinned.
   */
  confirm(read: KeyConfirmation): string;
  /** @throws MusterError `bad-input`, `not-found`. */
  replace(replacement: KeyReplacement): string;
  confirmList(nodeIds: readonly NodeId[], text: string): readonly ListedKey[];
  test(ctx: CallContext, nodeIds: readonly NodeId[]): AsyncIterable<ConnectionTest>;
  /** Returns a lookup for the current connection status of each host. */
  connectionStatuses(): (node: Node) => ConnectionStatus;
}

/**
 * An unconfirmed key. It stays in this process: the app gets the fingerprint with the characters masked that the user must read at
 * the host.
 */
interface PendingKey {
  readonly target: HostTarget;
  readonly key: OfferedHostKey;
  readonly firstSeenAt: string;
}

export function createHostVerifier(deps: VerifierDeps): HostVerifier {
  const pending = new PendingKeys(deps);
  return {
    keys: (ctx, nodeIds) =>
      asCompleted(unique(nodeIds), PARALLEL_HOSTS, (nodeId) => pending.fetch(ctx, nodeId)),
    confirm: (read) => pending.confirm(read),
    replace: (replacement) => pending.replace(replacement),
    confirmList: (nodeIds, text) => {
      // The site's other hosts are passed too, so that their lines are not attributed to these hosts.
      const sites = new Set(nodeIds.flatMap((id) => deps.stores.nodes.byId(id)?.siteId ?? []));
      const hosts = [...sites]
        .flatMap((id) => deps.stores.nodes.ofSite(id))
        .map((node) => [node.hostname, sshAddressOf(node)]);
      const list = parseFingerprints(text, [...hosts, ...pending.namesOf(nodeIds)]);
      return nodeIds.map((nodeId) => ({ nodeId, outcome: pending.compare(nodeId, list) }));
    },
    test: (ctx, nodeIds) =>
      asCompleted(unique(nodeIds), PARALLEL_HOSTS, async (nodeId) => {
        const done = await testConnection(ctx, deps, nodeId);
        if (done.error === null) pending.setFailure(nodeId, null);
        else pending.setFailureFrom(nodeId, done.error);
        return done;
      }),
    connectionStatuses: () => {
      // Keys are read once, because there can be 5,000 hosts. A host behind jump hosts is pinned under its full route; its own
      // address is enough here.
      const pinned = new Set(deps.stores.hostKeys.all().map(({ endpoint }) => endpoint.split(' via ')[0]));
      return (node) => {
        const own = endpointOf({ address: sshAddressOf(node), port: node.sshPort, jump: null });
        return pending.failures.get(node.id) ?? (pinned.has(own) ? 'known' : 'unverified');
      };
    },
  };
}

/** Two concurrent checks of one host would overwrite each other's keys. */
function unique(nodeIds: readonly NodeId[]): readonly NodeId[] {
  return [...new Set(nodeIds)];
}

/** Adds host keys that are confirmed in the CLI to the audit trail. */
export function auditedDecider(
  deps: Pick<AppDeps, 'stores' | 'clock'>,
  decider: HostKeyDecider,
): HostKeyDecider {
  return {
    confirm: async (ctx, offer) => {
      const isConfirmed = await decider.confirm(ctx, offer);
      const { target, key } = offer;
      if (isConfirmed)
        addAuditEntry(deps, {
          what: `verify host key ${key.fingerprint}`,
          subject: target.name,
          names: clustersOf(deps, target.nodeId),
        });
      return isConfirmed;
    },
  };
}

class PendingKeys {
  readonly #deps: VerifierDeps;
  readonly #pending = new Map<NodeId, PendingKey>();
  /** Times of wrong fingerprints by host, in epoch milliseconds. Fetching the key again does not reset them. */
  readonly #wrongAttempts = new Map<NodeId, readonly number[]>();
  readonly failures = new Map<NodeId, ConnectionStatus>();

  constructor(deps: VerifierDeps) {
    this.#deps = deps;
  }

  async fetch(ctx: CallContext, nodeId: NodeId): Promise<FetchedKey> {
    const { hosts, clock } = this.#deps;
    this.#pending.delete(nodeId);
    try {
      const target = targetOfNode(this.#deps, nodeId);
      // Otherwise the login to the jump host could fail with an error that contains its full fingerprint.
      if (target.jump !== null) requirePinned(this.#deps, target.jump);
      const verdict = await hosts.checkKey(ctx, target);
      const askedAt = isoNow(clock);
      if (verdict.verdict !== 'known')
        this.#pending.set(nodeId, { target, key: verdict.offered, firstSeenAt: askedAt });
      this.setFailure(nodeId, verdict.verdict === 'changed' ? 'changed' : null);
      return toFetchedKey(nodeId, verdict, askedAt);
    } catch (error) {
      // A cancelled check says nothing about the host.
      if (ctx.signal.aborted) throw error;
      const failure = hideFingerprint(toExpectedError(error));
      this.setFailureFrom(nodeId, failure);
      const nothing = { algorithm: '', masked: '', pinned: [] };
      return { nodeId, state: 'unreachable', askedAt: isoNow(clock), ...nothing, error: failure };
    }
  }

  setFailure(nodeId: NodeId, failure: ConnectionStatus | null): void {
    if (failure === null) this.failures.delete(nodeId);
    else this.failures.set(nodeId, failure);
  }

  /** Errors that did not come from the host leave its status unchanged. */
  setFailureFrom(nodeId: NodeId, error: WireError): void {
    const failure = failureStatusOf(error);
    if (failure !== null) this.setFailure(nodeId, failure);
  }

  confirm(read: KeyConfirmation): string {
    const one = this.#verify(read);
    if (this.#pinned(one).length > 0) {
      throw new MusterError(
        'host-key-changed',
        `A different host key is already saved for ${one.target.name}.`,
        {
          fix: 'Fetch the host key again, and compare the two keys.',
        },
      );
    }
    return this.#pin(read.nodeId, one, `verify host key ${one.key.fingerprint}`);
  }

  replace(replacement: KeyReplacement): string {
    const one = this.#verify(replacement);
    if (replacement.hostname !== one.target.name) {
      throw new MusterError('bad-input', `"${replacement.hostname}" is not the name of this host.`, {
        fix: `Type ${one.target.name}.`,
      });
    }
    const before = this.#pinned(one).map(({ fingerprint }) => fingerprint);
    const what = `replace host key ${before.join(', ')} with ${one.key.fingerprint}: ${oneLine(replacement.reason)}`;
    return this.#pin(replacement.nodeId, one, what);
  }

  /** The name and address of each of these hosts that has an unconfirmed key. */
  namesOf(nodeIds: readonly NodeId[]): readonly (readonly string[])[] {
    return nodeIds.flatMap((nodeId) => {
      const one = this.#pending.get(nodeId);
      return one === undefined ? [] : [[one.target.name, one.target.address]];
    });
  }

  /** Pins the host's key if the list has the same fingerprint. */
  compare(nodeId: NodeId, list: FingerprintList): ListedKey['outcome'] {
    const one = this.#pending.get(nodeId);
    if (one === undefined || this.#pinned(one).length > 0) return 'not-asked';
    const { name, address } = one.target;
    const fingerprints = [name, address].flatMap((hostName) => [...(list.get(hostName) ?? [])]);
    if (fingerprints.length === 0) return 'not-listed';
    if (!fingerprints.includes(one.key.fingerprint)) return 'differs';
    this.#pin(nodeId, one, `verify host key ${one.key.fingerprint} from a list`);
    return 'confirmed';
  }

  #verify({ nodeId, masked, typed }: KeyConfirmation): PendingKey {
    const one = this.#pending.get(nodeId);
    if (one === undefined || maskFingerprint(one.key.fingerprint) !== masked) {
      throw new MusterError('not-found', 'The host key has changed since it was shown.', {
        fix: 'Fetch the host key again.',
      });
    }
    const { name } = one.target;
    const now = this.#deps.clock.now();
    const wrong = (this.#wrongAttempts.get(nodeId) ?? []).filter((at) => now - at < WRONG_ATTEMPTS_WINDOW_MS);
    if (wrong.length >= MAX_WRONG_ATTEMPTS) {
      throw new MusterError(
        'bad-input',
        `A wrong fingerprint was entered ${wrong.length} times for ${name}.`,
        {
          fix: 'Wait 10 minutes, or compare with a list of fingerprints. If you typed it correctly, another machine is answering at this address: do not log in.',
        },
      );
    }
    switch (compareFingerprint(one.key.fingerprint, typed)) {
      case 'same':
        this.#wrongAttempts.delete(nodeId);
        return one;
      case 'too-short':
        throw new MusterError('bad-input', `The fingerprint of ${name} is too short.`, {
          fix: `Type the first ${comparedLength(one.key.fingerprint)} characters after "SHA256:".`,
        });
      case 'different':
        this.#wrongAttempts.set(nodeId, [...wrong, now]);
        throw new MusterError('bad-input', `The fingerprint does not match the host key of ${name}.`, {
          fix: "Read the fingerprint on the host's console again. If it still differs, another machine is answering at this address: do not log in.",
        });
    }
  }

  #pinned({ target }: PendingKey): readonly HostKey[] {
    return this.#deps.stores.hostKeys.byEndpoint(endpointOf(target));
  }

  /** Replaces any pinned key, so the caller must check for one first. */
  #pin(nodeId: NodeId, { target, key, firstSeenAt }: PendingKey, what: string): string {
    const { stores, clock } = this.#deps;
    const at = isoNow(clock);
    stores.hostKeys.replace({ endpoint: endpointOf(target), ...key, firstSeenAt, confirmedAt: at });
    this.#pending.delete(nodeId);
    this.setFailure(nodeId, null);
    addAuditEntry(this.#deps, { what, subject: target.name, names: clustersOf(this.#deps, nodeId), at });
    return key.fingerprint;
  }
}

function toFetchedKey(
  nodeId: NodeId,
  { verdict, offered, pinned }: HostKeyCheck,
  askedAt: string,
): FetchedKey {
  return {
    nodeId,
    state: verdict,
    askedAt,
    algorithm: offered.algorithm,
    masked: maskFingerprint(offered.fingerprint),
    pinned: pinned.map(({ fingerprint, confirmedAt }) => ({ fingerprint, confirmedAt })),
    error: null,
  };
}

async function testConnection(ctx: CallContext, deps: VerifierDeps, nodeId: NodeId): Promise<ConnectionTest> {
  try {
    const target = targetOfNode(deps, nodeId);
    requirePinned(deps, target);
    const facts = await deps.hosts.facts(ctx, target);
    deps.stores.nodes.setFacts(nodeId, facts);
    const { architecture, cpus, memoryBytes, sudo, os } = facts;
    return { nodeId, error: null, facts: { architecture, cpus, memoryBytes, sudo, os: os.name } };
  } catch (error) {
    if (ctx.signal.aborted) throw error;
    return { nodeId, error: hideFingerprint(toExpectedError(error)), facts: null };
  }
}

/** Keys are confirmed before a login, never during one, so that the user can compare them first. */
function requirePinned(deps: VerifierDeps, target: HostTarget): void {
  for (let at: HostTarget | null = target; at !== null; at = at.jump) {
    if (deps.stores.hostKeys.byEndpoint(endpointOf(at)).length > 0) continue;
    throw new MusterError('host-key-unknown', `The host key of ${at.name} has not been verified yet.`, {
      fix: "Fetch its host key, verify it at the host's console, then try again.",
    });
  }
}

/** The app must never get a full unconfirmed fingerprint, not even in an error message. */
function hideFingerprint(error: WireError): WireError {
  if (error.code !== 'host-key-changed') return error;
  const { code, retryable } = error;
  const message = 'The host key differs from the saved key, so Muster did not log in.';
  return {
    code,
    retryable,
    message,
    fix: ['Fetch the host key again, and compare the two keys at the host.'],
  };
}

/** The connection status that an error implies; null if the error says nothing about the host. */
function failureStatusOf({ code }: WireError): ConnectionStatus | null {
  switch (code) {
    // These did not come from the host: it was deleted, it has no login, or its key is not confirmed yet.
    case 'not-found':
    case 'bad-input':
    case 'host-key-unknown':
      return null;
    case 'host-key-changed':
      return 'changed';
    case 'host-unreachable':
    case 'jump-host':
      return 'unreachable';
    default:
      return 'refused';
  }
}

/** Rethrows bugs, so that they are not reported as a problem of the host. */
function toExpectedError(error: unknown) {
  if (error instanceof MusterError) return toWireError(error);
  throw error;
}
