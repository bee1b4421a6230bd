import { describe, expect, it } from 'vitest';
import { limitedBatches, resolveLimit } from '../../../src/main/orchestrator/engine/limit.ts';
import type { Desired, ReadTools, Step } from '../../../src/main/orchestrator/engine/phase.ts';
import { install } from '../../../src/main/orchestrator/operations/converge/index.ts';
import { verifyCluster } from '../../../src/main/orchestrator/operations/converge/verify-cluster.ts';
import { uninstall } from '../../../src/main/orchestrator/operations/uninstall/index.ts';
import { otherEmptyServers, serverMayJoin } from '../../../src/main/orchestrator/phases/distribution-node.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { HostFacts } from '../../../src/shared/model/facts.ts';
import { checkLimit } from '../../../src/shared/rules/preflight/limit.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { etcdAnswers } from '../../support/etcd-answers.ts';
import { sampleFacts } from '../../support/site-samples.ts';

const s1 = nodeRow('s1', 'server', { isInitial: true, status: 'active' });
const s2 = nodeRow('s2', 'server', { status: 'failed', facts: sampleFacts() });
const s3 = nodeRow('s3', 'server');
const nodes = [s1, s2, s3, nodeRow('a1', 'agent'), nodeRow('a2', 'agent')];
const targets = new Map(nodes.map(({ id, hostname }) => [id, { name: hostname }]));
const desiredWith = (limit?: string[]) =>
  ({ cluster: clusterRow(), nodes, bundle: null, targets, limit }) as unknown as Desired;

describe('a limit', () => {
  it('expands groups and removes duplicates', () => {
    expect(resolveLimit(install, desiredWith(), ['agents', 'a1', 's3'])).toEqual(['s3', 'a1', 'a2']);
  });

  it('is refused for an uninstall, which would delete the secrets of the remaining nodes', () => {
    expect(() => resolveLimit(uninstall, desiredWith(), ['a1'])).toThrow(
      'deletes the whole cluster and cannot be limited',
    );
  });

  it('only checks the other hosts, and makes the first selected agent the canary', () => {
    const steps = install.phases.flatMap((phase) =>
      limitedBatches(phase, desiredWith(['a2']))
        .flat()
        .map(({ id }) => id),
    );
    expect(steps).toContain('join-first-agent/a2');
    expect(steps.filter((id) => /\/(s1|a1)$/.test(id))).toEqual([
      'connect/s1',
      'connect/a1',
      'gather-facts/s1',
      'gather-facts/a1',
    ]);
  });

  const withFacts = (facts: HostFacts | null) => ({
    ...desiredWith(),
    nodes: nodes.map((node) => ({ node, facts, error: null })),
  });

  it('warns if it leaves an even number of servers', () => {
    expect(checkLimit(withFacts(null), ['s2'])).toMatchObject([{ rule: 'F211', severity: 'warn' }]);
    expect(checkLimit(withFacts(null), ['s2', 's3'])).toEqual([]);
  });

  it('blocks if an installed server has lost its data and is not selected', () => {
    expect(checkLimit(withFacts(sampleFacts()), ['a1'])).toMatchObject([
      { severity: 'block', fact: expect.stringContaining('s1') },
    ]);
  });
});

describe('a broken server outside the limit', () => {
  const joining = [{ nodeId: s3.id, node: s3 } as Step];
  const toolsWith = (limit: string[]) =>
    ({
      desired: { ...desiredWith(limit), nodes: [s2, s3] },
      nodeById: (id: string) => nodes.find((node) => node.id === id),
      hosts: { reader: async () => ({ read: async () => ({ exitCode: 1 }) }) },
      clusterAccess: etcdAnswers({ s1: 'up', s2: 'down', s4: 'up' }),
      liveCluster: async () => ({
        isReachable: true,
        via: s1,
        nodes: [
          { name: 's2', kubeletVersion: clusterRow().version, labels: {}, annotations: {}, conditions: [] },
        ],
      }),
    }) as unknown as ReadTools;

  it('is not removed from the cluster', async () => {
    expect(await otherEmptyServers(rootContext(), joining, toolsWith(['s2', 's3']))).toEqual([s2]);
    expect(await otherEmptyServers(rootContext(), joining, toolsWith(['s3']))).toEqual([]);
  });

  it('fails the verification of the cluster', async () => {
    expect(await verifyCluster.verify(rootContext(), {} as Step, toolsWith(['a1']))).toMatchObject({
      waitingFor: 'node s2 to be Ready',
    });
  });

  it('keeps another server from joining', async () => {
    const s4 = nodeRow('s4', 'server', { status: 'active' });
    const all = [s1, s2, s3, s4];
    const base = toolsWith(['s3']);
    const tools = {
      ...base,
      desired: { ...base.desired, nodes: all, targets: new Map([...targets, [s4.id, { name: 's4' }]]) },
      nodeById: (id: string) => all.find((node) => node.id === id),
    } as unknown as ReadTools;
    expect(await serverMayJoin(rootContext(), joining, tools)).toMatchObject({
      state: 'pending',
      reason: 'etcd accepts no new member while a voter is unhealthy: s2',
    });
  });
});
