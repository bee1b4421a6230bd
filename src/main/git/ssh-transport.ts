import { MusterError } from '../../shared/model/error.ts';
import { type GitRepository, gitError } from '../../shared/model/gitops.ts';
import { maskLogLine } from '../../shared/rules/text/mask-log.ts';
import { oneLine } from '../../shared/rules/text/plain-text.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { GitService, GitSession, GitSessions } from '../ports/hosts.ts';
import { gitProblems } from './git-problems.ts';
import { createBudget, readPack, writePack } from './objects.ts';
import type { Transport } from './transport.ts';

// The protocol is version 0 of gitprotocol-pack(5), which every Git server speaks.

/** Older commits are not fetched. */
const DEPTH = 1000;
const FLUSH = Buffer.from('0000');
const MAX_REASON_LENGTH = 300;
/** An empty packet takes memory too. */
const PACKET_OVERHEAD_BYTES = 1024;

interface Advertisement {
  readonly tip: string | null;
  readonly capabilities: ReadonlySet<string>;
}

export function sshTransport(hosts: GitSessions, target: HostTarget, repository: GitRepository): Transport {
  const ref = `refs/heads/${repository.branch}`;

  async function talk<T>(
    ctx: CallContext,
    service: GitService,
    work: (peer: Peer, advertisement: Advertisement) => Promise<T>,
  ): Promise<T> {
    let peer: Peer | undefined;
    try {
      peer = new Peer(await hosts.openGit(ctx, target, { service, path: repository.path }));
      const advertisement = parseAdvertisement(await peer.readSection(), ref);
      if (advertisement.capabilities.has('object-format=sha256'))
        throw gitError(gitProblems.unsupported(repository));
      return await work(peer, advertisement);
    } catch (error) {
      throw explain(error, service, repository);
    } finally {
      peer?.close();
    }
  }

  return {
    fetch: (ctx, known) =>
      talk(ctx, 'git-upload-pack', async (peer, { tip, capabilities }) => {
        if (tip === null) return null;
        if (tip === known?.tip) return known;
        const isShallow = capabilities.has('shallow');
        const wanted = ['side-band-64k', 'ofs-delta', 'no-progress'].filter((name) => capabilities.has(name));
        const depth = isShallow ? [packet(`deepen ${DEPTH}\n`)] : [];
        peer.send([packet(`want ${tip} ${wanted.join(' ')}\n`), ...depth, FLUSH, packet('done\n')]);
        if (isShallow) await peer.readSection();
        return { tip, objects: readPack(band(await peer.readSection(), 1)) };
      }),
    checkWritable: (ctx) => talk(ctx, 'git-receive-pack', async () => undefined),
    push: (ctx, { from, to, objects }) =>
      talk(ctx, 'git-receive-pack', async (peer, { tip }) => {
        if (tip !== from) return 'outdated';
        peer.send([packet(`${from} ${to} ${ref}\0 report-status side-band-64k`), FLUSH, writePack(objects)]);
        const packets = await peer.readSection();
        const report = band(packets, 1).toString();
        if (report.includes(`ok ${ref}\n`)) return 'pushed';
        const [, status = report] = /ng \S+ (.*)/.exec(report) ?? [];
        throw gitError(
          gitProblems.rejected(repository, reasonOf(`${band(packets, 2).toString()} (${status})`)),
        );
      }),
  };
}

/** The server ended the conversation early. The message is what it said. */
class Refusal extends Error {}

function explain(error: unknown, service: GitService, repository: GitRepository): unknown {
  if (error instanceof Refusal) {
    const words = service === 'git-upload-pack' ? gitProblems.unreadable : gitProblems.unwritable;
    return gitError(words(repository, reasonOf(error.message)));
  }
  // With its own code, the error would offer to continue without the host, as if it were a node.
  if (error instanceof MusterError && ['host-unreachable', 'jump-host'].includes(error.code)) {
    const { message, fix } = gitProblems.unreachable(repository, error.message);
    return new MusterError('git', message, { fix, retryable: error.retryable, cause: error });
  }
  return error;
}

function reasonOf(text: string): string {
  return maskLogLine(oneLine(text)).slice(0, MAX_REASON_LENGTH).replace(/\.$/, '');
}

function parseAdvertisement(packets: readonly Buffer[], ref: string): Advertisement {
  const lines = packets.map((each) => each.toString().trimEnd().split('\0'));
  const tip = lines.find(([line]) => line?.slice(41) === ref)?.[0]?.slice(0, 40) ?? null;
  if (tip !== null && !/^[0-9a-f]{40}$/.test(tip)) throw new Error('the id of the branch is invalid');
  return { tip, capabilities: new Set(lines[0]?.[1]?.split(' ')) };
}

function packet(text: string): Buffer {
  return Buffer.from(`${(Buffer.byteLength(text) + 4).toString(16).padStart(4, '0')}${text}`);
}

/** Band 1 has data, and band 2 has messages for the user. */
function band(packets: readonly Buffer[], number: 1 | 2): Buffer {
  return Buffer.concat(packets.filter((each) => each[0] === number).map((each) => each.subarray(1)));
}

class Peer {
  readonly #session: GitSession;
  readonly #spend = createBudget();
  #buffer: Buffer = Buffer.alloc(0);
  #hasSent = false;

  constructor(session: GitSession) {
    this.#session = session;
  }

  send(parts: readonly Buffer[]): void {
    this.#hasSent = true;
    this.#session.send(Buffer.concat(parts));
  }

  /** A flush tells the server that nothing is wanted, so that it does not log an error. */
  close(): void {
    if (!this.#hasSent) this.send([FLUSH]);
    this.#session.close();
  }

  /** The packets up to the next flush. */
  async readSection(): Promise<readonly Buffer[]> {
    const packets: Buffer[] = [];
    for (;;) {
      const header = (await this.#read(4)).toString('latin1');
      if (header === '0000') return packets;
      if (!/^(?!000[1-3])[0-9a-f]{4}$/.test(header)) throw new Refusal(`${header}${this.#buffer.toString()}`);
      const payload = await this.#read(Number.parseInt(header, 16) - 4);
      if (payload[0] === 3) throw new Refusal(payload.toString('utf8', 1));
      if (payload.toString('latin1', 0, 4) === 'ERR ') throw new Refusal(payload.toString('utf8', 4));
      this.#spend(PACKET_OVERHEAD_BYTES);
      packets.push(payload);
    }
  }

  async #read(length: number): Promise<Buffer> {
    while (this.#buffer.length < length) {
      const chunk = await this.#session.read();
      if (chunk === null) throw new Refusal(this.#session.stderr() || 'the server closed the connection');
      this.#spend(chunk.length);
      this.#buffer = Buffer.concat([this.#buffer, chunk]);
    }
    const bytes = this.#buffer.subarray(0, length);
    this.#buffer = this.#buffer.subarray(length);
    return bytes;
  }
}
