import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { MusterError } from '../../shared/model/error.ts';
import { isHomePath } from '../../shared/rules/text/laptop-paths.ts';
import { oneLine } from '../../shared/rules/text/plain-text.ts';
import type { FileCredential } from './schema/site-file-schema.ts';

/** For all aliases of one file, because parsing blocks the app. */
const DEADLINE_MS = 30_000;
const LOOKUP_MS = 5_000;
const MAX_KEY_BYTES = 64 * 1024;

/** What `ssh` would use for a destination. */
export interface SshSettings {
  readonly hostname: string;
  readonly port: number;
  readonly user: string;
  readonly identityFiles: readonly string[];
  readonly proxyJump: string | null;
  readonly proxyCommand: string | null;
}

/** The laptop's OpenSSH configuration. Create one for each site file that is read. Methods throw MusterError `site-file`. */
export class SshConfig {
  readonly #endsAt = Date.now() + DEADLINE_MS;
  readonly #outputs = new Map<string, string>();

  /** @param host must not start with `-` or contain shell characters, because `Match exec` passes it to a shell. */
  settingsOf(host: string, options: readonly string[] = []): SshSettings {
    // ssh ignores HOME, but `~` in the paths of a site does not.
    const own = join(homedir(), '.ssh', 'config');
    const file = homedir() !== userInfo().homedir && existsSync(own) ? ['-F', own] : [];
    const lines = this.#run('ssh', ['-G', ...file, ...options, '--', host]).split(/\r?\n/);
    const all = (key: string) =>
      lines.flatMap((line) => (line.startsWith(`${key} `) ? [line.slice(key.length + 1)] : []));
    const one = (key: string) => all(key).find((value) => value !== 'none') ?? null;
    return {
      hostname: one('hostname') ?? host,
      port: Number(one('port')),
      user: one('user') ?? '',
      identityFiles: all('identityfile'),
      proxyJump: one('proxyjump'),
      proxyCommand: one('proxycommand'),
    };
  }

  /** `ssh -G` answers for any name, so the answer is compared with that for a name that no configuration has. */
  defines(alias: string): boolean {
    const other = 'muster-undefined-alias';
    return (
      JSON.stringify(this.settingsOf(alias)) !==
      JSON.stringify(this.settingsOf(other)).replaceAll(other, alias.toLowerCase())
    );
  }

  /** ssh tries every key, but a login has one: the first that exists. ssh-agent is used if it has that key unlocked, or there is no key. */
  loginOf(alias: string, { user, hostname, port, identityFiles }: SshSettings): FileCredential {
    const tokens: Record<string, string> = {
      d: '~',
      h: hostname,
      n: alias,
      p: String(port),
      r: user,
      u: userInfo().username,
      '%': '%',
    };
    for (const written of identityFiles) {
      const expanded = written.replace(/%(.)/g, (token, letter: string) => tokens[letter] ?? token);
      const file = isAbsolute(expanded) || isHomePath(expanded) ? expanded : `~/${expanded}`;
      const text = keyText(isHomePath(file) ? join(homedir(), file.slice(1)) : file);
      if (text === null) continue;
      const body = Buffer.from(text.replace(/-----.*-----/g, ''), 'base64');
      // A public key selects a key of the agent, and a security key works only through the agent.
      if (!text.includes('PRIVATE KEY') || body.includes('sk-ssh-') || body.includes('sk-ecdsa-')) break;
      if (!text.includes('ENCRYPTED') && !body.includes('bcrypt')) return { user, key: { file } };
      if (this.#agentKeys().some((key) => body.includes(key))) break;
      return { user, key: { file }, passphrase: 'ask' };
    }
    return { user, agent: true };
  }

  /** Prefers IPv4. Node has no synchronous resolver, so a worker asks while this thread waits. */
  addressOf(name: string): string | null {
    const done = new Int32Array(new SharedArrayBuffer(4));
    const { port1, port2 } = new MessageChannel();
    const script = `
      const { name, done, port } = process.getBuiltinModule('node:worker_threads').workerData;
      process.getBuiltinModule('node:dns').lookup(name, { order: 'ipv4first' }, (_error, address) => {
        port.postMessage(address);
        Atomics.store(done, 0, 1);
        Atomics.notify(done, 0);
      });`;
    const timeoutMs = Math.min(LOOKUP_MS, this.#remainingMs());
    const worker = new Worker(script, {
      eval: true,
      workerData: { name, done, port: port2 },
      transferList: [port2],
    });
    worker.on('error', () => undefined).unref();
    Atomics.wait(done, 0, 0, timeoutMs);
    const address: unknown = receiveMessageOnPort(port1)?.message;
    port1.close();
    return typeof address === 'string' ? address : null;
  }

  /** An encrypted OpenSSH key file has its public key in plain text, so the two can be compared. */
  #agentKeys(): readonly Buffer[] {
    try {
      const lines = this.#run('ssh-add', ['-L']).trim().split('\n');
      return lines
        .map((line) => Buffer.from(line.split(' ')[1] ?? '', 'base64'))
        .filter(({ length }) => length > 0);
    } catch {
      // There is no agent, or it has no keys.
      return [];
    }
  }

  #remainingMs(): number {
    const ms = this.#endsAt - Date.now();
    if (ms > 0) return ms;
    throw new MusterError('site-file', `resolving the aliases took longer than ${DEADLINE_MS / 1000} s`, {
      fix: 'Use "address" instead of "sshAlias".',
    });
  }

  #run(program: string, args: readonly string[]): string {
    const key = JSON.stringify([program, args]);
    const known = this.#outputs.get(key);
    if (known !== undefined) return known;
    const { status, stdout, stderr, error } = spawnSync(program, args, {
      // Windows looks for a program in the working directory first, which may be the directory of the site file.
      cwd: homedir(),
      stdio: ['ignore', 'pipe', 'pipe'],
      encoding: 'utf8',
      timeout: this.#remainingMs(),
      windowsHide: true,
    });
    if (status !== 0) {
      const isMissing = error !== undefined && 'code' in error && error.code === 'ENOENT';
      const why = isMissing
        ? 'ssh is not installed'
        : `\`ssh -G\` failed (${oneLine(error?.message ?? stderr).slice(0, 300)})`;
      const fix = isMissing ? 'Install the OpenSSH client' : 'Fix ~/.ssh/config';
      throw new MusterError('site-file', why, { fix: `${fix}, or use "address" instead of "sshAlias".` });
    }
    this.#outputs.set(key, stdout);
    return stdout;
  }
}

function keyText(path: string): string | null {
  try {
    const file = statSync(path);
    return file.isFile() && file.size <= MAX_KEY_BYTES ? readFileSync(path, 'utf8') : null;
  } catch {
    return null;
  }
}
