import type { Duplex } from 'node:stream';
import type { MusterError } from '../../shared/model/error.ts';
import type { FactsScope, HostFacts } from '../../shared/model/facts.ts';
import type { HostKey } from '../../shared/model/host-key.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { Command, ReadCommand } from './commands.ts';
import type { HostTarget } from './host-target.ts';

export interface ExecResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Accepts only commands that cannot change the host. */
export interface ReadRunner {
  readonly target: HostTarget;
  /** @throws MusterError `remote-command` for an exit code that the command does not allow. */
  read(ctx: CallContext, command: ReadCommand): Promise<ExecResult>;
}

export interface UploadRequest {
  readonly localPath: string;
  readonly remotePath: string;
  readonly sha256: string;
  readonly sizeBytes: number;
  /** Such as 0o644. */
  readonly mode: number;
}

/** The content is passed on standard input, never as an argument, and the file is replaced atomically. */
export interface WriteRequest {
  readonly remotePath: string;
  readonly content: string;
  readonly mode: number;
}

export interface WriteRunner extends ReadRunner {
  /** @throws MusterError `remote-command` for an exit code that the command does not allow. */
  exec(ctx: CallContext, command: Command): Promise<ExecResult>;
  /** Uploads a file as root. Resumes a partial upload, verifies the checksum on the host, then renames the file. */
  upload(ctx: CallContext, request: UploadRequest): Promise<void>;
  write(ctx: CallContext, request: WriteRequest): Promise<void>;
}

/** Host access for read-only phases. */
export interface HostReader {
  /**
   * Opens or reuses a connection.
   * @throws MusterError with a specific code for each kind of connection or login failure.
   */
  reader(ctx: CallContext, target: HostTarget): Promise<ReadRunner>;
  /** Gathers all facts in one round trip, including those that `scope` asks for. */
  facts(ctx: CallContext, target: HostTarget, scope?: FactsScope): Promise<HostFacts>;
  /** Opens a stream through SSH to `port` on the host's loopback interface. */
  tunnel(ctx: CallContext, target: HostTarget, port: number): Promise<Duplex>;
}

/** Host access for phases that make changes. */
export interface HostWriter extends HostReader {
  writer(ctx: CallContext, target: HostTarget): Promise<WriteRunner>;
}

export type ShellEnd =
  | { readonly kind: 'exited'; readonly code: number | null; readonly signal: string | null }
  | { readonly kind: 'lost'; readonly error: MusterError };

export interface ShellSize {
  readonly columns: number;
  readonly rows: number;
}

/** A login shell on its own PTY. */
export interface RemoteShell {
  /** Supports one listener. Between `pause` and `resume` it is not called, and the host is blocked. */
  onOutput(listener: (chunk: Buffer) => void): void;
  pause(): void;
  resume(): void;
  /** Resolves when the host can accept more data, or when the shell has closed. */
  write(data: Buffer): Promise<void>;
  resize(size: ShellSize): void;
  close(): void;
  readonly ended: Promise<ShellEnd>;
}

/** A file that the user uploads from a terminal. It is written as the login user, without sudo. */
export interface FileUploadRequest {
  /** Empty for the home directory. May start with `~/`. */
  readonly directory: string;
  readonly name: string;
  /** Whether to overwrite an existing file. */
  readonly replace: boolean;
}

/** The file has a temporary name until `finish`. */
export interface FileUpload {
  /** The final path. */
  readonly path: string;
  write(chunk: Buffer): Promise<void>;
  /** @throws MusterError `bad-input` if the file exists by now and `replace` is false. */
  finish(): Promise<void>;
  /** Removes the partial file. Never throws. */
  discard(): Promise<void>;
}

/** Interactive access. It uses separate connections, so that terminals and runs do not block each other. */
export interface HostShells {
  /** @throws MusterError with a specific code for each kind of connection or login failure. */
  shell(ctx: CallContext, target: HostTarget, size: ShellSize): Promise<RemoteShell>;
  startUpload(ctx: CallContext, target: HostTarget, request: FileUploadRequest): Promise<FileUpload>;
}

/** A key that a host presents in the handshake. */
export interface OfferedHostKey {
  readonly algorithm: string;
  /** base64 */
  readonly key: string;
  readonly fingerprint: string;
}

export interface HostKeyCheck {
  readonly verdict: 'known' | 'unknown' | 'changed';
  readonly offered: OfferedHostKey;
  readonly pinned: readonly HostKey[];
}

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** Requests that need no login on the host. */
export interface HostProbes {
  /**
   * Fetches a host's key and compares it with the pinned ones.
   * @throws MusterError `host-unreachable`, `jump-host`, or `host-key-unknown` for a jump host.
   */
  checkKey(ctx: CallContext, target: HostTarget): Promise<HostKeyCheck>;
  /** Reads the SSH banner without sending anything. Null if no SSH server responds. */
  readBanner(ctx: CallContext, endpoint: Endpoint): Promise<string | null>;
}

export type GitService = 'git-upload-pack' | 'git-receive-pack';

/** A running Git service: it speaks first, receives one request, and answers. */
export interface GitSession {
  /**
   * The next part of its output; null at the end.
   * @throws MusterError `host-unreachable` if the connection is lost.
   */
  read(): Promise<Buffer | null>;
  /** Also closes its input. */
  send(request: Buffer): void;
  stderr(): string;
  close(): void;
}

export interface GitSessions {
  /** @throws MusterError with a specific code for each kind of connection or login failure. */
  openGit(
    ctx: CallContext,
    target: HostTarget,
    request: { readonly service: GitService; readonly path: string },
  ): Promise<GitSession>;
}

/** The site's login key, or the method that the site file names for the login. */
export type LoginMethod = 'login-key' | 'credential';

export interface Hosts extends HostWriter, HostShells, HostProbes, GitSessions {
  /**
   * Runs one command on a new connection, which proves that this method works now.
   * @throws MusterError `host-login` if the host rejects it, and the errors of `writer` and `exec`.
   */
  execInNewLogin(
    ctx: CallContext,
    target: HostTarget,
    method: LoginMethod,
    command: Command,
  ): Promise<ExecResult>;
  close(): Promise<void>;
}

/** Called on the first connection to a host. A changed key is always an error and never gets here. */
export interface HostKeyDecider {
  /** @returns whether to pin the key. */
  confirm(ctx: CallContext, offer: { readonly target: HostTarget; readonly key: HostKey }): Promise<boolean>;
}
