import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { condition, ManualCluster, until } from '../lab/manual-cluster.ts';

const name = `test-fault-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const version = 'v1.34.4+rke2r1';

describe.skipIf(!isRoot)('faults of the stand-in for RKE2 (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let manual: ManualCluster;
  let url: string;

  const refused = async (text: string) => {
    expect(await manual.start('server-2', 'server')).toBe(1);
    expect(await manual.journal('server-2', 'server')).toContain(text);
    await manual.stop('server-2', 'server');
  };

  beforeAll(async () => {
    lab = await createLab({ name, servers: 2, agents: 0 });
    manual = new ManualCluster(lab, 'rke2');
    url = `https://${lab.host('server-1').address}:9345`;
    await Promise.all(['server-1', 'server-2'].map((host) => manual.install(host, 'server', version)));
  });

  afterAll(() => removeLab(name));

  test('reports a refused connection if the server has not started', async () => {
    await manual.configure('server-2', { token: 'one', server: url });
    const { address } = lab.host('server-1');
    await refused(
      `failed to get CA certs: Get \\"${url}/cacerts\\": dial tcp ${address}:9345: connect: connection refused`,
    );
  });

  test('drop-ins win over config.yaml, append with a plus, and a data directory may be elsewhere', async () => {
    await manual.configure('server-1', {
      token: 'one',
      'data-dir': '/srv/cluster',
      'node-name': 'wrong',
      'node-label': ['a=1'],
    });
    await lab.sh(
      'server-1',
      `mkdir -p /etc/rancher/rke2/config.yaml.d /srv/cluster/agent && mv /var/lib/rancher/rke2/agent/images /srv/cluster/agent/
       printf 'node-name: first\\nnode-label+: [b=2]\\n' > /etc/rancher/rke2/config.yaml.d/50-site.yaml`,
    );
    expect(await manual.start('server-1', 'server')).toBe(0);
    const node = await until(async () => {
      const found = await manual.node('server-1', 'first');
      expect(condition(found, 'EtcdIsVoter')).toBe('True/MemberNotLearner');
      return found;
    });
    expect(node.metadata.labels).toMatchObject({ a: '1', b: '2' });
    expect(await lab.sh('server-1', 'ls /var/lib/rancher 2>/dev/null; readlink /srv/cluster/bin')).toMatch(
      /^(rke2\n)?\/srv\/cluster\/data\/v1\.34\.4-rke2r1-/,
    );
  });

  test("lists the certificate's names if the requested one is missing", async () => {
    await lab.sh('server-2', `echo '${lab.host('server-1').address} vip.example' >> /etc/hosts`);
    await manual.configure('server-2', { token: 'one', server: 'https://vip.example:9345' });
    await refused(
      `x509: certificate is valid for ${lab.host('server-1').address}, 127.0.0.1, localhost, first, server-1,`,
    );
  });

  test('refuses the name of another server', async () => {
    await manual.configure('server-2', { token: 'one', server: url, 'node-name': 'first' });
    await refused(
      'etcd cluster join failed: duplicate node name found, please use a unique name for this node',
    );
    await lab.sh('server-2', 'rke2-killall.sh 2>/dev/null; rm -rf /var/lib/rancher/rke2/server');
  });

  test('fails to find an address without a default route', async () => {
    const route = (await lab.sh('server-2', 'ip route show default')).trim();
    await lab.sh('server-2', `ip route del ${route}`);
    await manual.configure('server-2', { token: 'one', server: url });
    await refused('no default routes found in \\"/proc/net/route\\"');
    await lab.sh('server-2', `ip route add ${route}`);
  });

  test('fails to start if the supervisor port is in use', async () => {
    await lab.sh('server-2', 'systemd-run --unit=squatter nc -lk 9345');
    await refused('listen tcp 0.0.0.0:9345: bind: address already in use');
    await lab.sh('server-2', 'systemctl stop squatter');
  });

  test('refuses a malformed configuration, an http address and an old profile', async () => {
    await manual.configure('server-2', { token: 'one', server: 'http://x:9345' });
    await refused('only https:// URLs are supported, invalid scheme');
    await manual.configure('server-2', { token: 'one', profile: 'cis-1.23' });
    await refused('invalid value provided for --profile flag: cis-1.23');
    await lab.sh('server-2', "printf 'token: [\\n' > /etc/rancher/rke2/config.yaml");
    await refused('failed to load config file /etc/rancher/rke2/config.yaml: yaml:');
  });

  test('imports an archive that is added at runtime, reports a broken one, and ignores a list', async () => {
    const images = '/srv/cluster/agent/images';
    await lab.sh(
      'server-1',
      `cp ${images}/rke2-images-calico.linux-amd64.tar.zst ${images}/late.tar.zst; echo x > ${images}/broken.tar.zst; echo docker.io/a/b:1 > ${images}/list.txt`,
    );
    await until(async () => {
      const journal = await manual.journal('server-1', 'server');
      expect(journal).toContain(`Imported images from ${images}/late.tar.zst`);
      expect(journal).toContain(`Error encountered while importing ${images}/broken.tar.zst`);
      expect(journal).toContain('failed to pull image docker.io/a/b:1');
    });
    expect(
      await lab.sh(
        'server-1',
        'CRI_CONFIG_FILE=/srv/cluster/agent/etc/crictl.yaml /srv/cluster/bin/crictl images',
      ),
    ).toContain('rancher/mirrored-calico-node');
  });

  test('refuses a token or address that does not match its data', async () => {
    await manual.stop('server-1', 'server');
    await manual.configure('server-1', { token: 'two', 'data-dir': '/srv/cluster' });
    expect(await manual.start('server-1', 'server')).toBe(1);
    expect(await manual.journal('server-1', 'server')).toContain(
      'bootstrap data already found and encrypted with different token',
    );
    await manual.stop('server-1', 'server');
    await manual.configure('server-1', { token: 'one', 'data-dir': '/srv/cluster', 'node-ip': '127.0.0.5' });
    expect(await manual.start('server-1', 'server')).toBe(1);
    expect(await manual.journal('server-1', 'server')).toContain(
      'this server is not a member of the etcd cluster. Found [first-',
    );
    await manual.stop('server-1', 'server');
  });

  test('removes a custom data directory on uninstall', async () => {
    const output = await lab.exec('server-1', ['sh', '-c', 'RKE2_DATA_DIR=/srv/cluster rke2-uninstall.sh']);
    expect(output.code).toBe(0);
    expect((await lab.exec('server-1', ['pgrep', '-fl', 'cluster|containerd-shim|/workload'])).stdout).toBe(
      '',
    );
    expect((await lab.exec('server-1', ['ls', '/srv/cluster'])).code).not.toBe(0);
  });
});
