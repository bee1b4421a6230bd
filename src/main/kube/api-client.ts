import type { IncomingMessage } from 'node:http';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import { oneLine } from '../../shared/rules/text/plain-text.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { TunnelAgent } from './tunnel-agent.ts';
import { ADMIN_KUBECONFIG } from './user-kubeconfig.ts';

/** Larger than any response that Muster requests. */
const MAX_BODY_BYTES = 64 * 1024 * 1024;

export interface ApiResponse {
  readonly status: number;
  readonly body: string;
}

export interface ApiClientOptions {
  readonly agent: TunnelAgent;
  readonly endpoint: ApiEndpoint;
  readonly host: string;
  readonly token: string | null;
}

/** A minimal Kubernetes API client. Time limits come from the context. */
export interface ApiClient {
  /**
   * Resolves for any status. The body of a PATCH is a JSON merge patch.
   * @throws MusterError `cluster-api` if there is no response.
   */
  send(
    ctx: CallContext,
    method: 'GET' | 'DELETE' | 'POST' | 'PATCH',
    path: string,
    body?: object,
  ): Promise<ApiResponse>;
  /** @throws MusterError `cluster-api` for any status except 200, or if the body does not match the schema. */
  get<T>(ctx: CallContext, path: string, schema: z.ZodType<T>): Promise<T>;
  failure(response: ApiResponse): MusterError;
}

const statusSchema = z.object({ message: z.string() });

export function createApiClient(options: ApiClientOptions): ApiClient {
  const { endpoint } = options;
  const failure = ({ status, body }: ApiResponse) => explainStatus(status, statusMessageOf(body), endpoint);
  const send: ApiClient['send'] = async (ctx, method, path, body) => {
    try {
      return await sendOnce(ctx, options, { method, path, body });
    } catch (error) {
      ctx.signal.throwIfAborted();
      // An idle connection may have died unnoticed. Every request that Muster sends is safe to repeat.
      if (!(error instanceof StaleConnection)) throw explainNoResponse(error, endpoint);
    }
    try {
      return await sendOnce(ctx, options, { method, path, body });
    } catch (error) {
      ctx.signal.throwIfAborted();
      throw explainNoResponse(error instanceof StaleConnection ? error.cause : error, endpoint);
    }
  };
  return {
    send,
    failure,
    get: async (ctx, path, schema) => {
      const response = await send(ctx, 'GET', path);
      if (response.status !== 200) throw failure(response);
      const parsed = schema.safeParse(parseJson(response.body));
      if (parsed.success) return parsed.data;
      throw new MusterError(
        'cluster-api',
        `The Kubernetes API on ${endpoint.server} returned an unexpected response for ${path}.`,
        {
          detail: z.prettifyError(parsed.error),
        },
      );
    },
  };
}

/** A reused connection broke before the response started. */
class StaleConnection extends Error {}

function sendOnce(
  ctx: CallContext,
  options: ApiClientOptions,
  { body, ...what }: { readonly method: string; readonly path: string; readonly body: object | undefined },
): Promise<ApiResponse> {
  const { agent, host, token } = options;
  const content = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  const headers = {
    ...(content !== undefined && {
      'content-type': what.method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      'content-length': content.length,
    }),
    accept: 'application/json',
    host,
    ...(token !== null && { authorization: `Bearer ${token}` }),
  };
  return new Promise((resolve, reject) => {
    const request = agent.request(ctx, { ...what, headers });
    let hasResponse = false;
    request.once('response', (response) => {
      hasResponse = true;
      readBody(response).then(resolve, reject);
    });
    // A broken connection can emit several errors, so the listener must stay attached.
    request.on('error', (error) => {
      reject(request.reusedSocket && !hasResponse ? new StaleConnection('stale', { cause: error }) : error);
    });
    request.end(content);
  });
}

async function readBody(response: IncomingMessage): Promise<ApiResponse> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response) {
    if (!(chunk instanceof Buffer)) continue;
    size += chunk.length;
    if (size > MAX_BODY_BYTES) {
      response.destroy();
      throw new Error(`the response is longer than ${MAX_BODY_BYTES} bytes`);
    }
    chunks.push(chunk);
  }
  return { status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString('utf8') };
}

export function parseJson(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return undefined;
  }
}

