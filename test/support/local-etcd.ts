import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, symlink } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { HostReader } from '../../src/main/ports/hosts.ts';
import { ensureKubernetes } from '../lab/kubernetes/build.ts';
import { run } from '../lab/run-command.ts';

/** Below the ephemeral range. The test uses the plain JSON gateway, to share no code with Muster's client. */
const ports = { client: 23790, gateway: 23791, peer: 23800 };

/** etcd counts a peer for a membership change only after 5 s of connectivity (etcdserver.HealthInterval). */
const CONNECTED_MS = 5_500;

/** Only guards against hangs. */
export const PATIENT_MS = 90_000;

/** Creates a directory with the lab's etcd and one certificate, which is CA, server and client. The caller deletes it. */
export async function prepareEtcd(): Promise<string> {
  const programs = await ensureKubernetes(rootContext());
  const home = await mkdtemp(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'muster-etcd-'));
  await symlink(join(programs, 'kubernetes'), join(home, 'etcd'));
  await run('openssl', [
    ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '1'],
    ...['-subj', '/CN=etcd', '-addext', 'subjectAltName=IP:127.0.0.1'],
    ...['-keyout', join(home, 'tls.key'), '-out', join(home, 'tls.crt')],
  ]);
  return home;
}

/** Hosts that have the client certificates, and whose tunnels lead to the member at the target's address. */
export function etcdHosts(home: string): Pick<HostReader, 'reader' | 'tunnel'> {
  return {
    reader: async (_ctx, target) => ({
      target,
      read: async () => {
        const files = ['tls.crt', 'tls.crt', 'tls.key'].map((name) => readFile(join(home, name), 'utf8'));
        return { exitCode: 0, stdout: (await Promise.all(files)).join('\0'), stderr: '' };
      },
    }),
    tunnel: async ({ signal }, { address }) => {
      const socket = connect({ host: address, port: ports.client, signal });
      socket.on('error', () => socket.destroy());
      await once(socket, 'connect');
      return socket;
    },
  };
}

const statusSchema = z.object({
  header: z.object({ member_id: z.string() }),
  raftTerm: z.string(),
  leader: z.string().optional(),
});
const membersSchema = z.object({
  members: z.array(z.object({ ID: z.string(), peerURLs: z.array(z.string()) })),
});

/** Real etcd processes, each on a loopback address of its own. Members are named like their nodes. */
export class LocalEtcd {
  readonly #home: string;
  readonly #voters: readonly string[];
  readonly #subnet = `127.${randomInt(1, 255)}.${randomInt(256)}`;
  readonly #names: string[] = [];
  readonly #ids = new Map<string, string>();
  readonly #running = new Map<string, ChildProcess>();
  #connectedAt = 0;
  #log = '';

  constructor(home: string, voters: readonly string[]) {
    this.#home = home;
    this.#voters = voters;
  }

