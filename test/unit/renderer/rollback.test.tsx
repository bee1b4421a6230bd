import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { RollbackDialog } from '../../../src/renderer/features/run/dialogs/rollback-dialog.tsx';
import { canRollBack, failedHosts, rollbackRows } from '../../../src/renderer/features/run/rollback.ts';
import { type NodeId, nodeIdSchema, stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { RollbackItem } from '../../../src/shared/model/rollback.ts';
import { endedRun, freshRun } from './samples.ts';

const noop = () => undefined;
const nameOf = (id: NodeId) => id.replace('node-', '');

function item(phaseId: string, host: string | null, changes: Partial<RollbackItem> = {}): RollbackItem {
  return {
    stepId: stepIdSchema.parse(host === null ? phaseId : `${phaseId}/${host}`),
    phaseId,
    nodeId: host === null ? null : nodeIdSchema.parse(`node-${host}`),
    title: phaseId,
    action: 'undo',
    description: 'Takes it off.',
    ...changes,
  };
}

describe('rollback rows', () => {
  it('keep the order of phases and batches, and list kept steps separately', () => {
    const unchanged = { action: 'nothing', description: 'It was so before.' } as const;
    const batches = [[item('join', 's3')], [item('join', 's2'), item('join', 's1', unchanged)]];
    const phases = [
      { id: 'kubeconfig', title: 'Kubeconfig', batches: [[item('kubeconfig', null)]] },
      { id: 'join', title: 'Join servers', batches },
    ];
    expect(rollbackRows({ phases }, nameOf)).toMatchObject([
      { phase: 'Kubeconfig', outcome: 'undo', batches: [] },
      { phase: 'Join servers', outcome: 'undo', batches: [['s3'], ['s2']] },
      { phase: 'Join servers', outcome: 'nothing', description: unchanged.description, batches: [['s1']] },
    ]);
  });
});

describe('a rollback', () => {
  const { run, steps } = freshRun();

  it.each(['stopped', 'interrupted', 'cancelled', 'paused', 'done', 'needs-attention'] as const)(
    'is offered for a run that is %s',
    (status) => expect(canRollBack({ steps, run: { ...run, status } })).toBe(true),
  );

  it.each(['running', 'unchanged', 'rolling-back', 'rolled-back'] as const)(
    'is not offered for a run that is %s',
    (status) => expect(canRollBack({ steps, run: { ...run, status } })).toBe(false),
  );

  it('is offered again for a host that the rollback skipped', () => {
    const skipped = steps.slice(0, 1).map((step) => ({ ...step, status: 'rollback-failed' as const }));
    expect(canRollBack({ steps: skipped, run: { ...run, status: 'rolled-back' } })).toBe(true);
  });

  it('is not offered when no phase is reversible', () => {
    const phases = run.plan.phases.map((phase) => ({ ...phase, reversal: 'irreversible' as const }));
    expect(canRollBack({ steps, run: { ...run, status: 'done', plan: { ...run.plan, phases } } })).toBe(
      false,
    );
  });

  it('can be limited to the failed hosts', async () => {
    expect(failedHosts((await endedRun('fails')).run)).toEqual(['km7-a3']);
    expect(failedHosts((await endedRun('good')).run)).toEqual([]);
  });
});

describe('the rollback dialog', () => {
  async function preview(limit: 'all' | 'only-failed') {
    const { app, run } = await endedRun('fails');
    return app.handlers['runs.rollbackPlan']({
      ctx: rootContext(),
      input: { runId: run.run.id, limit: { kind: limit } },
    });
  }

  const render = (given: Partial<Parameters<typeof RollbackDialog>[0]>) =>
    renderToStaticMarkup(
      <RollbackDialog
        clusterName="km7"
        failedHosts={['km7-a3']}
        without={[]}
        hostOf={nameOf}
        scope="all"
        onScope={noop}
        preview={null}
        error={null}
        starting={false}
        onStart={noop}
        onClose={noop}
        {...given}
      />,
    );

  it('lists all steps, last first, and cannot start before the name is typed', async () => {
    const html = render({ preview: await preview('all') });
    const agents = html.indexOf('Join other agents');
    const servers = html.indexOf('Join servers');
    expect(agents).toBeGreaterThan(0);
    expect(servers).toBeGreaterThan(agents);
    expect(html).toContain('km7-s3, then km7-s2');
    expect(html).toContain('To confirm, type the cluster name (km7):');
    expect(html).toMatch(/<button type="submit"[^>]* disabled=""/);
  });

  it('cannot start while it shows the list of another scope', async () => {
    const untyped = { ...(await preview('all')), touchesHosts: false };
    expect(render({ preview: untyped })).not.toContain('disabled');
    expect(render({ preview: untyped, scope: 'only-failed' })).toContain('disabled');
  });

  it('says when there is nothing to roll back, and asks for no name', async () => {
    const all = await preview('all');
    const html = render({
      preview: { plan: { ...all.plan, phases: [] }, touchesHosts: false, isOpen: false },
    });
    expect(html).toContain('This run changed nothing that can be rolled back');
    expect(html).not.toContain('type the cluster name');
    expect(html).toMatch(/<button type="submit"[^>]* disabled=""/);
  });

  it('offers to force the drain only if nodes are drained, and never preselects it', async () => {
    const all = await preview('all');
    expect(render({ preview: all })).not.toContain('Force the drain');
    const html = render({ preview: { ...all, drains: true }, failedHosts: [] });
    expect(html).toContain('Force the drain');
    expect(html).not.toContain('checked');
  });

  it('offers no scope when no host failed', () => {
    expect(render({ failedHosts: [] })).not.toContain('type="radio"');
    expect(render({})).toContain('Only failed hosts: km7-a3');
  });
});
