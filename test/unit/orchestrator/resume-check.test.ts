import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  checkAccepted,
  type ResumeContext,
  resumeChanges,
  resumePoint,
} from '../../../src/main/orchestrator/engine/resume-check.ts';
import { readRunState } from '../../../src/main/orchestrator/engine/run-state.ts';
import { commandStep } from '../../../src/shared/model/fix.ts';
import type { Run } from '../../../src/shared/model/run.ts';
import { install as installInfo } from '../../../src/shared/operations/install.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { type ToyState, toyPhase } from '../../support/toy-phase.ts';

let harness: EngineHarness;
let toys: ToyState;
beforeEach(() => {
  harness = engineHarness({ servers: 2, agents: 2 });
  toys = { done: new Set(), log: [] };
});
afterEach(() => harness.close());

const operation = () => ({
  ...installInfo,
  phases: [toyPhase(toys, { id: 'one' }), toyPhase(toys, { id: 'two', size: 1 })],
});

/** A run that stopped at a1, with the context for resuming it. */
async function resumeContext(changes: Partial<ResumeContext> = {}): Promise<ResumeContext> {
  const [one] = operation().phases;
  if (one === undefined) throw new Error('no phase');
  const broken = toyPhase(toys, { id: 'two', size: 1, fails: new Set(['a1']) });
  const { run } = await harness.run({ phases: [one, broken] });
  const stored = harness.journal.run(run.id) ?? run;
  return {
    run: stored,
    operation: operation(),
    state: readRunState(harness.journal, run),
    desired: harness.desired,
    removedNodes: [],
    here: { version: stored.plan.madeWith, host: stored.owner.host, editedSiteFile: null },
    ...changes,
  };
}

const withPlan = (run: Run, plan: Partial<Run['plan']>): Run => ({ ...run, plan: { ...run.plan, ...plan } });

const importStep = commandStep('To import the site file', 'plan', 'site.yaml');
const restartSteps = [
  commandStep('To start a new run instead', 'up', 'site.yaml'),
  'Completed steps are not repeated.',
];

describe('the resume point', () => {
  it('is the first incomplete step', async () => {
    const { run, state } = await resumeContext();
    expect(resumePoint(run, state)).toMatchObject({
      phase: { id: 'two' },
      number: 2,
      step: { title: 'Play on a1' },
      completedSteps: 6,
      totalSteps: 8,
    });
  });

  it('is null if only the end of the run was not saved', async () => {
    const id = await harness.runUntilKilled(
      operation(),
      (point, at) => point === 'phase-finished' && at.phaseId === 'two',
    );
    const run = harness.journal.run(id);
    if (run === null) throw new Error('no run');
    expect(resumePoint(run, readRunState(harness.journal, run))).toBeNull();
  });
});

describe('the resume check', () => {
  it('finds nothing if nothing has changed', async () => {
    expect(resumeChanges(await resumeContext())).toEqual([]);
  });

  it('lists changed settings and added nodes', async () => {
    const context = await resumeContext();
    const { nodes, cluster } = harness.desired;
    const [s1] = nodes;
    if (s1 === undefined) throw new Error('no node');
    const desired = {
      ...harness.desired,
      cluster: { ...cluster, version: 'v9', cni: 'calico' as const },
      nodes: [...nodes, { ...s1, hostname: 'a9' }],
    };
    expect(resumeChanges({ ...context, desired })).toEqual([
      {
        name: 'site-file',
        what: "The site's settings have changed.",
        details: [
          'cluster.cni: was canal, now calico',
          `cluster.version: was ${cluster.version}, now v9`,
          'node a9 was added; this plan has no steps for it',
        ],
      },
    ]);
  });

  it('ignores progress and facts', async () => {
    const context = await resumeContext();
    const nodes = harness.desired.nodes.map((node) => ({ ...node, status: 'failed' as const }));
    expect(resumeChanges({ ...context, desired: { ...harness.desired, nodes } })).toEqual([]);
  });

  it('reports an edited site file, another version and another laptop', async () => {
    const here = { version: '9.9.9', host: 'other', editedSiteFile: '/sites/edge.yaml' };
    const changes = resumeChanges({ ...(await resumeContext()), here });
    expect(changes.map(({ name }) => name)).toEqual(['site-file', 'version', 'laptop']);
    expect(changes[0]?.details).toEqual([
      '/sites/edge.yaml was edited after the last import; resuming uses the imported version',
    ]);
    expect(changes[1]?.what).toMatch(/^The run was planned with Muster .+, but this is 9\.9\.9\.$/);
    expect(changes[2]?.what).toContain('last active on test, but this laptop is other');
  });

  it('ignores a node that this run removed', async () => {
    const context = await resumeContext();
    const gone = harness.desired.nodes.filter(({ hostname }) => hostname === 's2');
    const desired = {
      ...harness.desired,
      nodes: harness.desired.nodes.filter((node) => !gone.includes(node)),
    };
    expect(resumeChanges({ ...context, desired, removedNodes: gone })).toEqual([]);
    expect(resumeChanges({ ...context, desired })[0]?.details).toEqual([
      'node s2 was removed; it has no remaining steps',
    ]);
  });
});

