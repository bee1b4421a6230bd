import type {
  ConnectionTest,
  KeyLook,
  KeyRead,
  KeyReplacement,
  ListedKey,
} from '../../shared/contract/contact.ts';
import type { Meeting } from '../../shared/contract/fleet.ts';
import { MusterError, toWireError, type WireError } from '../../shared/model/error.ts';
import { endpointOf, type HostKey } from '../../shared/model/host-key.ts';
import type { NodeId } from '../../shared/model/ids.ts';
import { type Node, sshAddressOf } from '../../shared/model/node.ts';
import { comparedLength, compareReading, coveredPrint } from '../../shared/rules/fingerprint.ts';
import { type FingerprintList, readFingerprints } from '../../shared/rules/fingerprint-list.ts';
import { oneLine } from '../../shared/rules/plain-text.ts';
import { asCompleted } from '../platform/as-completed.ts';
import type { CallContext } from '../platform/call-context.ts';
import { isoNow } from '../platform/clock.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { HostKeyDecider, KeyVerdict, ShownHostKey } from '../ports/hosts.ts';
import { clustersOf, recordAct } from './audit.ts';
import type { AppDeps } from './deps.ts';
import { targetOfNode } from './terminal-hosts.ts';

type ContactDeps = Pick<AppDeps, 'stores' | 'hosts' | 'clock'>;

/** Hosts asked at once. */
const PARALLEL_HOSTS = 16;
/** Wrong readings of a host's key within {@link WRONG_READINGS_MS} before no further one is taken. */
const MAX_WRONG_READINGS = 5;
const WRONG_READINGS_MS = 10 * 60_000;

/** Meeting hosts: looking at keys, confirming them by what a person read at the host, and logging in for the first time. */
export interface FirstContact {
  keys(ctx: CallContext, nodeIds: readonly NodeId[]): AsyncIterable<KeyLook>;
  /**
   * @throws MusterError `bad-input` for different or too few characters and after too many attempts, `not-found` where no key was shown,
   * `host-key-changed` where another is pinned.
   */
  confirm(read: KeyRead): string;
  /** @throws MusterError `bad-input`, `not-found`. */
  replace(wanted: KeyReplacement): string;
  confirmList(nodeIds: readonly NodeId[], text: string): readonly ListedKey[];
  test(ctx: CallContext, nodeIds: readonly NodeId[]): AsyncIterable<ConnectionTest>;
  /** Tells of each host how it and Muster stand to each other at this moment. */
  meetings(): (node: Node) => Meeting;
}

/** A key as it was shown, until it is confirmed or shown anew. It stays in this process: a window gets it with the characters covered that are read at the host. */
interface Shown {
  readonly target: HostTarget;
  readonly key: ShownHostKey;
  readonly firstSeenAt: string;
}

export function createFirstContact(deps: ContactDeps): FirstContact {
  const met = new ShownKeys(deps);
  return {
    keys: (ctx, nodeIds) => asCompleted(once(nodeIds), PARALLEL_HOSTS, (nodeId) => met.look(ctx, nodeId)),
    confirm: (read) => met.confirm(read),
    replace: (wanted) => met.replace(wanted),
    confirmList: (nodeIds, text) => {
      // The other hosts of the site are named too, so that their lines are not taken for these hosts.
      const sites = new Set(nodeIds.flatMap((id) => deps.stores.nodes.byId(id)?.siteId ?? []));
      const hosts = [...sites]
        .flatMap((id) => deps.stores.nodes.ofSite(id))
        .map((node) => [node.hostname, sshAddressOf(node)]);
      const list = readFingerprints(text, [...hosts, ...met.calledOf(nodeIds)]);
      return nodeIds.map((nodeId) => ({ nodeId, outcome: met.compare(nodeId, list) }));
    },
    test: (ctx, nodeIds) =>
      asCompleted(once(nodeIds), PARALLEL_HOSTS, async (nodeId) => {
        const done = await testOne(ctx, deps, nodeId);
        if (done.error === null) met.note(nodeId, null);
        else met.noteFailure(nodeId, done.error);
        return done;
      }),
    meetings: () => {
      // Keys are read once: there may be 5,000 hosts. A host behind others is pinned under its whole way; its own end of it is enough here.
      const pinned = new Set(deps.stores.hostKeys.all().map(({ endpoint }) => endpoint.split(' via ')[0]));
      return (node) => {
        const own = endpointOf({ address: sshAddressOf(node), port: node.sshPort, jump: null });
        return met.troubles.get(node.id) ?? (pinned.has(own) ? 'known' : 'unmet');
      };
    },
  };
}

/** Two looks at one host at once would tell of each other's keys. */
function once(nodeIds: readonly NodeId[]): readonly NodeId[] {
  return [...new Set(nodeIds)];
}

