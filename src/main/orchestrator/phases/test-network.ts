import { MusterError } from '../../../shared/model/error.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { normalizeAddress } from '../../../shared/rules/hosts/addresses.ts';
import { namesOf } from '../../../shared/rules/hosts/hosts-file.ts';
import {
  apiOutcomes,
  type HostResult,
  hostsToTest,
  type NetworkResult,
  type Probe,
  peersOf,
  portName,
  portsToListenOn,
  probeOutcomes,
  probesBetween,
} from '../../../shared/rules/network/plan-probes.ts';
import { type InspectedNode, isJoining, type PreflightInput } from '../../../shared/rules/preflight/rule.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { networkCommand } from '../../ports/commands.ts';
import type { ListenRequest, ProbeRequest } from '../../ports/network-command.ts';
import type { ReadTools } from '../engine/phase.ts';
import { targetOf } from './steps.ts';

/** For starting to listen, and again for probing. The script's own waits take up to ten seconds. */
const STAGE_MS = 20_000;
/** Far more than a host prints for a thousand probes. */
const MAX_OUTPUT_LENGTH = 256 * 1024;

type Tools = Pick<ReadTools, 'desired' | 'hosts'>;

/**
 * Sends packets between the hosts, with one command on each. All listen first, then all probe, and none stops listening before the
 * others are done. A host that fails, or prints anything unexpected, is listed as untested.
 * @throws only if `ctx` is aborted.
 */
export async function testNetwork(
  ctx: CallContext,
  input: PreflightInput,
  tools: Tools,
): Promise<NetworkResult> {
  const { cluster } = input;
  const hosts = hostsToTest(input);
  if (hosts.length > 0) ctx.progress({ text: 'Testing the network between the hosts' });
  const hostnames = input.nodes.map(({ node }) => node.hostname);
  const untested = new Map<InspectedNode, string>();
  const sessions = new Map(hosts.map((host) => [host, new Session(ctx, host, tools)]));
  const onEach = async <T>(work: (ctx: CallContext, session: Session, host: InspectedNode) => Promise<T>) => {
    const remaining = [...sessions].filter(([host]) => !untested.has(host));
    const results = remaining.map(async ([host, session]) => {
      try {
        const limit = { ms: STAGE_MS, what: 'the test' };
        return [[host, await withDeadline(ctx, limit, (limited) => work(limited, session, host))] as const];
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (!(error instanceof MusterError)) throw error;
        untested.set(host, error.message.replace(/\.$/, ''));
        return [];
      }
    });
    return new Map((await Promise.all(results)).flat());
  };
  try {
    const bound = await onEach(async (limited, session, host) => {
      const ports = portsToListenOn(host, cluster).map(({ protocol, first }) => [protocol, first] as const);
      const [[, ...names] = []] = await session.ask(
        limited,
        { address: host.node.internalIp, ports },
        'ready',
      );
      return new Set(names);
    });
    const tested = await onEach(async (limited, session, host) => {
      const peers = peersOf(host, hosts);
      const probes = peers.flatMap((to) => probesBetween(host, to, bound.get(to) ?? new Set(), cluster));
      const named = [host, ...peers].map(({ node }) => node);
      const request: ProbeRequest = {
        probes: probes.map(({ to, port, mtu }) => [port.protocol, to.node.internalIp, port.first, mtu ?? 0]),
        names: named.flatMap(({ hostname }) => namesOf(hostname, hostnames)),
        addresses: named.map(({ internalIp }) => internalIp),
        api:
          cluster.apiAddress !== null && isJoining(host)
            ? [[cluster.apiAddress, traitsOf(cluster.distribution).supervisorPort]]
            : [],
      };
      const unbound = portsToListenOn(host, cluster).filter((port) => !bound.get(host)?.has(portName(port)));
      return { host, unbound, ...parseResults(await session.ask(limited, request, 'done'), request, probes) };
    });
    return {
      tested: [...tested.values()],
      untested: [...untested].map(([host, reason]) => ({ host, reason })),
    };
  } finally {
    await Promise.all([...sessions].map(([host, session]) => session.close(untested.has(host))));
  }
}

function unexpectedOutput(): MusterError {
  return new MusterError('remote-command', 'the test printed unexpected output.');
}

