import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { condition, ManualCluster, until } from '../lab/manual-cluster.ts';

const name = `test-pods-${process.pid}`;
const data = '/var/lib/rancher/rke2';
const image = 'rancher/mirrored-pause:3.6';

interface Pod {
  readonly name: string;
  readonly node: string;
  readonly ip: string;
}

const objects = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      tolerations: [{key: node.kubernetes.io/unreachable, effect: NoExecute, operator: Exists, tolerationSeconds: 0}]
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: web}}}
      containers:
        - {name: web, image: "${image}", args: [serve, "8080"], readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
`;

describe.skipIf(process.getuid?.() !== 0)('pods on the lab (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let manual: ManualCluster;
  const kubectl = (words: string) => manual.kubectl('server-1', words);
  const inPod = (pod: Pod, words: string) => kubectl(`exec ${pod.name} -- /workload ${words}`);

  /** Waits for two ready pods on these nodes. */
  const podsOn = (first: string, second: string) =>
    until(async () => {
      const rows = (await kubectl('get pods -o wide --no-headers'))
        .split('\n')
        .map((row) => row.split(/\s{2,}/));
      const [a, b, ...others] = rows
        .filter(([, ready, status]) => ready === '1/1' && status === 'Running')
        .map(([name = '', , , , , ip = '', node = '']) => ({ name, ip, node }))
        .toSorted((one, other) => one.node.localeCompare(other.node));
      if (a?.node !== first || b?.node !== second || others.length > 0)
        throw new Error(`pods: ${rows.join('\n')}`);
      return [a, b] as const;
    });

  /** A node loses its taints a moment after it becomes Ready or is uncordoned. Pods would avoid it until then. */
  const untainted = () =>
    until(async () =>
      expect((await manual.nodes('server-1')).flatMap(({ spec }) => spec.taints ?? [])).toEqual([]),
    );

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 1, bare: 1 });
    manual = new ManualCluster(lab, 'rke2');
    await manual.startCluster(defaultVersions.rke2, {
      'kube-controller-manager-arg': ['node-monitor-grace-period=30s', 'node-monitor-period=1s'],
    });
    await untainted();
    const applied = await lab.exec('server-1', ['rke2', 'kubectl', 'apply', '-f', '-'], { input: objects });
    expect(applied.code, applied.stderr).toBe(0);
  });

  afterAll(() => removeLab(name));

  test('a pod reaches a pod on another host, which logs its address', async () => {
    const [client, server] = await podsOn('agent-1', 'server-1');
    expect(await until(() => inPod(client, `get http://${server.ip}:8080/direct`))).toBe(`${server.name}\n`);
    expect(await kubectl(`logs ${server.name}`)).toContain(`GET /direct from ${client.ip}:`);
  });

  test('DNS resolves a Service, and the Service reaches both pods', async () => {
    const pods = await podsOn('agent-1', 'server-1');
    const clusterIp = await kubectl('get service web -o jsonpath={.spec.clusterIP}');
    expect(await until(() => inPod(pods[0], 'resolve web.default.svc.cluster.local'))).toBe(`${clusterIp}\n`);
    const answered = new Set<string>();
    await until(async () => {
      answered.add((await inPod(pods[0], 'get http://web')).trim());
      expect(answered).toEqual(new Set(pods.map((pod) => pod.name)));
    });
  });

  test('an eviction is refused until the PodDisruptionBudget allows it', async () => {
    const [pod] = await podsOn('agent-1', 'server-1');
    const drain = 'drain agent-1 --pod-selector app=web';
    await expect(kubectl(`${drain} --timeout 2s`)).rejects.toThrow(
      "would violate the pod's disruption budget",
    );
    expect((await podsOn('agent-1', 'server-1'))[0]).toEqual(pod);
    await kubectl(`patch pdb web --type merge -p '{"spec": {"minAvailable": 1}}'`);
    await kubectl(`${drain} --timeout 240s`);
    await podsOn('server-1', 'server-1');
    await kubectl('uncordon agent-1');
    await untainted();
  });

  test('pods move away from a dead node', async () => {
    const [pod] = await podsOn('server-1', 'server-1');
    await kubectl(`delete pod ${pod.name}`);
    await podsOn('agent-1', 'server-1');
    await lab.kill('agent-1');
    await podsOn('server-1', 'server-1');
  });

  test('the control plane runs as static pods, which survive a restart of the kubelet', async () => {
    const crictl = `CRI_CONFIG_FILE=${data}/agent/etc/crictl.yaml ${data}/bin/crictl`;
    const containers = () => lab.sh('server-1', `${crictl} ps -q --name '^(etcd|kube-apiserver)$' | sort`);
    const before = await containers();
    expect(before.trim().split('\n')).toHaveLength(2);
    const kubelet = await lab.sh('server-1', 'pgrep -x kubelet');
    await lab.sh('server-1', 'systemctl restart rke2-server');
    expect(await lab.sh('server-1', 'pgrep -x kubelet')).not.toBe(kubelet);
    expect(await until(() => kubectl('-n kube-system logs etcd-server-1'))).toContain(
      'ready to serve client requests',
    );
    expect(await containers()).toBe(before);
    await lab.sh(
      'server-1',
      `test -s ${data}/agent/logs/kubelet.log -a -s ${data}/agent/containerd/containerd.log`,
    );
  });

  test('a hollow node of an older minor version becomes Ready without a container runtime', async () => {
    await lab.sh('bare-1', 'echo STANDIN_HOLLOW=1 > /etc/default/standin');
    await manual.install('bare-1', 'agent', 'v1.33.8+rke2r2');
    await manual.configure('bare-1', manual.joinSettings());
    expect(await manual.start('bare-1', 'agent')).toBe(0);
    await until(async () => {
      const node = await manual.node('server-1', 'bare-1');
      expect([condition(node, 'Ready'), node.status.nodeInfo.kubeletVersion]).toEqual([
        'True/KubeletReady',
        'v1.33.8+rke2r2',
      ]);
    });
    expect((await lab.exec('bare-1', ['pgrep', 'containerd'])).stdout).toBe('');
  });
});
