import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openLab, removeLab } from '../lab/lab.ts';
import { processesOf, standInBundle } from '../support/cli-lab.ts';
import { traces } from './lab-traces.ts';

const name = `test-demo-${process.pid}`;
const isRoot = process.getuid?.() === 0;

/** Starts the demo on a terminal, because it only stays open on one. Without a display, the app prints a link. */
function startDemo(temporary: string) {
  // A new build would replace the CLI while other tests run it.
  const command = `exec "$NODE" scripts/demo.ts --stand-in --no-build --name ${name}`;
  const child = spawn('script', ['--quiet', '--return', '--command', command, '/dev/null'], {
    cwd: join(import.meta.dirname, '../..'),
    env: { PATH: process.env.PATH, ...labSettings(), NODE: process.execPath, TMPDIR: temporary },
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  const ended = once(child, 'close');
  return {
    ended,
    output: () => output,
    hasEnded: () => child.exitCode !== null || child.signalCode !== null,
    /** The terminal sends SIGINT to the demo and to the programs it started. */
    pressCtrlC: () => child.stdin.write('\x03'),
  };
}

function labSettings(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([key]) => key.startsWith('MUSTER_LAB_')));
}

describe.skipIf(!isRoot)('the demo (skipped without root: hosts need it)', () => {
  test('runs a workload on a ready cluster, and leaves nothing behind after Ctrl-C', async () => {
    // If Kubernetes is not built yet, the demo leaves the install to the user.
    await standInBundle('k3s');
    const temporary = await mkdtemp(join(tmpdir(), 'muster-test-'));
    const demo = startDemo(temporary);
    onTestFinished(async () => {
      if (!demo.hasEnded()) demo.pressCtrlC();
      await demo.ended;
      await removeLab(name);
      await rm(temporary, { recursive: true, force: true });
    });

    const appLink = /opening the app.*http:\/\//s;
    await expect.poll(() => demo.hasEnded() || appLink.test(demo.output()), { timeout: 600_000 }).toBe(true);
    expect(demo.output()).toContain('The cluster is ready, and a workload runs in it');
    expect(demo.hasEnded(), demo.output()).toBe(false);
    const lab = await openLab(name);
    const statuses = (kind: string, column: number) =>
      lab.sh('server-1', `k3s kubectl get ${kind} --no-headers | awk '{ print $${column} }'`);
    expect(await statuses('nodes', 2)).toBe('Ready\n'.repeat(3));
    expect(await statuses('pods', 3)).toBe('Running\n'.repeat(3));
    // The checks after Ctrl-C prove something only if they find the running demo.
    expect(await traces(name)).toContain(`muster.${name}.server-1`);
    expect(await readdir(temporary)).not.toEqual([]);
    expect(await processesOf({ temporary })).not.toEqual([]);

    demo.pressCtrlC();
    expect(await demo.ended, demo.output()).toEqual([0, null]);
    expect.soft(await traces(name)).toEqual([]);
    expect.soft(await readdir(temporary)).toEqual([]);
    expect.soft(await processesOf({ temporary })).toEqual([]);
  });
});