describe('resuming is always refused', () => {
  const refusal = (context: ResumeContext) => {
    try {
      resumeChanges(context);
    } catch (error) {
      return error;
    }
    throw new Error('resuming was not refused');
  };

  it('for another plan format', async () => {
    const context = await resumeContext();
    expect(
      refusal({ ...context, run: withPlan(context.run, { version: 99, madeWith: '7.0.0' }) }),
    ).toMatchObject({
      code: 'run-mismatch',
      message: expect.stringContaining('plan format 99'),
      fix: ['Resume the run with Muster 7.0.0.', ...restartSteps],
    });
  });

  it('for an unknown phase', async () => {
    const context = await resumeContext();
    const phases = operation().phases.slice(0, 1);
    expect(refusal({ ...context, operation: { ...operation(), phases } })).toMatchObject({
      code: 'run-mismatch',
      message: expect.stringContaining('a phase "two"'),
    });
  });

  it('for a remaining step that no longer applies', async () => {
    const context = await resumeContext();
    const [one] = operation().phases;
    if (one === undefined) throw new Error('no phase');
    const phases = [one, toyPhase(toys, { id: 'two', nodes: ({ nodes }) => nodes.slice(0, 3) })];
    expect(refusal({ ...context, operation: { ...operation(), phases } })).toMatchObject({
      code: 'run-mismatch',
      message: expect.stringContaining('"Play on a2" (two/a2)'),
    });
  });

  it('for a node with remaining steps that is no longer in the site file', async () => {
    const context = await resumeContext();
    const nodes = harness.desired.nodes.filter(({ hostname }) => hostname !== 'a2');
    expect(refusal({ ...context, desired: { ...harness.desired, nodes } })).toMatchObject({
      code: 'run-mismatch',
      message: 'The plan has unfinished steps for hosts that are no longer in the site file: a2.',
      fix: ['Add the hosts to the site file again.', importStep, ...restartSteps],
    });
  });
});

describe('the acceptance check', () => {
  const plan = { clusterName: 'edge', operation: 'install' as const };
  const changes = [
    { name: 'site-file' as const, what: "The site's settings have changed.", details: ['cluster.cni: a'] },
    { name: 'laptop' as const, what: 'Another laptop.', details: [] },
  ];

  it('passes if every change is accepted by name', () => {
    expect(() => checkAccepted(plan, changes, ['site-file', 'laptop', 'version'])).not.toThrow();
    expect(() => checkAccepted(plan, [], [])).not.toThrow();
  });

  it('otherwise lists the changes that were not accepted, and the options', () => {
    expect(() => checkAccepted(plan, changes, ['laptop'])).toThrow(
      expect.objectContaining({
        code: 'run-mismatch',
        message: "This run cannot be resumed as planned. The site's settings have changed.",
        detail: 'cluster.cni: a',
        fix: [
          'Revert your changes, in the app or in the site file.',
          importStep,
          ...restartSteps,
          {
            action: 'resume',
            target: 'edge',
            args: ['--accept', 'site-file', '--accept', 'laptop'],
            purpose: 'To resume with the old plan anyway',
          },
        ],
      }),
    );
  });
});