/** Writes confirmed host keys of the first contact at a terminal into the audit trail. */
export function auditedDecider(
  deps: Pick<AppDeps, 'stores' | 'clock'>,
  decider: HostKeyDecider,
): HostKeyDecider {
  return {
    confirm: async (ctx, offer) => {
      const isConfirmed = await decider.confirm(ctx, offer);
      const { target, key } = offer;
      if (isConfirmed)
        recordAct(deps, {
          what: `confirm host key ${key.fingerprint}`,
          subject: target.name,
          names: clustersOf(deps, target.nodeId),
        });
      return isConfirmed;
    },
  };
}

/** The keys that were shown and that nobody has confirmed yet. */
class ShownKeys {
  readonly #deps: ContactDeps;
  readonly #shown = new Map<NodeId, Shown>();
  /** When a key of the host was read wrongly, milliseconds. Asking the host again does not clear it. */
  readonly #wrongReadings = new Map<NodeId, readonly number[]>();
  readonly troubles = new Map<NodeId, Meeting>();

  constructor(deps: ContactDeps) {
    this.#deps = deps;
  }

  async look(ctx: CallContext, nodeId: NodeId): Promise<KeyLook> {
    const { hosts, clock } = this.#deps;
    this.#shown.delete(nodeId);
    try {
      const target = targetOfNode(this.#deps, nodeId);
      // A login to a jump host would end with its whole fingerprint in the words of an error.
      if (target.jump !== null) requirePinned(this.#deps, target.jump);
      const verdict = await hosts.key(ctx, target);
      const askedAt = isoNow(clock);
      if (verdict.verdict !== 'known')
        this.#shown.set(nodeId, { target, key: verdict.shown, firstSeenAt: askedAt });
      this.note(nodeId, verdict.verdict === 'changed' ? 'changed' : null);
      return lookOf(nodeId, verdict, askedAt);
    } catch (error) {
      // Who closes the window says nothing about the hosts that were being asked.
      if (ctx.signal.aborted) throw error;
      const why = covered(told(error));
      this.noteFailure(nodeId, why);
      const nothing = { algorithm: '', covered: '', pinned: [] };
      return { nodeId, state: 'unreachable', askedAt: isoNow(clock), ...nothing, error: why };
    }
  }

  /** Remembers what went wrong with a host, or that nothing did. */
  note(nodeId: NodeId, trouble: Meeting | null): void {
    if (trouble === null) this.troubles.delete(nodeId);
    else this.troubles.set(nodeId, trouble);
  }

  /** Remembers what an error says of the host itself; one about something else leaves what is known of it. */
  noteFailure(nodeId: NodeId, error: WireError): void {
    const trouble = troubleOf(error);
    if (trouble !== null) this.note(nodeId, trouble);
  }

  confirm(read: KeyRead): string {
    const one = this.#read(read);
    if (this.#pinned(one).length > 0) {
      throw new MusterError('host-key-changed', `Another key is pinned for ${one.target.name}.`, {
        fix: 'Ask the host for its key again, and compare both.',
      });
    }
    return this.#pin(read.nodeId, one, `confirm host key ${one.key.fingerprint}`);
  }

  replace(wanted: KeyReplacement): string {
    const one = this.#read(wanted);
    if (wanted.hostname !== one.target.name) {
      throw new MusterError('bad-input', `"${wanted.hostname}" is not the name of this host.`, {
        fix: `Type ${one.target.name}.`,
      });
    }
    const before = this.#pinned(one).map(({ fingerprint }) => fingerprint);
    const what = `replace host key ${before.join(', ')} by ${one.key.fingerprint}: ${oneLine(wanted.reason)}`;
    return this.#pin(wanted.nodeId, one, what);
  }

  /** What the hosts are called of which a key was shown. */
  calledOf(nodeIds: readonly NodeId[]): readonly (readonly string[])[] {
    return nodeIds.flatMap((nodeId) => {
      const one = this.#shown.get(nodeId);
      return one === undefined ? [] : [[one.target.name, one.target.address]];
    });
  }

  /** Pins a key that a list has too. */
  compare(nodeId: NodeId, list: FingerprintList): ListedKey['outcome'] {
    const one = this.#shown.get(nodeId);
    if (one === undefined || this.#pinned(one).length > 0) return 'not-asked';
    const { name, address } = one.target;
    const prints = [name, address].flatMap((called) => [...(list.get(called) ?? [])]);
    if (prints.length === 0) return 'not-listed';
    if (!prints.includes(one.key.fingerprint)) return 'differs';
    this.#pin(nodeId, one, `confirm host key ${one.key.fingerprint} by a list`);
    return 'confirmed';
  }

  #read({ nodeId, covered, typed }: KeyRead): Shown {
    const one = this.#shown.get(nodeId);
    if (one === undefined || coveredPrint(one.key.fingerprint) !== covered) {
      throw new MusterError('not-found', 'The host key has changed since it was shown.', {
        fix: 'Ask the host for its key again.',
      });
    }
    const { name } = one.target;
    const now = this.#deps.clock.now();
    const wrong = (this.#wrongReadings.get(nodeId) ?? []).filter((at) => now - at < WRONG_READINGS_MS);
    if (wrong.length >= MAX_WRONG_READINGS) {
      throw new MusterError(
        'bad-input',
        `A wrong fingerprint was entered ${wrong.length} times for ${name}.`,
        {
          fix: 'Wait 10 minutes, or compare with a list. If the characters were right, something else answers at its address: do not log in.',
        },
      );
    }
    switch (compareReading(one.key.fingerprint, typed)) {
      case 'same':
        this.#wrongReadings.delete(nodeId);
        return one;
      case 'too-short':
        throw new MusterError('bad-input', `The fingerprint of ${name} is too short.`, {
          fix: `Type the first ${comparedLength(one.key.fingerprint)} characters after "SHA256:".`,
        });
      case 'different':
        this.#wrongReadings.set(nodeId, [...wrong, now]);
        throw new MusterError('bad-input', `${name} shows a key with a different fingerprint.`, {
          fix: 'Read it at the host itself again. If it stays different, something else answers at its address: do not log in.',
        });
    }
  }

  #pinned({ target }: Shown): readonly HostKey[] {
    return this.#deps.stores.hostKeys.byEndpoint(endpointOf(target));
  }

  /** The key takes the place of whatever was pinned: who calls this has looked. */
  #pin(nodeId: NodeId, { target, key, firstSeenAt }: Shown, what: string): string {
    const { stores, clock } = this.#deps;
    const at = isoNow(clock);
    stores.hostKeys.replace({ endpoint: endpointOf(target), ...key, firstSeenAt, confirmedAt: at });
    this.#shown.delete(nodeId);
    this.note(nodeId, null);
    recordAct(this.#deps, { what, subject: target.name, names: clustersOf(this.#deps, nodeId), at });
    return key.fingerprint;
  }
}

function lookOf(nodeId: NodeId, { verdict, shown, pinned }: KeyVerdict, askedAt: string): KeyLook {
  return {
    nodeId,
    state: verdict,
    askedAt,
    algorithm: shown.algorithm,
    covered: coveredPrint(shown.fingerprint),
    pinned: pinned.map(({ fingerprint, confirmedAt }) => ({ fingerprint, confirmedAt })),
    error: null,
  };
}

async function testOne(ctx: CallContext, deps: ContactDeps, nodeId: NodeId): Promise<ConnectionTest> {
  try {
    const target = targetOfNode(deps, nodeId);
    requirePinned(deps, target);
    const facts = await deps.hosts.facts(ctx, target);
    deps.stores.nodes.setFacts(nodeId, facts);
    const { architecture, cpus, memoryBytes, sudo, os } = facts;
    return { nodeId, error: null, facts: { architecture, cpus, memoryBytes, sudo, os: os.name } };
  } catch (error) {
    if (ctx.signal.aborted) throw error;
    return { nodeId, error: covered(told(error)), facts: null };
  }
}

/** Nobody is asked about a key in the middle of a login: it is confirmed before, where both can be compared. */
function requirePinned(deps: ContactDeps, target: HostTarget): void {
  for (let at: HostTarget | null = target; at !== null; at = at.jump) {
    if (deps.stores.hostKeys.byEndpoint(endpointOf(at)).length > 0) continue;
    throw new MusterError('host-key-unknown', `Nobody has confirmed the host key of ${at.name} yet.`, {
      fix: 'Ask it for its key, compare that at the host itself, and ask again here.',
    });
  }
}

/** A window gets no whole fingerprint that nobody has confirmed: not in the words of an error either. */
function covered(error: WireError): WireError {
  if (error.code !== 'host-key-changed') return error;
  const { code, retryable } = error;
  const message = 'It shows another key than the pinned one, so nobody logged in.';
  return {
    code,
    retryable,
    message,
    fix: ['Ask it for its key again, and compare both at the host itself.'],
  };
}

/** What an error says of a host; null where it was never asked, or where only a key waits to be compared. */
function troubleOf({ code }: WireError): Meeting | null {
  switch (code) {
    // Of these none came from the host: it is not recorded any more, nothing says how to log in, or a key is not confirmed yet.
    case 'not-found':
    case 'bad-input':
    case 'host-key-unknown':
      return null;
    case 'host-key-changed':
      return 'changed';
    case 'host-unreachable':
    case 'jump-host':
      return 'silent';
    default:
      return 'refused';
  }
}

/** A defect is no answer of a host. */
function told(error: unknown) {
  if (error instanceof MusterError) return toWireError(error);
  throw error;
}
