import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { createServer as createTcpServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createClusterAccess } from '../../../src/main/kube/cluster-access.ts';
import { rootContext, withDeadline } from '../../../src/main/platform/call-context.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { Authority, Identity } from './certificates.ts';
import { createAuthority, kubeconfigOf } from './certificates.ts';
import { cluster, kubeHost, server } from './kube-host.ts';

let authority: Authority;
let admin: Identity;
let serverIdentity: Identity;
let kubeconfig: string;

beforeAll(() => {
  authority = createAuthority();
  admin = authority.client('/O=system:masters/CN=system:admin');
  serverIdentity = authority.server('IP:127.0.0.1,DNS:kubernetes');
  kubeconfig = kubeconfigOf(authority.certificate, admin);
});
afterAll(() => authority.dispose());

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

async function listen(listener: Server): Promise<number> {
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    listener.close();
  });
  const address = listener.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return (address satisfies AddressInfo).port;
}

interface Api {
  readonly port: number;
  readonly requests: string[];
  /** The client certificate's common name for each request. */
  readonly clients: string[];
  cut(): void;
}

async function startApi(handler: Handler, identity = serverIdentity): Promise<Api> {
  const requests: string[] = [];
  const clients: string[] = [];
  const options = { key: identity.key, cert: identity.certificate, ca: authority.certificate };
  const listener = createTlsServer(
    { ...options, requestCert: true, rejectUnauthorized: false },
    (request, response) => {
      requests.push(`${request.method} ${request.url}`);
      const socket = request.socket;
      if ('getPeerCertificate' in socket && typeof socket.getPeerCertificate === 'function') {
        clients.push(String(socket.getPeerCertificate().subject?.CN));
      }
      handler(request, response);
    },
  );
  const port = await listen(listener);
  onTestFinished(() => listener.closeAllConnections());
  return { port, requests, clients, cut: () => listener.closeAllConnections() };
}

const json = (response: ServerResponse, status: number, body: unknown) => {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
};

const node = (name: string, more: object = {}) => ({
  metadata: { name, labels: { 'kubernetes.io/hostname': name } },
  spec: {},
  status: {
    conditions: [
      { type: 'Ready', status: 'True', reason: 'KubeletReady', message: '', lastHeartbeatTime: null },
    ],
    addresses: [{ type: 'InternalIP', address: '10.0.0.1' }],
    nodeInfo: { kubeletVersion: 'v1.36.4+rke2r1', bootID: 'b1' },
  },
  ...more,
});

const answers: Handler = (request, response) => {
  if (request.url?.startsWith('/api/v1/nodes') === true && request.method === 'GET') {
    const second = request.url.includes('continue=more');
    const items = second ? [node('km7-a1', { spec: { unschedulable: true } })] : [node('km7-s1')];
    json(response, 200, { metadata: second ? {} : { continue: 'more' }, items });
  } else json(response, 200, {});
};

function accessTo(port: number, config: string | null = kubeconfig) {
  const host = kubeHost(config, port);
  const access = createClusterAccess({ hosts: host.hosts });
  onTestFinished(() => access.close());
  return { host, access, connect: (ctx = rootContext()) => access.connect(ctx, server, cluster) };
}

