import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Document } from 'yaml';
import { faults } from '../lab/faults.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor } from '../support/cli-lab.ts';
import type { MusterCli } from '../support/muster-cli.ts';

const name = `test-interface-${process.pid}`;
const manifests = '/var/lib/rancher/rke2/server/manifests';

// Phases have their own deadlines. This timeout only allows for a busy machine.
vi.setConfig({ testTimeout: 600_000 });

/** The tests build on each other. */
describe.skipIf(process.getuid?.() !== 0)(
  'RKE2 with a second interface (skipped without root: hosts need it)',
  () => {
    let lab: Lab;
    let cli: MusterCli;

    /** The node's name has dots, so that the same install also shows its line in /etc/hosts. */
    async function up(files?: object, exitCode = 0): Promise<string> {
      const edit = (file: Document) => {
        file.setIn(['hosts', 's1.site'], file.getIn(['hosts', 'server-1']));
        file.deleteIn(['hosts', 'server-1']);
        file.setIn(['clusters', 'edge', 'servers'], { 's1.site': { initial: true } });
        if (files !== undefined) file.setIn(['clusters', 'edge', 'files'], files);
      };
      const { code, stdout, stderr } = await cli.run([
        'up',
        await siteFor(lab, cli, { distribution: 'rke2', edit }),
      ]);
      expect(code, stdout + stderr).toBe(exitCode);
      return stdout;
    }

    beforeAll(async () => {
      lab = await createLab({ name, servers: 1, agents: 0 });
      cli = await cliFor(lab);
      await lab.sh('server-1', faults['other-default-route'].apply);
    });
    afterAll(async () => {
      await cli?.dispose();
      await removeLab(name);
    });

    test('gets a HelmChartConfig for canal, and keeps it', async () => {
      await up();
      expect(await up()).toContain('No changes');
      expect(await lab.sh('server-1', `cat ${manifests}/muster-*`)).toContain('{"flannel":{"iface":"eth0"}}');
    });

    test('resolves the short form of its name', async () => {
      expect(await lab.sh('server-1', 'getent hosts s1')).toMatch(/ s1\.site s1$/m);
    });

    test("loses Muster's manifest only when the site file gets its own with an interface", async () => {
      const own = 'kind: HelmChartConfig\nmetadata: {name: rke2-canal}\n';
      expect(await up({ 'manifests/canal.yaml': own }, 3)).toContain('the pod network uses eth0');
      await up({ 'manifests/canal.yaml': `${own}spec: {valuesContent: 'flannel: {iface: eth0}'}\n` });
      expect(await lab.sh('server-1', `ls ${manifests}`)).toBe('canal.yaml\n');
    });
  },
);
