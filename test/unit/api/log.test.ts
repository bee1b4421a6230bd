import { describe, expect, it } from 'vitest';
import type { InputOf, ItemOf } from '../../../src/shared/contract/contract.ts';
import type { RunUpdate } from '../../../src/shared/contract/runs.ts';
import type { RunEventBody } from '../../../src/shared/model/event.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';
import { connectClient } from '../../support/app/scripted-client.ts';

/** A run that has not progressed yet, and a connected client. */
async function idleRun() {
  const app = scriptedApp({ pace: 1_000_000 });
  const runId = app.start();
  const appendLines = (...texts: string[]) =>
    app.journal.append(
      runId,
      texts.map((text): RunEventBody => ({ type: 'log', level: 'info', phaseId: null, nodeId: null, text })),
    );
  return {
    app,
    runId,
    client: connectClient(app.handlers),
    appendLines,
    first: app.journal.lastSequence(runId) + 1,
  };
}

type Filter = InputOf<'log.matches'>['filter'];
const everyLine: Filter = { depth: 'everything', nodeId: null, phaseId: null, text: '' };

/** Collects items until a condition is true. */
function collect<T>(
  open: (onItem: (item: T) => void) => { close(): void },
  until: (items: readonly T[]) => boolean,
): Promise<readonly T[]> {
  return new Promise((resolve) => {
    const items: T[] = [];
    const stream = open((item) => {
      items.push(item);
      if (!until(items)) return;
      resolve(items);
      queueMicrotask(() => stream.close());
    });
  });
}

const onEnd = () => undefined;

describe('the log through the API', () => {
  it('reports the existing and new lines that match, and returns only those', async () => {
    const { client, runId, appendLines, first } = await idleRun();
    appendLines('token a', 'other', 'Token b', 'token c');
    const filter = { ...everyLine, text: 'token' };
    const upTo = (count: number) => (items: readonly ItemOf<'log.matches'>[]) =>
      items.flatMap(({ ranges }) => ranges).reduce((sum, [from, to]) => sum + to - from + 1, 0) >= count;
    let appended = false;
    const items = await collect<ItemOf<'log.matches'>>((onItem) => {
      const seen = (item: ItemOf<'log.matches'>) => {
        if (!appended) appendLines('no', 'token d');
        appended = true;
        onItem(item);
      };
      return client.stream('log.matches', { runId, filter }, { onItem: seen, onEnd });
    }, upTo(4));
    const ranges = items.flatMap((item) => item.ranges);
    expect(ranges).toEqual([
      [first, first],
      [first + 2, first + 3],
      [first + 5, first + 5],
    ]);
    expect(items.at(-1)).toMatchObject({ scannedTo: first + 5, lastSequence: first + 5 });
    const lines = await client.call('log.lines', { runId, ranges });
    expect(lines.map(({ body }) => (body.type === 'log' ? body.text : body.type))).toEqual([
      'token a',
      'Token b',
      'token c',
      'token d',
    ]);
  });

  it('reports a complete search when nothing matches', async () => {
    const { client, runId, app } = await idleRun();
    const filter = { ...everyLine, text: 'not in it' };
    const [item] = await collect<ItemOf<'log.matches'>>(
      (onItem) => client.stream('log.matches', { runId, filter }, { onItem, onEnd }),
      () => true,
    );
    expect(item).toMatchObject({ ranges: [], scannedTo: app.journal.lastSequence(runId) });
  });

  it.each([
    ['a range that ends before it begins', [[5, 4]]],
    ['number nought', [[0, 4]]],
    ['more lines than a window draws', [[1, 3000]]],
  ] as const)('refuses %s', async (_what, ranges) => {
    const { client, runId } = await idleRun();
    const asked = client.call('log.lines', { runId, ranges: ranges.map(([from, to]) => [from, to]) });
    await expect(asked).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('reports an unknown run as not found', async () => {
    const { client } = await idleRun();
    const ended = new Promise((resolve) => {
      const reader = { onItem: () => undefined, onEnd: resolve };
      client.stream('log.matches', { runId: 'run-x', filter: everyLine }, reader);
    });
    expect(await ended).toMatchObject({ code: 'not-found' });
  });

  it('reads the journal of a host', async () => {
    const { client, runId } = await idleRun();
    const journal = await client.call('log.nodeJournal', { runId, nodeId: 'node-km7-a1', lines: 5 });
    expect(journal).toMatchObject({ host: 'km7-a1', unit: 'rke2-agent' });
    expect(journal.lines).toHaveLength(5);
  });

  it('streams the updates of a run without log lines, but counts them', async () => {
    const { client, runId, app, appendLines, first } = await idleRun();
    const nodeId = nodeIdSchema.parse('node-km7-s1');
    appendLines('x', 'y');
    app.journal.append(runId, [{ type: 'node', nodeId, status: 'installing' }]);
    appendLines('z');
    app.journal.append(runId, [{ type: 'node', nodeId, status: 'active' }]);
    const input = { runId, afterSequence: first - 1 };
    const updates = await collect<RunUpdate>(
      (onItem) => client.stream('runs.follow', input, { onItem, onEnd }),
      (items) => (items.at(-1)?.lastSequence ?? 0) >= first + 4,
    );
    expect(updates[0]?.after).toBe(first - 1);
    expect(updates.flatMap(({ events }) => events).map(({ sequence }) => sequence)).toEqual([
      first + 2,
      first + 4,
    ]);
  });
});
