import { describe, expect, it } from 'vitest';
import { followSaves } from '../../../src/main/api/handlers.ts';
import { createListeners } from '../../../src/main/platform/listeners.ts';
import type { TopologyDraft } from '../../../src/shared/contract/topology.ts';
import type { Template } from '../../../src/shared/model/cluster.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedClient } from '../../support/app/scripted-client.ts';

const change = { nodeId: 'node-1', desired: { role: 'server', isInitial: true } } as const;

describe('a topology through the API', () => {
  it('is saved from a draft', async () => {
    const drafts: TopologyDraft[] = [];
    const api = scriptedClient({
      'topology.save': ({ input }) => {
        drafts.push(input);
        return { revision: 2 };
      },
    });
    const draft = { clusterId: 'cluster-1', revision: 1, changes: [change] };
    expect(await api.call('topology.save', draft)).toEqual({ revision: 2 });
    expect(drafts).toEqual([draft]);
  });

  it.each([
    ['no change', { clusterId: 'cluster-1', revision: 1, changes: [] }],
    [
      'a role that is none',
      { clusterId: 'c', revision: 1, changes: [{ ...change, desired: { role: 'king', isInitial: true } }] },
    ],
    ['no revision', { clusterId: 'c', changes: [change] }],
    [
      'changes without end',
      { clusterId: 'c', revision: 1, changes: Array.from({ length: 5001 }, () => change) },
    ],
  ])('is refused with %s', async (_what, draft) => {
    const api = scriptedClient({ 'topology.save': () => Promise.reject(new Error('reached')) });
    // A front end of another version could send this.
    await expect(api.call('topology.save', draft as never)).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('saves and deletes templates', async () => {
    const kept: Template[] = [];
    const api = scriptedClient({
      'topology.templates': () => ({ templates: kept }),
      'topology.saveTemplate': ({ input }) => {
        kept.push(input);
        return {};
      },
      'topology.deleteTemplate': ({ input }) => {
        kept.splice(0, input.name === 'mast' ? 1 : 0);
        return {};
      },
    });
    const mast = { name: 'mast', servers: 3, agents: null };
    await api.call('topology.saveTemplate', mast);
    expect(await api.call('topology.templates', {})).toEqual({ templates: [mast] });
    await api.call('topology.deleteTemplate', { name: 'mast' });
    expect(await api.call('topology.templates', {})).toEqual({ templates: [] });
    const bad = [
      { ...mast, servers: 0 },
      { ...mast, name: 'a\u001b[2Jb' },
      { ...mast, name: '' },
    ];
    for (const one of bad)
      await expect(api.call('topology.saveTemplate', one)).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('returns the details of a host, and fails for an unknown host', async () => {
    const api = scriptedClient({});
    const nodeId = nodeIdSchema.parse('node-km7-a1');
    expect(await api.call('topology.host', { nodeId })).toMatchObject({ variables: {}, findings: [] });
    const stranger = nodeIdSchema.parse('nobody');
    await expect(api.call('topology.host', { nodeId: stranger })).rejects.toMatchObject({
      code: 'not-found',
    });
  });

  it('is exported as a site file', async () => {
    const api = scriptedClient({
      'topology.siteFile': ({ input: { siteId } }) => ({ fileName: `${siteId}.yaml`, text: 'muster: 1\n' }),
    });
    expect(await api.call('topology.siteFile', { siteId: 'mill' })).toEqual({
      fileName: 'mill.yaml',
      text: 'muster: 1\n',
    });
  });

  it('notifies listeners of each save', async () => {
    const saves = createListeners<string>();
    let listening = 0;
    const add = (listener: (at: string) => void) => {
      listening += 1;
      const stop = saves.add(listener);
      return () => {
        listening -= 1;
        stop();
      };
    };
    const received: string[] = [];
    const turn = () => new Promise((resolve) => setTimeout(resolve, 5));
    const open = scriptedClient({
      'sites.saved': ({ ctx }) => followSaves({ add }, ctx.signal),
    }).stream('sites.saved', {}, { onItem: ({ at }) => void received.push(at), onEnd: () => undefined });
    await turn();
    saves.emit('2026-03-01T08:00:00.000Z');
    await turn();
    expect(received).toEqual(['2026-03-01T08:00:00.000Z']);
    expect(listening).toBe(1);
    open.close();
    await turn();
    expect(listening).toBe(0);
  });
});