function statusMessageOf(body: string): string {
  const parsed = statusSchema.safeParse(parseJson(body));
  return parsed.success ? parsed.data.message : '';
}

/** Identifies the API server in messages. */
interface ApiEndpoint {
  readonly server: string;
  readonly port: number;
  /** The credentials come from the user's kubeconfig, and may not be those of the admin. */
  readonly isDirect?: boolean;
}

const certificateCodes: Readonly<Record<string, readonly [what: string, fix: string]>> = {
  CERT_HAS_EXPIRED: [
    'has expired',
    'Check the clocks on the laptop and the server. RKE2 and K3s renew their certificates when the service restarts.',
  ],
  CERT_NOT_YET_VALID: [
    'is not valid yet',
    "The laptop's clock is behind the server's. Correct it, then try again.",
  ],
  ERR_TLS_CERT_ALTNAME_INVALID: [
    'was issued for other names',
    "The service on that port is not this cluster's API server. Find out what is listening there.",
  ],
};

const OTHER_CA = [
  "is not signed by the cluster's CA",
  'The server was reinstalled, or another service is listening on that port. Try again to reload the kubeconfig.',
] as const;

const otherCaCodes: readonly string[] = [
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'CERT_SIGNATURE_FAILURE',
];

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}

/** Explains a request that got no response. SSH errors are returned unchanged. */
export function explainNoResponse(error: unknown, endpoint: ApiEndpoint): MusterError {
  if (error instanceof MusterError) return error;
  const api = `The Kubernetes API on ${endpoint.server}`;
  const code = codeOf(error);
  const certificate = otherCaCodes.includes(code) ? OTHER_CA : certificateCodes[code];
  if (certificate !== undefined) {
    const [what, fix] = certificate;
    return new MusterError('cluster-api', `${api} presented a certificate that ${what}.`, {
      fix,
      detail: code,
      cause: error,
    });
  }
  const detail = error instanceof Error ? error.message : String(error);
  if (code === 'ECONNRESET' || code === 'EPIPE' || code === 'ERR_STREAM_PREMATURE_CLOSE') {
    return new MusterError('cluster-api', `${api} closed the connection. It is starting or shutting down.`, {
      detail,
      retryable: true,
      cause: error,
    });
  }
  if (code.startsWith('ERR_SSL') || code === 'EPROTO') {
    return new MusterError('cluster-api', `${api} failed the TLS handshake on port ${endpoint.port}.`, {
      fix: 'Find out what is listening on that port.',
      detail,
      cause: error,
    });
  }
  return new MusterError(
    'cluster-api',
    `${api} is not responding: nothing accepts connections on port ${endpoint.port}.`,
    {
      fix: 'It may still be starting. If not, check the journal of the RKE2 or K3s service.',
      detail,
      retryable: true,
      cause: error,
    },
  );
}

/** @param text the message of the Kubernetes Status object, or empty. */
function explainStatus(status: number, text: string, endpoint: ApiEndpoint): MusterError {
  const api = `The Kubernetes API on ${endpoint.server}`;
  const detail = `HTTP ${status}${text === '' ? '' : `: ${text}`}`;
  if (endpoint.isDirect === true && [401, 403].includes(status))
    return new MusterError('cluster-api', userRefusal(status, text, api), { fix: ADMIN_KUBECONFIG, detail });
  if (status === 401) {
    return new MusterError('cluster-api', `${api} rejected the certificate from its own admin kubeconfig.`, {
      fix: 'The cluster was reinstalled, or its certificates were replaced. Try again to reload the kubeconfig.',
      detail,
    });
  }
  if (status === 403) {
    return new MusterError('cluster-api', `${api} denied this request to the cluster admin.`, {
      fix: "Check whether the cluster's admin role binding was changed.",
      detail,
    });
  }
  const busy = status === 409 || status === 429 || status >= 500;
  const what = status === 503 ? 'is not ready yet' : `returned HTTP ${status}`;
  return new MusterError('cluster-api', `${api} ${what}${text === '' ? '' : `: ${text}`}.`, {
    detail,
    retryable: busy,
  });
}

function userRefusal(status: number, text: string, api: string): string {
  return status === 401
    ? `${api} rejected the user of the kubeconfig: its credentials have expired or were revoked.`
    : `The user of the kubeconfig lacks a permission: ${oneLine(text).replace(/\.$/, '') || 'the request is forbidden'}.`;
}
