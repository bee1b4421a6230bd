import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from 'node:http2';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import { dataPathsOf } from '../../shared/rules/cluster/distributions.ts';
import { decodePercent } from '../../shared/rules/text/decode.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { ClusterAccess, EtcdMember } from '../ports/cluster-api.ts';
import { catEachCommand } from '../ports/commands.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { HostReader } from '../ports/hosts.ts';
import { type OpenTunnel, secureTunnel, type TlsCredentials } from './tunnel-agent.ts';

/**
 * MemberListRequest{linearizable: true} (etcd rpc.proto). Without it, a member returns its local and possibly stale view, even
 * without quorum.
 */
const LINEARIZABLE = Uint8Array.of(0x08, 0x01);

/** The etcd part of {@link ClusterAccess}. Connections are not cached: a new one proves that the member is running now. */
export function createEtcdAccess(
  hosts: Pick<HostReader, 'reader' | 'tunnel'>,
): Pick<ClusterAccess, 'etcdMembers' | 'etcdLeader' | 'removeEtcdMember'> {
  const list = async (ctx: CallContext, endpoint: EtcdEndpoint) =>
    callEtcd(ctx, endpoint, { method: 'Cluster/MemberList', message: LINEARIZABLE, decode: decodeMembers });
  return {
    etcdMembers: async (ctx, server, cluster) =>
      list(ctx, await loadEndpoint(ctx, hosts, { server, cluster })),
    etcdLeader: async (ctx, server, cluster) =>
      callEtcd(ctx, await loadEndpoint(ctx, hosts, { server, cluster }), {
        method: 'Maintenance/Status',
        message: new Uint8Array(),
        decode: decodeLeader,
      }),
    removeEtcdMember: async (ctx, { id, ...where }) => {
      const endpoint = await loadEndpoint(ctx, hosts, where);
      try {
        await callEtcd(ctx, endpoint, {
          method: 'Cluster/MemberRemove',
          message: encodeMemberRemove(id),
          decode: () => null,
        });
      } catch (error) {
        ctx.signal.throwIfAborted();
        // The member may have been removed by another client, or by this request if only the response was lost.
        if ((await list(ctx, endpoint)).some((member) => member.id === id)) throw error;
      }
    },
  };
}

/** Reads the etcd client certificates that every server has (RKE2 and K3s: server/tls/etcd). */
async function loadEndpoint(
  ctx: CallContext,
  hosts: Pick<HostReader, 'reader' | 'tunnel'>,
  { server, cluster }: { readonly server: HostTarget; readonly cluster: Cluster },
): Promise<EtcdEndpoint> {
  const { etcdTls } = dataPathsOf(cluster.distribution, cluster.dataDir);
  const reader = await hosts.reader(ctx, server);
  const paths = ['server-ca.crt', 'client.crt', 'client.key'].map((name) => `${etcdTls}/${name}`);
  const [ca, clientCertificate, clientKey] = (await reader.read(ctx, catEachCommand(paths))).stdout.split(
    '\0',
  );
  if (!ca || !clientCertificate || !clientKey) {
    throw new MusterError(
      'not-found',
      `Cannot query etcd on ${server.name}: a certificate in ${etcdTls} is missing.`,
      {
        fix: "Check that the server's data directory matches the site file, and that the server has started at least once.",
        retryable: true,
      },
    );
  }
  return {
    server: server.name,
    open: (signal) => hosts.tunnel({ ...ctx, signal }, server, etcdPort),
    credentials: { host: '127.0.0.1', ca, clientCertificate, clientKey },
  };
}

/** etcd's client port on each server's loopback interface (RKE2 and K3s docs: requirements). */
const etcdPort = 2379;

interface EtcdEndpoint {
  /** The server's name in messages. */
  readonly server: string;
  readonly open: OpenTunnel;
  readonly credentials: TlsCredentials;
}

/** A call to one of etcd's services. */
export interface EtcdCall<T> {
  readonly method: 'Cluster/MemberList' | 'Cluster/MemberRemove' | 'Maintenance/Status';
  readonly message: Uint8Array;
  /** @throws Error for a malformed response. */
  readonly decode: (response: Uint8Array) => T;
}

/** gRPC codes of temporary errors: deadline exceeded, resource exhausted, failed precondition, aborted, unavailable. */
const retryableStatuses: ReadonlySet<number> = new Set([4, 8, 9, 10, 14]);

