import { expect, it } from 'vitest';
import type { ChangeAction, NodeChange } from '../../../src/shared/model/change.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { changeLines } from '../../../src/shared/words/changes.ts';

function change(action: ChangeAction, hostname: string, rest: Partial<NodeChange> = {}): NodeChange {
  return {
    action,
    nodeId: nodeIdSchema.parse(hostname),
    hostname,
    role: 'agent',
    details: [],
    etcd: null,
    ...rest,
  };
}

it.each<[ChangeAction, readonly string[]]>([
  ['remove', ['  - a1: drain and remove agent', '  - a2: drain and remove agent']],
  ['remove-dead', ['  - a1: remove dead agent', '  - a2: remove dead agent']],
  ['join', ['  + a1, a2: join as agent']],
  ['restart', ['  ~ a1, a2: restart']],
])('lists equal changes in one row, unless they remove nodes: %s', (action, lines) => {
  expect(changeLines([change(action, 'a1'), change(action, 'a2')])).toEqual(lines);
});

it('keeps the order, and separates changes with other details', () => {
  expect(
    changeLines([
      change('restart', 'a1'),
      change('restart', 'a2', { details: ['x: 1 → 2'] }),
      change('restart', 'a3'),
    ]),
  ).toEqual(['  ~ a1: restart', '  ~ a2: restart', '      x: 1 → 2', '  ~ a3: restart']);
});

it('shows the quorum after each change to a server', () => {
  const server = (name: string, voters: number) =>
    change('join', name, { role: 'server', etcd: { voters, healthy: voters } });
  expect(changeLines([server('s1', 1), server('s2', 2)])).toEqual([
    '  + s1: join as server',
    '      etcd afterwards: 1 of 1 voter healthy, quorum needs 1',
    '  + s2: join as server',
    '      etcd afterwards: 2 of 2 voters healthy, quorum needs 2',
  ]);
});
