import { describe, expect, it } from 'vitest';
import { deployWorkload } from '../../../scripts/demo-workload.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { RunResult } from '../../lab/run-command.ts';

const printed = (stdout: string): RunResult => ({ code: 0, stdout, stderr: '' });
const failed = (stderr: string): RunResult => ({ code: 1, stdout: '', stderr });
const ready = printed('agent-1   Ready   <none>\nserver-1   Ready   control-plane\n');

/** A cluster whose kubectl gives these answers, in order. */
function answering(...answers: RunResult[]) {
  const kubectl = async () => answers.shift() ?? failed('unexpected command');
  return { nodes: ['server-1', 'agent-1'], kubectl, timeoutMinutes: 0 };
}

describe("the demo's workload", () => {
  it.each([
    ['K3s is not installed', failed('k3s: not found'), 'K3s is not installed yet'],
    ['a node is missing', printed('server-1   Ready\n'), 'not Ready: agent-1'],
    ['a node is not Ready', printed('agent-1   Ready\nserver-1   NotReady\n'), 'not Ready: server-1'],
  ])('gives up at the deadline if %s', async (_, nodes, reason) => {
    await expect(deployWorkload(rootContext(), answering(nodes))).rejects.toThrow(
      `not ready after 0 min (${reason}`,
    );
  });

  it('says what it waits for, and stops waiting when it is cancelled', async () => {
    const stop = new AbortController();
    const texts: string[] = [];
    const ctx = rootContext({
      signal: stop.signal,
      progress: ({ text }) => {
        texts.push(text);
        stop.abort();
      },
    });
    const cluster = { ...answering(printed('server-1   Ready\n')), timeoutMinutes: 5 };
    await expect(deployWorkload(ctx, cluster)).rejects.toThrow('aborted');
    expect(texts).toEqual(['waiting up to 5 min for the cluster (not Ready: agent-1)']);
  });

  it('reports a rejected deployment instead of retrying it', async () => {
    await expect(deployWorkload(rootContext(), answering(ready, failed('forbidden')))).rejects.toThrow(
      'Cannot create the workload: forbidden',
    );
  });

  it('fails with the status of the pods if they do not start', async () => {
    const cluster = answering(ready, printed('created'), failed('timed out'), printed('demo-1 ErrImagePull'));
    await expect(deployWorkload(rootContext(), cluster)).rejects.toThrow(
      'pods did not start: timed out\ndemo-1 ErrImagePull',
    );
  });
});
