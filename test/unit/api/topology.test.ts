import { describe, expect, it } from 'vitest';
import { followSaves } from '../../../src/main/api/handlers.ts';
import { createListeners } from '../../../src/main/platform/listeners.ts';
import type { TopologyDraft } from '../../../src/shared/contract/topology.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';
import type { Template } from '../../../src/shared/model/template.ts';
import { scriptedClient } from '../../support/face/scripted-client.ts';

const change = { nodeId: 'node-1', wanted: { role: 'server', isInitial: true } } as const;

describe('a topology over the wire', () => {
  it('is saved as it was drawn', async () => {
    const drafts: TopologyDraft[] = [];
    const face = scriptedClient({
      'topology.save': ({ input }) => {
        drafts.push(input);
        return { revision: 2 };
      },
    });
    const draft = { clusterId: 'cluster-1', revision: 1, changes: [change] };
    expect(await face.call('topology.save', draft)).toEqual({ revision: 2 });
    expect(drafts).toEqual([draft]);
  });

  it.each([
    ['no change', { clusterId: 'cluster-1', revision: 1, changes: [] }],
    [
      'a role that is none',
      { clusterId: 'c', revision: 1, changes: [{ ...change, wanted: { role: 'king', isInitial: true } }] },
    ],
    ['no revision', { clusterId: 'c', changes: [change] }],
    [
      'changes without end',
      { clusterId: 'c', revision: 1, changes: Array.from({ length: 5001 }, () => change) },
    ],
  ])('is refused with %s', async (_what, draft) => {
    const face = scriptedClient({ 'topology.save': () => Promise.reject(new Error('reached')) });
    // What a face of another version may send.
    await expect(face.call('topology.save', draft as never)).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('has shapes that are kept and dropped', async () => {
    const kept: Template[] = [];
    const face = scriptedClient({
      'topology.templates': () => ({ templates: kept }),
      'topology.keepTemplate': ({ input }) => {
        kept.push(input);
        return {};
      },
      'topology.dropTemplate': ({ input }) => {
        kept.splice(0, input.name === 'mast' ? 1 : 0);
        return {};
      },
    });
    const mast = { name: 'mast', servers: 3, agents: null };
    await face.call('topology.keepTemplate', mast);
    expect(await face.call('topology.templates', {})).toEqual({ templates: [mast] });
    await face.call('topology.dropTemplate', { name: 'mast' });
    expect(await face.call('topology.templates', {})).toEqual({ templates: [] });
    const bad = [
      { ...mast, servers: 0 },
      { ...mast, name: 'a\u001b[2Jb' },
      { ...mast, name: '' },
    ];
    for (const one of bad)
      await expect(face.call('topology.keepTemplate', one)).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('tells of one host what the fleet does not, and nothing of one that is not there', async () => {
    const face = scriptedClient({});
    const nodeId = nodeIdSchema.parse('node-km7-a1');
    expect(await face.call('topology.host', { nodeId })).toMatchObject({ variables: {}, findings: [] });
    const stranger = nodeIdSchema.parse('nobody');
    await expect(face.call('topology.host', { nodeId: stranger })).rejects.toMatchObject({
      code: 'not-found',
    });
  });

  it('comes back as a site file', async () => {
    const face = scriptedClient({
      'topology.siteFile': ({ input: { siteId } }) => ({ fileName: `${siteId}.yaml`, text: 'muster: 1\n' }),
    });
    expect(await face.call('topology.siteFile', { siteId: 'mill' })).toEqual({
      fileName: 'mill.yaml',
      text: 'muster: 1\n',
    });
  });

  it('says when something was recorded, for as long as somebody listens', async () => {
    const recorded = createListeners<string>();
    let listening = 0;
    const add = (listener: (at: string) => void) => {
      listening += 1;
      const stop = recorded.add(listener);
      return () => {
        listening -= 1;
        stop();
      };
    };
    const heard: string[] = [];
    const turn = () => new Promise((resolve) => setTimeout(resolve, 5));
    const open = scriptedClient({
      'topology.recorded': ({ ctx }) => followSaves({ add }, ctx.signal),
    }).stream('topology.recorded', {}, { onItem: ({ at }) => void heard.push(at), onEnd: () => undefined });
    await turn();
    recorded.tell('2026-03-01T08:00:00.000Z');
    await turn();
    expect(heard).toEqual(['2026-03-01T08:00:00.000Z']);
    expect(listening).toBe(1);
    open.close();
    await turn();
    expect(listening).toBe(0);
  });
});