/** Each probe must have exactly one known outcome. */
function parseResults(
  lines: Lines,
  request: ProbeRequest,
  probes: readonly Probe[],
): Omit<HostResult, 'host' | 'unbound'> {
  const linesOf = (kind: string) => lines.filter(([first]) => first === kind);
  const outcomes = new Map(linesOf('probe').map(([, index, outcome]) => [Number(index), outcome]));
  const addressesOf = (words: readonly string[]) => words.flatMap((word) => normalizeAddress(word) ?? []);
  const oneOf = <T extends string>(known: readonly T[], word: string | undefined): T => {
    const found = known.find((each) => each === word);
    if (found === undefined) throw unexpectedOutput();
    return found;
  };
  for (const [kind] of lines) oneOf(['probe', 'name', 'reverse', 'no-hosts-file', 'api', 'done'], kind);
  if (linesOf('probe').length !== probes.length) throw unexpectedOutput();
  const [[, apiOutcome, ...apiAddresses] = []] = linesOf('api');
  return {
    probes: probes.map((probe, index) => ({ ...probe, outcome: oneOf(probeOutcomes, outcomes.get(index)) })),
    names: new Map(
      linesOf('name').map(([, index, ...found]) => [request.names[Number(index)] ?? '', addressesOf(found)]),
    ),
    reverseNames: new Map(
      linesOf('reverse').map(([, index, ...found]) => [
        request.addresses[Number(index)] ?? '',
        found.map((name) => name.toLowerCase()).filter((name) => /^[\w.-]{1,253}$/.test(name)),
      ]),
    ),
    readsHostsFile: linesOf('no-hosts-file').length === 0,
    api:
      request.api.length === 0
        ? null
        : { outcome: oneOf(apiOutcomes, apiOutcome), addresses: addressesOf(apiAddresses) },
  };
}

/** Lines, split into words. */
type Lines = readonly (readonly string[])[];

/** How long a script may take to exit after its input has ended. Then it is killed. */
const EXIT_MS = 3000;

/** The running script on one host. */
class Session {
  readonly #stop = new AbortController();
  readonly #ended: Promise<unknown>;
  /** Null ends the input. */
  readonly #queue: (string | null)[] = [];
  #onRequest: () => void = () => undefined;
  #output = '';
  #onOutput: () => void = () => undefined;

  constructor(ctx: CallContext, { node, facts }: InspectedNode, { desired, hosts }: Tools) {
    const own = { ...ctx, signal: AbortSignal.any([ctx.signal, this.#stop.signal]) };
    const command = networkCommand(facts.python?.path ?? 'python3', this.#requests(), (chunk) => {
      this.#output += chunk.toString('latin1');
      if (this.#output.length > MAX_OUTPUT_LENGTH) throw unexpectedOutput();
      this.#onOutput();
    });
    this.#ended = hosts
      .reader(own, targetOf(desired, node))
      .then((runner) => runner.read(own, command))
      .then(unexpectedOutput, (error: unknown) => error);
  }

  async *#requests(): AsyncGenerator<string> {
    for (;;) {
      if (this.#queue.length === 0) await new Promise<void>((resolve) => (this.#onRequest = resolve));
      const line = this.#queue.shift() ?? null;
      if (line === null) return;
      yield line;
    }
  }

  #send(line: string | null): void {
    this.#queue.push(line);
    this.#onRequest();
  }

  /** @returns the answer, whose last line starts with the word `last`. */
  ask({ signal }: CallContext, request: ListenRequest | ProbeRequest, last: string): Promise<Lines> {
    return new Promise((resolve, reject) => {
      this.#output = '';
      this.#onOutput = () => {
        const lines = this.#output
          .split('\n')
          .slice(0, -1)
          .map((line) => line.split(' '));
        if (lines.at(-1)?.[0] === last) resolve(lines);
      };
      signal.addEventListener('abort', () => reject(signal.reason));
      void this.#ended.then(reject);
      this.#send(`${JSON.stringify(request)}\n`);
    });
  }

  /** Returns when the ports are free again. */
  async close(hasFailed: boolean): Promise<void> {
    this.#send(null);
    const timer = setTimeout(() => this.#stop.abort(unexpectedOutput()), hasFailed ? 0 : EXIT_MS);
    await this.#ended;
    clearTimeout(timer);
  }
}
