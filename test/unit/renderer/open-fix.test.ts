import { describe, expect, it, vi } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import { openFix } from '../../../src/renderer/app/open-fix.ts';
import { createTopologyStore } from '../../../src/renderer/stores/view/topology-store.ts';
import { clusterIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

const km7 = clusterIdSchema.parse('cluster-km7');

describe('openFix', () => {
  it('verifies only the keys of hosts in that cluster, with their jump hosts first', () => {
    const known = fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);
    const gate = known.nodes.find(({ hostname }) => hostname === 'km7-h7')?.id ?? null;
    const nodes = known.nodes.map((node) =>
      node.hostname === 'km7-s2' ? { ...node, jumpHostId: gate } : { ...node, jumpHostId: null },
    );
    const onOpenDialog = vi.fn();
    openFix(
      { kind: 'contact', hosts: ['km7-s2', 'cam-s1'] },
      {
        clusterId: km7,
        fleet: { ...known, nodes },
        draftOf: () => createTopologyStore({ read: () => null, write: () => undefined }),
        onOpenDialog,
      },
    );
    const named = (hostname: string) => expect.objectContaining({ hostname });
    expect(onOpenDialog).toHaveBeenCalledExactlyOnceWith({
      kind: 'contact',
      nodes: [named('km7-h7'), named('km7-s2')],
    });
  });
});
