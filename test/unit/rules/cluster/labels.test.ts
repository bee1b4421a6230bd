import { describe, expect, it } from 'vitest';
import type { LabelPatch } from '../../../../src/shared/model/change.ts';
import {
  customLabels,
  describePatch,
  inversePatch,
  type Labelled,
  labelPatch,
  parseTaint,
  patchedTaints,
  taintText,
} from '../../../../src/shared/rules/cluster/labels.ts';

/** Words with a colon are taints; the others are labels. */
function labelled(text: string): Labelled {
  const words = text.split(' ').filter((word) => word !== '');
  return {
    labels: Object.fromEntries(words.filter((word) => !word.includes(':')).map((word) => word.split('='))),
    taints: words.filter((word) => word.includes(':')).map(parseTaint),
  };
}

/** As the API applies a merge patch. */
function patched(live: Labelled, patch: LabelPatch): Labelled {
  const labels = Object.entries({ ...live.labels, ...patch.labels }).flatMap(([key, value]) =>
    value === null ? [] : [[key, value] as const],
  );
  return { labels: Object.fromEntries(labels), taints: patchedTaints(live.taints, patch) };
}

const comparable = ({ labels, taints }: Labelled) => ({ labels, taints: taints.map(taintText).toSorted() });

describe('a label patch', () => {
  it.each([
    ['never deletes what others set', '', '', 'team=x gpu:NoSchedule', []],
    ['never deletes a label that another tool has changed since', '', 'zone=a', 'zone=b', []],
    ['is empty if the node matches', 'zone=a gpu:NoSchedule', '', 'zone=a gpu:NoSchedule', []],
    [
      'deletes what left the site file',
      '',
      'zone=a gpu:NoSchedule',
      'zone=a gpu:NoSchedule',
      ['delete label zone', 'delete taint gpu:NoSchedule'],
    ],
    [
      'restores what was changed by hand',
      'zone=a gpu:NoSchedule',
      'zone=a gpu:NoSchedule',
      'zone=b',
      ['set label zone=a', 'set taint gpu:NoSchedule'],
    ],
    ['sets a label with an empty value', 'edge=', '', '', ['set label edge=']],
  ])('%s', (_, ...[desired, managed, live, lines]) => {
    expect(describePatch(labelPatch(labelled(desired), labelled(managed), labelled(live)))).toEqual(lines);
  });

  const states = ['', 'zone=', 'zone=a'].flatMap((label) =>
    ['', 'gpu:NoSchedule', 'gpu=1:NoSchedule', 'gpu=1:NoSchedule gpu:NoExecute'].map((taints) =>
      labelled(`${label} ${taints}`),
    ),
  );
  const cases = states.flatMap((desired) =>
    states.flatMap((managed) => states.map((live) => ({ desired, managed, live }))),
  );

  it('leaves nothing to do, and one taint per key and effect, from any state', () => {
    for (const { desired, managed, live } of cases) {
      const after = patched(live, labelPatch(desired, managed, live));
      expect(describePatch(labelPatch(desired, managed, after))).toEqual([]);
      expect(new Set(after.taints.map(({ effect }) => effect)).size).toBe(after.taints.length);
    }
  });

  it('is rolled back exactly by its inverse, from any state', () => {
    for (const { desired, managed, live } of cases) {
      const patch = labelPatch(desired, managed, live);
      expect(comparable(patched(patched(live, patch), inversePatch(patch, live)))).toEqual(comparable(live));
    }
  });
});

it.each(['gpu:NoSchedule', 'example.com/gpu=a-1:NoExecute'])('parses and formats the taint %s', (text) => {
  expect(taintText(parseTaint(text))).toBe(text);
});

it.each([
  ['team=x', true],
  ['node-role.kubernetes.io/worker=true', true],
  ['topology.kubernetes.io/zone=a', true],
  ['svccontroller.k3s.cattle.io/enablelb=true', true],
  ['gpu:NoSchedule', true],
  ['kubernetes.io/hostname=a1', false],
  ['beta.kubernetes.io/os=linux', false],
  ['node-role.kubernetes.io/control-plane=true', false],
  ['k3s.io/internal-ip=10.0.0.1', false],
  ['p2p.k3s.cattle.io/enabled=true', false],
  ['node.kubernetes.io/unschedulable:NoSchedule', false],
])('%s is set again on a new Node object: %s', (text, isKept) => {
  expect(describePatch(customLabels(labelled(text)))).toHaveLength(isKept ? 1 : 0);
});