interface GrpcResponse {
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * Uses gRPC, which every version serves on the client port. Depending on the distribution, the JSON API is on another port or
 * disabled. Time limits come from the context.
 * @throws MusterError `cluster-api` if the member does not respond or rejects the call.
 */
async function callEtcd<T>(ctx: CallContext, endpoint: EtcdEndpoint, call: EtcdCall<T>): Promise<T> {
  let response: GrpcResponse;
  try {
    response = await sendOnce(ctx, endpoint, call);
  } catch (error) {
    ctx.signal.throwIfAborted();
    throw noResponseError(error, endpoint);
  }
  const status = response.headers['grpc-status'];
  if (status === undefined)
    throw noResponseError(new Error('the connection closed without a gRPC status'), endpoint);
  if (status !== '0') throw rejectedError(Number(status), response.headers, endpoint);
  try {
    return call.decode(unframeMessage(response.body));
  } catch (error) {
    throw noResponseError(error, endpoint);
  }
}

type Request = Pick<EtcdCall<unknown>, 'method' | 'message'>;

async function sendOnce(ctx: CallContext, endpoint: EtcdEndpoint, request: Request): Promise<GrpcResponse> {
  const socket = await secureTunnel(endpoint.open, endpoint.credentials, {
    signal: ctx.signal,
    protocol: 'h2',
  });
  const session = connect(`https://127.0.0.1:${etcdPort}`, { createConnection: () => socket });
  const stop = () => session.destroy(asError(ctx.signal.reason));
  ctx.signal.addEventListener('abort', stop, { once: true });
  try {
    return await unary(session, request);
  } finally {
    ctx.signal.removeEventListener('abort', stop);
    session.destroy();
    socket.destroy();
  }
}

function unary(session: ClientHttp2Session, { method, message }: Request): Promise<GrpcResponse> {
  return new Promise((resolve, reject) => {
    session.on('error', reject);
    const stream = session.request({
      [constants.HTTP2_HEADER_METHOD]: 'POST',
      [constants.HTTP2_HEADER_PATH]: `/etcdserverpb.${method}`,
      [constants.HTTP2_HEADER_CONTENT_TYPE]: 'application/grpc',
      [constants.HTTP2_HEADER_TE]: 'trailers',
    });
    let headers: IncomingHttpHeaders = {};
    const chunks: Buffer[] = [];
    stream.on('error', reject);
    // The status is in the trailers, or in the headers if the response has no body.
    stream.on('response', (first) => {
      headers = { ...first };
    });
    stream.on('trailers', (last) => {
      headers = { ...headers, ...last };
    });
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('close', () => resolve({ headers, body: Buffer.concat(chunks) }));
    stream.end(frameMessage(message));
  });
}

function noResponseError(error: unknown, { server }: EtcdEndpoint): MusterError {
  if (error instanceof MusterError) return error;
  return new MusterError('cluster-api', `etcd on ${server} did not return a valid response.`, {
    fix: `Check the journal of the RKE2 or K3s service on ${server}.`,
    detail: error instanceof Error ? error.message : String(error),
    retryable: true,
    cause: error,
  });
}

function rejectedError(status: number, headers: IncomingHttpHeaders, { server }: EtcdEndpoint): MusterError {
  const sent = String(headers['grpc-message'] ?? '');
  // The message is percent-encoded (gRPC over HTTP/2). If decoding fails, it is used as it is.
  const reason = decodePercent(sent) ?? sent;
  return new MusterError(
    'cluster-api',
    `etcd on ${server} rejected the request: ${reason === '' ? 'no reason given' : reason}.`,
    {
      detail: `gRPC status ${status}`,
      retryable: retryableStatuses.has(status),
    },
  );
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** A protobuf field: an integer of up to 64 bits, or bytes. */
interface Field {
  readonly number: number;
  readonly value: bigint | Uint8Array;
}

/**
 * Decodes a MemberListResponse (etcd rpc.proto).
 * @throws Error if it is malformed.
 */
export function decodeMembers(response: Uint8Array): readonly EtcdMember[] {
  return bytesOf([...fieldsOf(response)], 2).map((member) => {
    const fields = [...fieldsOf(member)];
    const [name] = bytesOf(fields, 2);
    return {
      id: String(numberOf(fields, 1)),
      name: name === undefined ? '' : decodeText(name),
      peerUrls: bytesOf(fields, 3).map(decodeText),
      isLearner: numberOf(fields, 5) !== 0n,
    };
  });
}

/** Field 4 of a StatusResponse. It is 0 during an election. */
function decodeLeader(response: Uint8Array): string | null {
  const id = numberOf([...fieldsOf(response)], 4);
  return id === 0n ? null : String(id);
}

/** Encodes a MemberRemoveRequest. */
export function encodeMemberRemove(id: string): Uint8Array {
  const bytes = [0x08];
  let rest = BigInt.asUintN(64, BigInt(id));
  while (rest > 0x7fn) {
    bytes.push(Number(rest & 0x7fn) | 0x80);
    rest >>= 7n;
  }
  return Uint8Array.from([...bytes, Number(rest)]);
}

/** A gRPC frame: a compression flag (0), the length, and the message. */
export function frameMessage(message: Uint8Array): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** @throws Error if the body does not contain a complete message. */
function unframeMessage(body: Buffer): Uint8Array {
  if (body.length < 5 || body[0] !== 0 || body.length < 5 + body.readUInt32BE(1)) throw malformedError();
  return body.subarray(5, 5 + body.readUInt32BE(1));
}

function decodeText(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('utf8');
}

function bytesOf(fields: readonly Field[], number: number): readonly Uint8Array[] {
  return fields.flatMap((field) =>
    field.number === number && typeof field.value !== 'bigint' ? [field.value] : [],
  );
}

/** Protobuf omits fields whose value is 0. */
function numberOf(fields: readonly Field[], number: number): bigint {
  const found = fields.find((field) => field.number === number)?.value;
  return typeof found === 'bigint' ? found : 0n;
}

/** Each field starts with its number and wire type (protobuf.dev: encoding). */
function* fieldsOf(message: Uint8Array): Generator<Field> {
  let at = 0;
  const bytes = (length: number): Uint8Array => {
    if (at + length > message.length) throw malformedError();
    at += length;
    return message.subarray(at - length, at);
  };
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const [byte = 0] = bytes(1);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, value);
    }
    throw malformedError();
  };
  while (at < message.length) {
    const tag = varint();
    const number = Number(tag >> 3n);
    const kind = Number(tag & 7n);
    if (kind === 0) yield { number, value: varint() };
    else if (kind === 1) yield { number, value: bytes(8) };
    else if (kind === 2) yield { number, value: bytes(Number(varint())) };
    else if (kind === 5) yield { number, value: bytes(4) };
    else throw malformedError();
  }
}

function malformedError(): Error {
  return new Error('the response is truncated or in an unknown format');
}
