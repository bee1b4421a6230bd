import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { createLogger } from '../../../src/main/platform/log.ts';
import { GroupKiller, type KillRequest } from '../../../src/main/remote/exec/group-killer.ts';

/** A fake host that records kill commands. The test settles each of them. */
function host() {
  const requests: { readonly groups: readonly string[]; readonly answer: PromiseWithResolvers<void> }[] = [];
  const warnings: string[] = [];
  const log = createLogger({ sink: ({ text }) => warnings.push(text), redact: (text) => text });
  const killer = new GroupKiller();
  const run: KillRequest['run'] = (_ctx, argv) => {
    const answer = Promise.withResolvers<void>();
    requests.push({ groups: argv.slice(4), answer });
    return answer.promise;
  };
  const kill = (group: string, root = false) =>
    killer.kill(rootContext({ log }), { group, name: `\`sleep ${group}\``, root, run });
  return { requests, warnings, kill };
}

/** Lets pending promises settle. */
const turn = () => new Promise((resolve) => setImmediate(resolve));

describe('GroupKiller', () => {
  it('kills simultaneously cancelled commands with one command', async () => {
    const { requests, kill } = host();
    const all = ['20', '21', '22'].map((group) => kill(group));
    await turn();
    expect(requests.map(({ groups }) => groups)).toEqual([['20', '21', '22']]);
    requests[0]?.answer.resolve();
    await Promise.all(all);
  });

  it('batches requests that arrive during a kill into the next one', async () => {
    const { requests, kill } = host();
    const first = kill('20');
    await turn();
    const more = ['21', '22'].map((group) => kill(group));
    await turn();
    expect(requests).toHaveLength(1);
    requests[0]?.answer.resolve();
    await first;
    await turn();
    expect(requests.map(({ groups }) => groups)).toEqual([['20'], ['21', '22']]);
    requests[1]?.answer.resolve();
    await Promise.all(more);
  });

  it('kills root and non-root commands separately', async () => {
    const { requests, kill } = host();
    const all = [kill('20'), kill('21', true)];
    await turn();
    expect(requests.map(({ groups }) => groups)).toEqual([['20'], ['21']]);
    for (const { answer } of requests) answer.resolve();
    await Promise.all(all);
  });

  it('warns about each command if a kill fails, and continues with the next batch', async () => {
    const { requests, warnings, kill } = host();
    const all = ['20', '21'].map((group) => kill(group));
    await turn();
    const next = kill('22');
    requests[0]?.answer.reject(new Error('no answer'));
    await Promise.all(all);
    expect(warnings).toEqual([
      'Cancelled `sleep 20`, but it may still be running on the host: no answer',
      'Cancelled `sleep 21`, but it may still be running on the host: no answer',
    ]);
    await turn();
    requests[1]?.answer.resolve();
    await next;
  });

  it.each(['1', '0', '-1', '', '12 13', 'x'])('does not kill the invalid process group %j', async (group) => {
    const { requests, warnings, kill } = host();
    await kill(group);
    expect(requests).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining('its process group is unknown')]);
  });
});

describe('the kill script', () => {
  it('sends SIGTERM, then SIGKILL to processes that ignore it', async () => {
    const children = ['', 'trap "" TERM; '].map((before) =>
      spawn('sh', ['-c', `${before}echo begun; sleep 4712; sleep 4712`], {
        detached: true,
        stdio: ['ignore', 'pipe', 'ignore'],
      }),
    );
    const ends = children.map((child) => once(child, 'exit'));
    await Promise.all(children.map((child) => once(child.stdout, 'data')));
    const run: KillRequest['run'] = (_ctx, [program = '', ...rest]) =>
      new Promise((resolve, reject) =>
        execFile(program, rest, (error) => (error === null ? resolve(null) : reject(error))),
      );
    const killer = new GroupKiller();
    await Promise.all(
      children.map(({ pid }) =>
        killer.kill(rootContext(), { group: String(pid), name: 'it', root: false, run }),
      ),
    );
    expect((await Promise.all(ends)).map(([, signal]) => signal)).toEqual(['SIGTERM', 'SIGKILL']);
  });
});
