import { describe, expect, it } from 'vitest';
import {
  type Budget,
  blockingBudgets,
  nextEvictions,
  type Pod,
  podsToEvict,
  previewDrain,
  type SelectorTerm,
  workloadsDown,
} from '../../../../src/shared/rules/cluster/drain.ts';

/** A ready pod of Deployment shop/web on a1. */
function pod(name: string, changes: Partial<Pod> = {}): Pod {
  return {
    namespace: 'shop',
    name,
    uid: name,
    nodeName: 'a1',
    labels: { app: 'web', 'pod-template-hash': 'abc' },
    owner: { kind: 'ReplicaSet', name: 'web-abc' },
    isReady: true,
    isTerminating: false,
    isFinished: false,
    hasEmptyDir: false,
    ...changes,
  };
}
const elsewhere = (changes: Partial<Pod> = {}) => pod('other', { nodeName: 'a2', ...changes });
const budget = (changes: Partial<Budget> = {}): Budget => ({
  namespace: 'shop',
  name: 'web',
  selector: [],
  disruptionsAllowed: 0,
  ...changes,
});
const namesOf = (pods: readonly Pod[]) => pods.map(({ name }) => name);

describe('a drain never evicts', () => {
  it.each<[string, Partial<Pod>]>([
    ['a pod of another node', { nodeName: 'a2' }],
    ['a pod that is not scheduled', { nodeName: null }],
    ['a pod of a DaemonSet', { owner: { kind: 'DaemonSet', name: 'cni' } }],
    ['a static pod', { owner: { kind: 'Node', name: 'a1' } }],
    ['a pod that has finished', { isFinished: true }],
  ])('%s', (_, changes) => {
    expect(podsToEvict('a1', [pod('p', changes)])).toEqual([]);
    expect(nextEvictions('a1', [pod('p', changes)])).toEqual([]);
  });
});

describe('the next evictions', () => {
  it.each<[string, readonly Pod[], readonly string[]]>([
    ['keep one ready pod if all are on the node', [pod('p'), pod('q'), pod('r')], ['p', 'q']],
    ['wait while the replacement is not ready', [pod('p'), elsewhere({ isReady: false })], []],
    ['wait while the only other pod is terminating', [pod('p'), elsewhere({ isTerminating: true })], []],
    [
      'count a newer ReplicaSet as the same Deployment',
      [
        pod('p'),
        elsewhere({
          isReady: false,
          labels: { 'pod-template-hash': 'new' },
          owner: { kind: 'ReplicaSet', name: 'web-new' },
        }),
      ],
      [],
    ],
    [
      'do not count a ready pod of another namespace',
      [pod('p'), pod('q'), elsewhere({ namespace: 'test' })],
      ['p'],
    ],
    ['include all pods once another one is ready', [pod('p'), pod('q'), elsewhere()], ['p', 'q']],
    ['include a pod that is not ready', [pod('p'), pod('q', { isReady: false })], ['q']],
    [
      'include the only pod of a workload',
      [pod('p'), elsewhere({ isFinished: true, isReady: false })],
      ['p'],
    ],
    ['omit a pod that is terminating already', [pod('p', { isTerminating: true })], []],
  ])('%s', (_, pods, names) => {
    expect(namesOf(nextEvictions('a1', pods))).toEqual(names);
  });
});

describe('the preview of a drain', () => {
  it.each<[string, Partial<Pod>, readonly string[]]>([
    ['reports a pod without a controller', { owner: null }, ['pod shop/p has no controller to recreate it']],
    ['reports an emptyDir volume', { hasEmptyDir: true }, ['pod shop/p has data in an emptyDir volume']],
    ['ignores the caches of add-ons', { hasEmptyDir: true, namespace: 'kube-system' }, []],
    [
      'ignores the instance manager of Longhorn',
      { owner: null, labels: { 'longhorn.io/component': 'instance-manager' } },
      [],
    ],
    ['ignores a pod that is terminating', { owner: null, isTerminating: true }, []],
  ])('%s', (_, changes, losses) => {
    expect(previewDrain('a1', { pods: [pod('p', changes)], budgets: [], volumes: [] }).losses).toEqual(
      losses,
    );
  });

  it('names each workload and budget once, and the volumes of the node even if no pod uses them', () => {
    const pods = [
      pod('p'),
      pod('q'),
      elsewhere(),
      pod('db-0', { owner: { kind: 'StatefulSet', name: 'db' } }),
    ];
    const volumes = [
      { claim: 'shop/here', nodeName: 'a1' },
      { claim: 'shop/there', nodeName: 'a2' },
    ];
    expect(previewDrain('a1', { pods, budgets: [budget()], volumes })).toEqual({
      workloads: ['Deployment shop/web: 2 pods', 'StatefulSet shop/db: 1 pod'],
      losses: ['volume claim shop/here is stored on this node'],
      blockingBudgets: ['shop/web'],
    });
  });
});

describe('a budget', () => {
  it.each<[string, SelectorTerm['operator'], string[], boolean]>([
    ['app', 'In', ['web', 'db'], true],
    ['app', 'In', ['db'], false],
    ['tier', 'In', ['web'], false],
    ['app', 'NotIn', ['web'], false],
    ['tier', 'NotIn', ['web'], true],
    ['app', 'Exists', [], true],
    ['constructor', 'Exists', [], false],
    ['app', 'DoesNotExist', [], false],
    ['tier', 'DoesNotExist', [], true],
  ])('with selector %s %s %j covers app=web: %s', (key, operator, values, covers) => {
    expect(blockingBudgets(pod('p'), [budget({ selector: [{ key, operator, values }] })])).toEqual(
      covers ? ['shop/web'] : [],
    );
  });

  it.each<Partial<Budget>>([{ selector: null }, { namespace: 'test' }, { disruptionsAllowed: 1 }])(
    'with %j blocks nothing',
    (changes) => {
      expect(blockingBudgets(pod('p'), [budget(changes)])).toEqual([]);
    },
  );
});

describe('after a drain, a workload', () => {
  it.each<[string, Pod, readonly Pod[], readonly string[]]>([
    [
      'is down while its new pod is not ready',
      pod('p'),
      [elsewhere({ isReady: false })],
      ['Deployment shop/web'],
    ],
    ['is up once its new pod is ready', pod('p'), [elsewhere()], []],
    ['is ignored if it was down before', pod('p', { isReady: false }), [elsewhere({ isReady: false })], []],
    ['is ignored if it has no pods left', pod('p'), [], []],
  ])('%s', (_, evicted, pods, down) => {
    expect(workloadsDown([evicted], pods)).toEqual(down);
  });
});
