import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { condition, ManualCluster, until } from '../lab/manual-cluster.ts';

const name = `test-k3s-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const version = 'v1.34.4+k3s1';
const data = '/var/lib/rancher/k3s';

describe.skipIf(!isRoot)('the stand-in for K3s (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let manual: ManualCluster;
  let url: string;
  let token: string;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 2, agents: 1 });
    manual = new ManualCluster(lab, 'k3s');
    url = `https://${lab.host('server-1').address}:6443`;
    await Promise.all(['server-1', 'server-2'].map((host) => manual.install(host, 'server', version)));
    await manual.install('agent-1', 'agent', version);
  });

  afterAll(() => removeLab(name));

  test('runs a single server that no other can join, without cluster-init', async () => {
    await manual.configure('server-1', { token: 'one' });
    expect(await manual.start('server-1', 'server')).toBe(0);
    await until(async () =>
      expect(condition(await manual.node('server-1', 'server-1'), 'Ready')).toBe('True/KubeletReady'),
    );
    const { labels } = (await manual.node('server-1', 'server-1')).metadata;
    expect(labels).toHaveProperty(['node-role.kubernetes.io/control-plane']);
    expect(labels).not.toHaveProperty(['node-role.kubernetes.io/etcd']);
    expect(condition(await manual.node('server-1', 'server-1'), 'EtcdIsVoter')).toBe('absent');
    await manual.configure('server-2', { token: 'one', server: url });
    expect(await manual.start('server-2', 'server')).toBe(1);
    expect(await manual.journal('server-2', 'server')).toContain('/v1-k3s/server-bootstrap: 404 Not Found');
    await manual.stop('server-2', 'server');
  });

  test('cluster-init moves the single server to etcd, with its objects', async () => {
    await manual.kubectl('server-1', 'create namespace kept');
    await manual.configure('server-1', { token: 'one', 'cluster-init': true });
    await lab.sh('server-1', 'systemctl restart k3s');
    expect(await manual.kubectl('server-1', 'get namespaces -o name')).toContain('namespace/kept');
    await until(async () =>
      expect(condition(await manual.node('server-1', 'server-1'), 'EtcdIsVoter')).toBe(
        'True/MemberNotLearner',
      ),
    );
  });

  test('the supervisor shares the API port: CA hash, client certificates and status codes', async () => {
    token = (await lab.sh('server-1', `cat ${data}/server/token`)).trim();
    const served = await lab.sh('agent-1', `curl -sk ${url}/cacerts`);
    expect(token).toBe(`K10${createHash('sha256').update(served).digest('hex')}::server:one`);
    expect(await lab.sh('agent-1', `curl -sk ${url}/ping`)).toBe('pong');
    const status = `curl -sk -o /dev/null -w '%{http_code}'`;
    expect(await lab.sh('agent-1', `${status} -u server:wrong ${url}/v1-k3s/config`)).toBe('401');
    expect(await lab.sh('agent-1', `${status} -u server:one ${url}/v1-k3s/server-bootstrap`)).toBe('200');
    expect(await lab.sh('agent-1', `${status} ${url}/api/v1/nodes`)).toBe('401');
    expect(await lab.sh('server-1', 'kubectl get --raw /readyz')).toBe('ok');
  });

  test('another server and an agent join', async () => {
    await manual.configure('server-2', { token, server: url });
    expect(await manual.start('server-2', 'server')).toBe(0);
    await manual.configure('agent-1', { token, server: url });
    expect(await manual.start('agent-1', 'agent')).toBe(0);
    await until(async () => {
      const nodes = await manual.nodes('server-2');
      expect(
        nodes.map((node) => [node.metadata.name, condition(node, 'Ready'), condition(node, 'EtcdIsVoter')]),
      ).toEqual([
        ['agent-1', 'True/KubeletReady', 'absent'],
        ['server-1', 'True/KubeletReady', 'True/MemberNotLearner'],
        ['server-2', 'True/KubeletReady', 'True/MemberNotLearner'],
      ]);
      expect(nodes.map((node) => node.status.nodeInfo.kubeletVersion)).toEqual([version, version, version]);
    });
  });

  test('an agent joins with a bootstrap token and survives a change of its registration host', async () => {
    const made = (await lab.sh('server-1', 'k3s token create')).trim();
    expect(made).toMatch(/^K10[0-9a-f]{64}::[a-z0-9]{6}\.[a-z0-9]{16}$/);
    await lab.sh('agent-1', 'systemctl stop k3s-agent');
    await manual.configure('agent-1', {
      token: made,
      server: `https://${lab.host('server-2').address}:6443`,
    });
    expect(await manual.start('agent-1', 'agent')).toBe(0);
  });

  test('stops all components with the service, but not the containers', async () => {
    await lab.sh('server-2', 'systemctl stop k3s');
    expect((await lab.exec('server-2', ['pgrep', '-l', '^(kube|etcd|flannel|containerd$)'])).stdout).toBe('');
    // One of two voters is gone: without a quorum nothing can be written until it is back.
    const written = await lab.exec('server-1', [
      'k3s',
      'kubectl',
      '--request-timeout=4s',
      'create',
      'namespace',
      'late',
    ]);
    expect(written.code).not.toBe(0);
    expect(await manual.start('server-2', 'server')).toBe(0);
    // A request that timed out may still have been executed.
    await until(() =>
      lab.sh('server-1', 'k3s kubectl get namespace late || k3s kubectl create namespace late'),
    );
  });

  test('evicts and reschedules pods when a node is drained', async () => {
    await manual.kubectl('server-1', 'create deployment web --image=rancher/mirrored-pause:3.6 --replicas=4');
    await until(async () =>
      expect((await manual.kubectl('server-1', 'get pods -o wide')).match(/Running/g)?.length).toBe(4),
    );
    await manual.kubectl('server-1', 'drain agent-1 --timeout=240s');
    await until(async () => {
      const pods = await manual.kubectl('server-1', 'get pods -o wide');
      expect(pods).not.toContain('agent-1');
      expect(pods.match(/Running/g)?.length).toBe(4);
    });
  });

  test('shows a powered-off node as unknown after the grace period', async () => {
    await lab.kill('agent-1');
    await until(async () =>
      expect(condition(await manual.node('server-1', 'agent-1'), 'Ready')).toBe('Unknown/NodeStatusUnknown'),
    );
    await lab.boot('agent-1');
    await lab.sh('agent-1', 'systemctl start k3s-agent');
    await until(async () =>
      expect(condition(await manual.node('server-1', 'agent-1'), 'Ready')).toBe('True/KubeletReady'),
    );
  });

  test('uninstall removes all but the node password', async () => {
    await lab.sh('agent-1', 'k3s-agent-uninstall.sh');
    const left = await lab.exec('agent-1', [
      'sh',
      '-c',
      'find /etc/rancher /var/lib/rancher /usr/local/bin /run/k3s -type f',
    ]);
    expect(left.stdout).toBe('/etc/rancher/node/password\n');
    expect((await lab.exec('agent-1', ['pgrep', '-fl', 'rancher|containerd-shim|/workload'])).stdout).toBe(
      '',
    );
    expect((await lab.exec('agent-1', ['k3s-agent-uninstall.sh'])).code).not.toBe(0);
  });
});
