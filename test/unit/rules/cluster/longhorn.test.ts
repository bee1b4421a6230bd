import { expect, it } from 'vitest';
import { planMoves } from '../../../../src/shared/rules/cluster/longhorn.ts';

it.each([
  [[100], ['s1', 'a1']],
  [[130], ['s1', 's1']],
  [
    [100, 100],
    ['s1', 's1'],
  ],
])('moves two replicas of 60 bytes only as far as disks with %j bytes free have room', (free, expected) => {
  const names = ['db', 'logs'];
  const { replicas } = planMoves(['a1'], {
    volumes: names.map((name) => ({
      name,
      claim: null,
      replicaCount: 1,
      usedBytes: 60,
      nodeTags: [],
      diskTags: [],
      isPinned: false,
    })),
    replicas: names.map((name) => ({
      namespace: 'ns',
      name,
      volume: name,
      nodeName: 'a1',
      isHealthy: true,
      isRebuilding: false,
      hasData: true,
    })),
    staying: new Set(['s1']),
    schedulable: [
      { name: 's1', tags: [], disks: free.map((availableBytes) => ({ tags: [], availableBytes })) },
    ],
  });
  expect(replicas.map(({ nodeName }) => nodeName)).toEqual(expected);
});
