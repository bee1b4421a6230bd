import { describe, expect, it } from 'vitest';
import type { Distribution } from '../../../../src/shared/model/cluster.ts';
import type { NodeRole } from '../../../../src/shared/model/node.ts';
import { hardwareShortfalls } from '../../../../src/shared/rules/cluster/distributions.ts';

const GIB = 1024 ** 3;

describe('hardwareShortfalls', () => {
  it.each<readonly [Distribution, NodeRole, number, number, readonly string[]]>([
    ['rke2', 'server', 2, 4, []],
    ['rke2', 'server', 2, 3.7, []],
    ['rke2', 'server', 2, 3.5, ['memory']],
    ['rke2', 'server', 1, 4, ['cpus']],
    ['rke2', 'agent', 1, 1, ['cpus', 'memory']],
    ['k3s', 'server', 2, 2, []],
    ['k3s', 'server', 2, 1, ['memory']],
    ['k3s', 'agent', 1, 0.5, []],
    ['k3s', 'agent', 1, 0.4, ['memory']],
  ])('for a %s %s with %i CPUs and %f GiB, reports %j', (...[distribution, role, cpus, gib, missing]) => {
    const short = hardwareShortfalls(distribution, role, { cpus, memoryBytes: gib * GIB });
    expect(short.map(({ resource }) => resource)).toEqual(missing);
  });

  it('reports the actual and required amounts', () => {
    expect(hardwareShortfalls('rke2', 'agent', { cpus: 1, memoryBytes: GIB })).toEqual([
      { resource: 'cpus', actual: 1, required: 2 },
      { resource: 'memory', actual: GIB, required: 4 * GIB },
    ]);
  });
});
