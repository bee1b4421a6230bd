import { describe, expect, it } from 'vitest';
import { unitActive } from '../../../src/main/orchestrator/waits/distribution-running.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import type { ReadRunner } from '../../../src/main/ports/hosts.ts';
import { nodeRow } from '../../support/descriptions.ts';

const starting = 'Starting rke2-server.service - Rancher Kubernetes Engine v2 (server)...';
const stopped = 'Stopped rke2-server.service - Rancher Kubernetes Engine v2 (server).';
const scheduled = 'rke2-server.service: Scheduled restart job, restart counter is at 7.';
const exited = [
  'rke2-server.service: Main process exited, code=exited, status=1/FAILURE',
  "rke2-server.service: Failed with result 'exit-code'.",
  'Failed to start rke2-server.service - Rancher Kubernetes Engine v2 (server).',
];
const refused = 'failed to get CA certs: Get https://10.0.0.1:9345/cacerts: connect: connection refused';

function logged(level: string, message: string, second = 0): string {
  const time = new Date(Date.UTC(2026, 2, 1, 23, 59, 30 + second)).toISOString();
  return `time="${time}" level=${level} msg="${message}"`;
}

/** A requested start and automatic restarts, each of which logs these lines and exits. */
function loop(exits: number, ...lines: string[]): string[] {
  return Array.from({ length: exits }, () => [scheduled, stopped, starting, ...lines, ...exited])
    .flat()
    .slice(2);
}

/** @param states `ActiveState/SubState` for each query. The last one stays. */
async function check(journal: readonly string[], ...states: string[]) {
  const runner: ReadRunner = {
    target: { name: 's2' } as HostTarget,
    read: async (_ctx, { argv }) => {
      const output = (stdout: string) => ({ exitCode: 0, stdout, stderr: '' });
      if (argv[0] === 'systemctl') {
        const [active, sub] = ((states.length > 1 ? states.shift() : states[0]) ?? '').split('/');
        return output(
          `LoadState=loaded\nActiveState=${active}\nSubState=${sub}\nInvocationID=${'a'.repeat(32)}`,
        );
      }
      if (!argv.at(-1)?.startsWith('_SYSTEMD_INVOCATION_ID')) return output(journal.join('\n'));
      const own = journal
        .slice(journal.lastIndexOf(starting) + 1)
        .filter((line) => !line.includes('.service'));
      return output(own.join('\n'));
    },
  };
  return unitActive(rootContext(), { runner, node: nodeRow('s2', 'server'), unit: 'rke2-server', since: 1 });
}

const running = 'activating/start';
const restarting = 'activating/auto-restart';

function failedWith(message: string, line: string) {
  return {
    state: 'failed',
    error: { message: expect.stringContaining(message), detail: expect.stringContaining(line) },
  };
}

describe('a unit that is starting', () => {
  it('shows the line, the cause and the fix of a known problem', async () => {
    expect(await check([logged('error', refused)], running)).toMatchObject({
      reason: expect.stringMatching(/connection refused\. The node cannot reach .* no firewall/),
      fix: expect.stringContaining('no firewall'),
    });
  });

  it.each([
    ['etcdserver: no leader', 'Start the other servers'],
    ['Kubelet exited: exit status 1', "kubelet's extra flags"],
  ])('explains "%s" only once it persists', async (message, fix) => {
    const at = (...seconds: number[]) =>
      check(
        seconds.map((second) => logged('info', message, second)),
        running,
      );
    const unexplained = { state: 'pending', waitingFor: 'rke2-server on s2', reason: message };
    expect(await at(0, 1, 2, 3, 4)).toEqual(unexplained);
    expect(await at(0, 60)).toEqual(unexplained);
    expect(await at(0, 30, 60)).toMatchObject({
      reason: expect.stringContaining(fix),
      fix: expect.stringContaining(fix),
    });
  });

  it.each([
    ['a known problem at level info', 'etcdserver: too many learner members in cluster', 1],
    ['later progress', 'Running kubelet', 45],
  ])('prefers %s to an older error', async (_what, message, second) => {
    const journal = [logged('error', refused), logged('info', message, second)];
    expect(await check(journal, running)).toMatchObject({ reason: message });
  });

  it('fails when its kubelet keeps exiting, but not once that has stopped', async () => {
    const exits = [0, 5, 10, 15, 20, 25].map((second) =>
      logged('error', 'Kubelet exited: exit status 1', second),
    );
    expect(await check(exits, running)).toMatchObject(
      failedWith('kubelet is in a crash loop', 'exit status 1'),
    );
    expect(await check([...exits, logged('info', 'Running kubelet', 70)], running)).toMatchObject({
      state: 'pending',
    });
  });

  it('shows its state if it has logged only normal warnings', async () => {
    const journal = [
      logged('warning', 'not running in CIS mode'),
      logged('error', 'remote error: tls: bad certificate'),
    ];
    expect(await check(journal, running)).toMatchObject({ reason: 'activating (start)' });
  });
});

describe('a unit that keeps exiting', () => {
  it.each([
    ['an unknown error', [logged('fatal', 'boom')], 'boom'],
    ['a panic', ['panic: nil map', 'goroutine 1 [running]:'], 'panic: nil map'],
    ['no message', [logged('warning', 'not running in CIS mode')], 'status=1/FAILURE'],
    [
      'an error after it was ready',
      [logged('info', 'rke2 is up and running'), logged('fatal', 'boom')],
      'boom',
    ],
    ['a component that exits', [logged('error', 'Shutdown request received: apiserver exited')], 'apiserver'],
  ])('fails at the third exit with %s', async (_what, lines, shown) => {
    expect((await check(loop(2, ...lines), restarting)).state).toBe('pending');
    expect(await check(loop(3, ...lines), restarting)).toMatchObject(failedWith('exited 3 times', shown));
  });

  it.each([refused, 'Shutdown request received: cloud-controller-manager exited: unable to load configmap'])(
    'gets 30 starts after "%s"',
    async (message) => {
      expect((await check(loop(29, logged('fatal', message)), restarting)).state).toBe('pending');
      expect(await check(loop(30, logged('fatal', message)), restarting)).toMatchObject(
        failedWith('crash loop', message),
      );
    },
  );

  it('is not blamed for exits before the requested restart', async () => {
    const journal = [...loop(5, logged('fatal', 'old')), stopped, ...loop(1, logged('fatal', 'new'))];
    expect(await check(journal, restarting)).toMatchObject({ state: 'pending', reason: 'new' });
  });

  it('may finish a start that is in progress', async () => {
    const journal = [...loop(3, logged('fatal', 'boom')), scheduled, starting];
    expect((await check(journal, restarting)).state).toBe('pending');
  });
});

describe('a unit that is not running', () => {
  it('fails if it was stopped after this run started it', async () => {
    const journal = [starting, logged('info', 'Shutting down'), stopped];
    expect(await check(journal, 'inactive/dead')).toMatchObject(failedWith('has stopped', 'Shutting down'));
  });

  it('fails if systemd refuses to start it', async () => {
    const journal = ['rke2-server.service: Start request repeated too quickly.'];
    expect(await check(journal, 'failed/failed')).toMatchObject(failedWith('has stopped', 'too quickly'));
  });

  it.each([
    ['a start', [], ['failed/failed']],
    ['a restart', [scheduled, starting, ...exited, stopped], ['inactive/dead']],
    ['a start that begins during the check', [starting], ['inactive/dead', running]],
  ])('is pending while %s is queued', async (_what, journal, states) => {
    expect((await check(journal, ...states)).state).toBe('pending');
  });
});