describe('a healthy API server', () => {
  it('is queried as admin through one tunnel, page by page', async () => {
    const api = await startApi(answers);
    const { host, connect } = accessTo(api.port);
    const nodes = await (await connect()).nodes(rootContext());
    expect(nodes.map(({ name, unschedulable }) => `${name} ${unschedulable}`)).toEqual([
      'km7-s1 false',
      'km7-a1 true',
    ]);
    expect(nodes[0]).toMatchObject({
      kubeletVersion: 'v1.36.4+rke2r1',
      bootId: 'b1',
      internalIp: '10.0.0.1',
      deleting: false,
      conditions: [{ type: 'Ready', status: 'True' }],
    });
    expect(api.requests).toEqual([
      'GET /version',
      'GET /api/v1/nodes?limit=500',
      'GET /api/v1/nodes?limit=500&continue=more',
    ]);
    expect(new Set(api.clients)).toEqual(new Set(['system:admin']));
    expect(host.tunnels).toHaveLength(1);
    expect(host.reads).toEqual(['/etc/rancher/rke2/rke2.yaml']);
  });

  it('lists the claimed volumes that only one node can use', async () => {
    const volume = (name: string | null, key: string, values: string[], operator = 'In') => ({
      spec: {
        ...(name !== null && { claimRef: { namespace: 'shop', name } }),
        nodeAffinity: {
          required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator, values }] }] },
        },
      },
    });
    const items = [
      volume('local-path', 'kubernetes.io/hostname', ['a1']),
      volume('topolvm', 'topology.topolvm.io/node', ['a2']),
      volume('openebs', 'openebs.io/nodename', ['a3']),
      volume(null, 'kubernetes.io/hostname', ['a1']),
      volume('replicated', 'kubernetes.io/hostname', ['a1', 'a2']),
      volume('elsewhere', 'kubernetes.io/hostname', ['a1'], 'NotIn'),
      volume('zonal', 'topology.kubernetes.io/zone', ['a1']),
      { spec: { claimRef: { namespace: 'shop', name: 'nfs' } } },
    ];
    const api = await startApi((_request, response) => json(response, 200, { metadata: {}, items }));
    expect(await (await accessTo(api.port).connect()).localVolumes(rootContext())).toEqual([
      { claim: 'shop/local-path', nodeName: 'a1' },
      { claim: 'shop/topolvm', nodeName: 'a2' },
      { claim: 'shop/openebs', nodeName: 'a3' },
    ]);
  });

  it('keeps one session for all callers', async () => {
    const api = await startApi(answers);
    const { host, connect } = accessTo(api.port);
    const [first, second] = await Promise.all([connect(), connect()]);
    await first.readiness(rootContext());
    await second.readiness(rootContext());
    expect(await connect()).toBe(await connect());
    expect(host.reads.length).toBeLessThanOrEqual(2);
  });

  it('is reconnected if the idle tunnel has died', async () => {
    const api = await startApi(answers);
    const { host, connect } = accessTo(api.port);
    const cluster = await connect();
    for (const tunnel of host.tunnels) tunnel.destroy();
    expect(await cluster.readiness(rootContext())).toEqual({ ready: true, reason: 'ok' });
    api.cut();
    expect(await cluster.nodes(rootContext())).toHaveLength(2);
  });

  it('accepts the deletion of a node that is already gone', async () => {
    const api = await startApi((request, response) =>
      json(response, request.method === 'DELETE' ? 404 : 200, {}),
    );
    const { connect } = accessTo(api.port);
    await (await connect()).deleteNode(rootContext(), 'km7-a1/../x');
    expect(api.requests.at(-1)).toBe('DELETE /api/v1/nodes/km7-a1%2F..%2Fx');
  });
});

describe('an API server that is not ready', () => {
  it('reports the failing checks', async () => {
    const api = await startApi((request, response) => {
      if (request.url === '/version') json(response, 200, {});
      else
        response
          .writeHead(500)
          .end('[+]ping ok\n[-]etcd failed: reason withheld\n[-]poststarthook/rbac failed: x\n');
    });
    const cluster = await accessTo(api.port).connect();
    expect(await cluster.readiness(rootContext())).toEqual({
      ready: false,
      reason: 'failing checks: etcd, poststarthook/rbac',
    });
  });

  it("gives a retryable error with the server's message for a 503", async () => {
    const api = await startApi((_request, response) =>
      json(response, 503, { message: 'apiserver not ready' }),
    );
    const cluster = await accessTo(api.port).connect();
    expect((await cluster.readiness(rootContext())).reason).toBe(
      'The Kubernetes API on km7-s1 is not ready yet: apiserver not ready.',
    );
    await expect(cluster.nodes(rootContext())).rejects.toMatchObject({
      code: 'cluster-api',
      retryable: true,
    });
  });

  it('gives a retryable error if there is no kubeconfig yet', async () => {
    await expect(accessTo(1, null).connect()).rejects.toMatchObject({
      code: 'not-found',
      message: 'km7-s1 has no kubeconfig at /etc/rancher/rke2/rke2.yaml yet.',
      retryable: true,
    });
  });

  it('gives a retryable error if it refuses connections', async () => {
    await expect(accessTo(1).connect()).rejects.toMatchObject({
      code: 'cluster-api',
      message: 'The Kubernetes API on km7-s1 is not responding: nothing accepts connections on port 6443.',
      retryable: true,
    });
  });

  it('gives a retryable error if it closes connections immediately', async () => {
    const port = await listen(createTcpServer((socket) => socket.destroy()));
    await expect(accessTo(port).connect()).rejects.toMatchObject({
      message: 'The Kubernetes API on km7-s1 closed the connection. It is starting or shutting down.',
      retryable: true,
    });
  });

  it('gives a retryable error if it closes the connection during a response', async () => {
    const api = await startApi((request, response) => {
      if (request.url === '/version') return json(response, 200, {});
      response.writeHead(200, { 'content-length': '1000' }).write('{"items"');
      setTimeout(() => response.destroy(), 20);
    });
    const cluster = await accessTo(api.port).connect();
    await expect(cluster.nodes(rootContext())).rejects.toMatchObject({
      code: 'cluster-api',
      retryable: true,
    });
  });

  it('times out at the deadline, and the next request still works', async () => {
    const api = await startApi((request, response) => {
      if (request.url !== '/readyz?verbose') json(response, 200, { metadata: {}, items: [] });
    });
    const cluster = await accessTo(api.port).connect();
    const limit = { ms: 150, what: 'asking the cluster' };
    await expect(withDeadline(rootContext(), limit, (ctx) => cluster.readiness(ctx))).rejects.toMatchObject({
      code: 'deadline',
    });
    expect(await cluster.nodes(rootContext())).toEqual([]);
  });

  it('has its tunnel closed if the handshake times out', async () => {
    const port = await listen(createTcpServer((socket) => void socket.resume()));
    const { host, connect } = accessTo(port);
    const limit = { ms: 150, what: 'asking the cluster' };
    await expect(withDeadline(rootContext(), limit, (ctx) => connect(ctx))).rejects.toMatchObject({
      code: 'deadline',
    });
    expect(host.tunnels.map(({ destroyed }) => destroyed)).toEqual([true]);
  });
});