  addressOf(name: string): string {
    if (!this.#names.includes(name)) this.#names.push(name);
    return `${this.#subnet}.${this.#names.indexOf(name) + 1}`;
  }

  /** Starts a new cluster in place of the previous one. */
  async create(): Promise<void> {
    await this.destroy();
    for (const name of this.#voters) this.#start(name, this.#voters, 'new');
    await Promise.all(this.#voters.map((name) => this.#waitUntilServing(name)));
    await this.waitForLeader();
    this.#connectedAt = Date.now() + CONNECTED_MS;
  }

  async startLearner(name: string): Promise<void> {
    if (!(await this.addLearner(name, PATIENT_MS))) throw new Error(`etcd did not accept ${name}.`);
    // The learner compares its member list with that of any voter.
    await this.waitForLeader();
    this.#start(name, [...this.#voters, name], 'existing');
    await this.#waitUntilServing(name);
  }

  async stop(name: string): Promise<void> {
    const child = this.#running.get(name);
    this.#running.delete(name);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  async destroy(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.stop(name)));
    await rm(join(this.#home, this.#subnet), { recursive: true, force: true });
  }

  /** Waits until every running voter serves linearizable reads. */
  async waitForLeader(): Promise<void> {
    for (const name of this.#runningVoters())
      await this.#waitFor(name, () => this.#post(name, 'kv/range', { key: btoa('probe') }));
  }

  /** The Raft terms of the running voters. They change with every election. */
  async terms(): Promise<string> {
    return (await this.#statuses()).map(({ raftTerm }) => raftTerm).join();
  }

  /** Whether a write succeeds. One that was forwarded to a killed leader is lost, so a failure counts only if no leader is left. */
  async acceptsWrite(withinMs: number): Promise<boolean> {
    const body = { key: btoa('probe'), value: btoa('1') };
    const deadline = Date.now() + PATIENT_MS;
    while (!(await this.#accepts({ path: 'kv/put', body, withinMs }))) {
      const statuses = await this.#statuses();
      if (statuses.every(({ leader }) => leader === undefined) || Date.now() > deadline) return false;
    }
    return true;
  }

  /** Whether etcd adds the learner in time. It is not started. */
  async addLearner(name: string, withinMs: number): Promise<boolean> {
    await this.#waitUntilConnected();
    const body = { peerURLs: [this.#peerUrlOf(name)], isLearner: true };
    return this.#accepts({ path: 'cluster/member/add', body, withinMs, alreadyDone: 'already exists' });
  }

  /** Whether etcd removes the member in time. If it does, the member is stopped. */
  async remove(name: string, withinMs: number): Promise<boolean> {
    const body = { ID: this.#ids.get(name) ?? (await this.#listedIdOf(name)) };
    if (this.#running.size > 0) await this.#waitUntilConnected();
    const request = { path: 'cluster/member/remove', body, withinMs, alreadyDone: 'member not found' };
    const isRemoved = await this.#accepts(request, name);
    if (isRemoved) await this.stop(name);
    return isRemoved;
  }

  /** `alreadyDone` is etcd's error for a retry after a lost response. The request goes to `leaving` only if no other voter runs. */
  async #accepts(
    request: { path: string; body: object; withinMs: number; alreadyDone?: string },
    leaving?: string,
  ): Promise<boolean> {
    const { path, body, withinMs, alreadyDone } = request;
    const voters = this.#runningVoters();
    const via = voters.find((name) => name !== leaving) ?? voters[0];
    if (via === undefined) return false;
    const deadline = Date.now() + withinMs;
    while (Date.now() < deadline) {
      try {
        await this.#post(via, path, body);
        return true;
      } catch (error) {
        if (alreadyDone !== undefined && String(error).includes(alreadyDone)) return true;
        await sleep(250);
      }
    }
    return false;
  }

  #start(name: string, members: readonly string[], state: 'new' | 'existing'): void {
    const address = this.addressOf(name);
    const clientUrl = `https://${address}:${ports.client}`;
    const etcdNameOf = (member: string) => `${member}-0123abcd`;
    const flags = {
      name: etcdNameOf(name),
      'data-dir': join(this.#home, this.#subnet, name),
      'initial-cluster': members.map((each) => `${etcdNameOf(each)}=${this.#peerUrlOf(each)}`).join(),
      'initial-cluster-state': state,
      'listen-peer-urls': this.#peerUrlOf(name),
      'initial-advertise-peer-urls': this.#peerUrlOf(name),
      'listen-client-urls': `${clientUrl},http://${address}:${ports.gateway}`,
      'advertise-client-urls': clientUrl,
      'cert-file': join(this.#home, 'tls.crt'),
      'key-file': join(this.#home, 'tls.key'),
      'trusted-ca-file': join(this.#home, 'tls.crt'),
      'client-cert-auth': true,
      'heartbeat-interval': 100,
      'election-timeout': 600,
      'log-level': 'error',
    };
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    // setpriv ends etcd if the test process is killed.
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', join(this.#home, 'etcd'), ...args], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { PATH: process.env.PATH, GOMAXPROCS: '1' },
    });
    child.stderr.on('data', (chunk) => {
      this.#log = `${this.#log}${chunk}`.slice(-2000);
    });
    this.#running.set(name, child);
  }

  async #waitUntilServing(name: string): Promise<void> {
    this.#ids.set(name, (await this.#status(name)).header.member_id);
  }

  async #waitUntilConnected(): Promise<void> {
    await sleep(Math.max(0, this.#connectedAt - Date.now()));
  }

  async #status(name: string): Promise<z.infer<typeof statusSchema>> {
    return statusSchema.parse(await this.#waitFor(name, () => this.#post(name, 'maintenance/status', {})));
  }

  #statuses(): Promise<readonly z.infer<typeof statusSchema>[]> {
    return Promise.all(this.#runningVoters().map((name) => this.#status(name)));
  }

  /** A member that never started cannot report its own ID. */
  async #listedIdOf(name: string): Promise<string> {
    const [via = name] = this.#runningVoters();
    const list = await this.#waitFor(via, () => this.#post(via, 'cluster/member/list', {}));
    const member = membersSchema.parse(list).members.find((m) => m.peerURLs.includes(this.#peerUrlOf(name)));
    if (member === undefined) throw new Error(`${name} is not a member.`);
    return member.ID;
  }

  async #waitFor<T>(name: string, request: () => Promise<T>): Promise<T> {
    const deadline = Date.now() + PATIENT_MS;
    for (;;) {
      try {
        return await request();
      } catch (cause) {
        if (Date.now() > deadline || this.#running.get(name)?.exitCode !== null)
          throw new Error(`etcd on ${name} does not respond.\n${this.#log}`, { cause });
        await sleep(250);
      }
    }
  }

  async #post(name: string, path: string, body: object): Promise<unknown> {
    const response = await fetch(`http://${this.addressOf(name)}:${ports.gateway}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(3_000),
    });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }

  #runningVoters(): readonly string[] {
    return this.#voters.filter((name) => this.#running.has(name));
  }

  #peerUrlOf(name: string): string {
    return `http://${this.addressOf(name)}:${ports.peer}`;
  }
}
