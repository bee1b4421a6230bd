import type { ClientRequest, ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import { connect, type TLSSocket } from 'node:tls';
import type { CallContext } from '../platform/call-context.ts';
import { http } from '../platform/node-http.ts';
import type { ApiCredentials } from './kubeconfig.ts';

export type OpenTunnel = (signal: AbortSignal) => Promise<Duplex>;

export type TlsCredentials = Pick<ApiCredentials, 'host' | 'ca' | 'clientCertificate' | 'clientKey'>;

/** An agent outlives its callers, so a tunnel is opened with the context of the request that needs it. */
interface TunnelRequest extends ClientRequestArgs {
  readonly ctx: CallContext;
}

type OpenTunnelFor = (ctx: CallContext) => Promise<Duplex>;

/** Each connection uses an SSH channel, and a host allows only a few. */
const MAX_CONNECTIONS = 2;

const IDLE_MS = 20_000;

/**
 * Keeps TLS connections alive inside SSH tunnels. It extends the plain HTTP `Agent`, because the stream it returns is already
 * encrypted.
 */
export class TunnelAgent extends http.Agent {
  readonly #open: OpenTunnelFor;
  readonly #contexts = new WeakMap<ClientRequest, CallContext>();
  readonly #credentials: TlsCredentials;

  constructor(open: OpenTunnelFor, credentials: TlsCredentials) {
    super({ keepAlive: true, maxSockets: MAX_CONNECTIONS, maxFreeSockets: 1, timeout: IDLE_MS });
    this.#open = open;
    this.#credentials = credentials;
  }

  request(ctx: CallContext, args: ClientRequestArgs): ClientRequest {
    const options: TunnelRequest = { ...args, agent: this, signal: ctx.signal, ctx };
    const request = http.request(options);
    this.#contexts.set(request, ctx);
    return request;
  }

  /** Overrides a method that Node's types omit. For a queued request, Node passes the options of the connection that has just closed. */
  createSocket(request: ClientRequest, options: TunnelRequest, callback: unknown): void {
    // Node keeps an aborted request in the queue, and opens only one connection for all that wait.
    const waiting = [request, ...Object.values(this.requests).flatMap((queue) => queue ?? [])];
    const contexts = waiting.map((each) => this.#contexts.get(each) ?? options.ctx);
    const own = { ...options, ctx: contexts.find(({ signal }) => !signal.aborted) ?? options.ctx };
    Reflect.apply(Reflect.get(http.Agent.prototype, 'createSocket'), this, [request, own, callback]);
  }

  override createConnection(
    { ctx }: TunnelRequest,
    callback?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    secureTunnel(() => this.#open(ctx), this.#credentials, ctx).then(
      (stream) => callback?.(null, stream),
      // Node's own agent passes no stream with an error, although the type requires one.
      (error: unknown) => callback?.(asError(error), undefined as unknown as Duplex),
    );
    return undefined;
  }
}

/**
 * Opens a tunnel and completes a TLS handshake. The certificate is always verified against the given CA and host name.
 * @param options.protocol the ALPN protocol, for servers that require one.
 */
export async function secureTunnel(
  open: OpenTunnel,
  { host, ca, clientCertificate, clientKey }: TlsCredentials,
  { signal, protocol }: { readonly signal: AbortSignal; readonly protocol?: string },
): Promise<TLSSocket> {
  const tunnel = await open(signal);
  return await new Promise<TLSSocket>((resolve, reject) => {
    const socket = connect({
      socket: tunnel,
      host,
      ca,
      ...(protocol !== undefined && { ALPNProtocols: [protocol] }),
      ...(clientCertificate !== null && clientKey !== null && { cert: clientCertificate, key: clientKey }),
    });
    const fail = (error: unknown) => {
      socket.destroy();
      tunnel.destroy();
      reject(asError(error));
    };
    const onAbort = () => fail(signal.reason);
    const onClose = () => fail(closedEarly());
    signal.addEventListener('abort', onAbort, { once: true });
    tunnel.once('close', onClose);
    socket.once('error', fail);
    socket.once('secureConnect', () => {
      signal.removeEventListener('abort', onAbort);
      tunnel.off('close', onClose);
      tunnel.once('close', () => socket.destroy());
      socket.once('close', () => tunnel.destroy());
      socket.off('error', fail);
      resolve(socket);
    });
    if (signal.aborted) onAbort();
  });
}

function closedEarly(): Error {
  return Object.assign(new Error('the connection closed during the TLS handshake'), { code: 'ECONNRESET' });
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