describe('an unexpected API server', () => {
  it('is rejected if its certificate is from another CA', async () => {
    const other = createAuthority('other-ca');
    onTestFinished(() => other.dispose());
    const api = await startApi(answers, other.server('IP:127.0.0.1'));
    await expect(accessTo(api.port).connect()).rejects.toMatchObject({
      code: 'cluster-api',
      message: "The Kubernetes API on km7-s1 presented a certificate that is not signed by the cluster's CA.",
      retryable: false,
    });
    expect(api.requests).toEqual([]);
  });

  it('is rejected if its certificate is for other names', async () => {
    const api = await startApi(answers, authority.server('IP:10.9.9.9,DNS:elsewhere'));
    await expect(accessTo(api.port).connect()).rejects.toThrow(
      'presented a certificate that was issued for other names',
    );
  });

  it('is rejected if its certificate has expired', async () => {
    const api = await startApi(answers, authority.server('IP:127.0.0.1', -1));
    await expect(accessTo(api.port).connect()).rejects.toThrow('presented a certificate that has expired');
  });

  it('has its kubeconfig read again after a 401', async () => {
    const api = await startApi((request, response) =>
      json(response, request.url === '/version' ? 200 : 401, { message: 'Unauthorized' }),
    );
    const { host, connect } = accessTo(api.port);
    await expect((await connect()).nodes(rootContext())).rejects.toMatchObject({
      message: 'The Kubernetes API on km7-s1 rejected the certificate from its own admin kubeconfig.',
      retryable: false,
    });
    await connect();
    expect(host.reads).toHaveLength(2);
  });

  it.each(['/api/v1/nodes/a1/proxy/stats/summary', '/apis/metrics.k8s.io/v1beta1/nodes'])(
    'keeps its session after passing on a 401 for %s',
    async (path) => {
      const api = await startApi((request, response) => json(response, request.url === path ? 401 : 200, {}));
      const { host, connect } = accessTo(api.port);
      await expect((await connect()).send(rootContext(), 'GET', path)).rejects.toMatchObject({
        detail: 'HTTP 401',
      });
      await (await connect()).send(rootContext(), 'GET', '/version');
      expect([host.reads.length, host.tunnels.length]).toEqual([1, 1]);
    },
  );

  it('is reached with the context of each request, also of one that had to wait', async () => {
    const api = await startApi((request, response) => {
      if (request.url !== '/hang') json(response, 200, {});
    });
    const { host, connect } = accessTo(api.port);
    const tunnel = vi.spyOn(host.hosts, 'tunnel');
    const stop = new AbortController();
    const background = { ...rootContext({ signal: stop.signal }), isBackground: true };
    const session = await connect(background);
    const hanging = Promise.allSettled([1, 2].map(() => session.send(background, 'GET', '/hang')));
    await expect.poll(() => api.requests).toHaveLength(3);
    const waiting = session.send(rootContext(), 'GET', '/version');
    stop.abort();
    await hanging;
    expect((await waiting).status).toBe(200);
    expect(tunnel.mock.lastCall?.[0].isBackground).toBeUndefined();
  });

  it('is rejected if its response is not a node list', async () => {
    const api = await startApi((_request, response) =>
      json(response, 200, { items: [{ metadata: { name: 7 } }] }),
    );
    const cluster = await accessTo(api.port).connect();
    await expect(cluster.nodes(rootContext())).rejects.toThrow(
      'returned an unexpected response for /api/v1/nodes?limit=500',
    );
  });

  it('is rejected if it does not use TLS', async () => {
    const port = await listen(createTcpServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')));
    await expect(accessTo(port).connect()).rejects.toThrow('failed the TLS handshake on port 6443');
  });
});

describe('a failed SSH connection', () => {
  it('counts as not ready if it is retryable, and throws otherwise', async () => {
    const api = await startApi(answers);
    const { host, connect } = accessTo(api.port);
    const cluster = await connect();
    const lost = (retryable: boolean) => {
      host.tunnels.splice(0).forEach((tunnel) => void tunnel.destroy());
      host.failure = new MusterError('host-unreachable', 'km7-s1 is gone.', { retryable });
      return cluster.readiness(rootContext());
    };
    expect(await lost(true)).toEqual({ ready: false, reason: 'km7-s1 is gone.' });
    await expect(lost(false)).rejects.toThrow('km7-s1 is gone.');
  });
});
