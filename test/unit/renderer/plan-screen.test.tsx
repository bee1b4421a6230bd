import type { ComponentProps } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { planAsText, planRows, stepLines } from '../../../src/renderer/features/plan/plan-rows.ts';
import { PlanScreen } from '../../../src/renderer/features/plan/plan-screen.tsx';
import type { Finding } from '../../../src/shared/model/finding.ts';
import { stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { OperationId } from '../../../src/shared/operations/index.ts';
import { install } from '../../../src/shared/operations/install.ts';
import { uninstall } from '../../../src/shared/operations/uninstall.ts';
import { sampleDryRun, sampleNodes, samplePlan, sampleSite } from '../../support/app/sample-site.ts';
import { changeOf } from '../../support/node-change.ts';

const noop = () => undefined;
const [cluster] = sampleSite.clusters;
const nodes = sampleNodes().ofCluster(cluster.id);
const defaultRunOptions = { pauseBefore: [], pauseBetween: false, skip: [] };
const planFor = (operation: OperationId) =>
  samplePlan(cluster, nodes, { operation, options: defaultRunOptions });
const hostOf = (id: string) => id.replace('node-', '');

function render(props: Partial<ComponentProps<typeof PlanScreen>>): string {
  return renderToStaticMarkup(
    <PlanScreen
      clusterName="km7"
      operation="install"
      operations={[install, uninstall]}
      onOperation={noop}
      compares={false}
      plan={planFor('install')}
      planKey="s"
      error={null}
      durations={null}
      votes={[]}
      skipWarnings={new Map()}
      timeouts={{}}
      onTimeout={noop}
      onProfile={null}
      options={defaultRunOptions}
      onOptions={noop}
      hosts={nodes}
      hostOf={hostOf}
      dryRun={null}
      onDryRun={noop}
      onStopDryRun={noop}
      nowMs={0}
      updating={false}
      starting={false}
      busy={false}
      onFix={noop}
      onStart={noop}
      onSave={noop}
      onLeave={noop}
      {...props}
    />,
  );
}

const finding: Finding = {
  rule: 'F110',
  severity: 'block',
  subject: { kind: 'node', name: 'km7-s1' },
  fact: 'the port is shut',
  why: 'w',
  fix: ['Open it.'],
};

const startButton = /<button type="submit"[^>]*>/;

describe('plan screen', () => {
  it('suggests onboarding only if nodes join a running cluster and nothing else changes', () => {
    const withChanges = (...actions: readonly ('join' | 'remove')[]) => {
      const changes = actions.map((action) => changeOf(action, 'a1'));
      return render({ plan: { ...planFor('install'), stageBefore: 'completed', changes } });
    };
    expect(withChanges('join')).toContain('Plan onboarding');
    expect(withChanges('join', 'remove')).not.toContain('Plan onboarding');
    expect(withChanges()).not.toContain('Plan onboarding');
  });

  it('lists every phase and enables Start', () => {
    const html = render({});
    for (const { purpose } of planFor('install').phases)
      expect(html).toContain(purpose.replaceAll("'", '&#x27;'));
    expect(html).toContain('2 nodes, one at a time');
    expect(html.match(startButton)?.[0]).not.toContain('disabled');
    expect(html).not.toContain('first-irreversible');
  });

  it('offers to fix prerequisites only for an onboarding', () => {
    const plan = { ...planFor('install'), operation: 'onboard' } as const;
    expect(render({ operation: 'onboard', plan })).toContain('Fix missing prerequisites');
    expect(render({})).not.toContain('Fix missing prerequisites');
  });

  it('offers Close instead of Cancel while the run starts', () => {
    expect(render({})).toContain('>Cancel</button>');
    const html = render({ starting: true });
    expect(html).toContain('Checking the plan again and starting the run…');
    expect(html).toContain('>Close</button>');
    expect(html).not.toContain('>Cancel<');
  });

  it('disables Start without a plan, with a blocking finding, or without a reason for a skip', () => {
    const block = {
      rule: 'F301',
      severity: 'block',
      subject: { kind: 'bundle', name: 'rke2' },
      fact: 'one file is missing',
      why: 'w',
      fix: ['Copy it.'],
    } as const;
    expect(render({ plan: null }).match(startButton)?.[0]).toContain('disabled');
    const blocked = render({ plan: { ...planFor('install'), findings: [{ ...block, fix: ['Copy it.'] }] } });
    expect(blocked.match(startButton)?.[0]).toContain('disabled');
    expect(blocked).toContain('Copy it.');
    const options = { ...defaultRunOptions, skip: [{ phaseId: 'report', reason: ' ' }] };
    expect(render({ options: options }).match(startButton)?.[0]).toContain('disabled');
  });

  it('asks for the name only when data is deleted, and marks the first irreversible phase', () => {
    const html = render({ operation: 'uninstall', plan: planFor('uninstall') });
    expect(html).toContain('To confirm, type the cluster name:');
    expect(html.match(startButton)?.[0]).toContain('disabled');
    expect(html.match(/class="[^"]*first-irreversible"/g)).toHaveLength(1);
    expect(render({})).not.toContain('type the cluster name');
  });

  it('disables Start while the plan is being updated', () => {
    const html = render({ updating: true });
    expect(html.match(startButton)?.[0]).toContain('disabled');
    expect(html).toContain('Updating the plan…');
  });

  it('escapes dry run output, and shows a verdict only when the dry run has ended', () => {
    const dryRun = { startedAtMs: 0, endedAtMs: null, lines: sampleDryRun(nodes), end: null, error: null };
    const html = render({ dryRun: dryRun, nowMs: 5000 });
    expect(html).toContain('checking, 5 s');
    expect(html).not.toContain(', read-only');
    expect(html).toContain('+cni: &lt;b&gt;cilium&lt;/b&gt;');
    const ended = { summary: { unchanged: 1, wouldChange: 2, unknown: 0 }, findings: [], error: null };
    const good = render({ dryRun: { ...dryRun, endedAtMs: 9000, end: ended } });
    expect(good).toContain(', read-only');
    expect(good).toContain('changes only what is needed');
    expect(good).toContain('No problems found.');
  });

  it('says when a dry run was stopped, failed, or found a problem', () => {
    const end = { summary: { unchanged: 0, wouldChange: 0, unknown: 9 }, findings: [], error: null };
    const dryRun = { startedAtMs: 0, endedAtMs: 9000, lines: sampleDryRun(nodes), end, error: null };
    const [step] = dryRun.lines.filter((line) => line.type === 'step');
    if (step === undefined) throw new Error('the sample dry run has no step');
    const stopped = render({ dryRun: { ...dryRun, end: null } });
    expect(stopped).toContain('>stopped');
    const lost = render({
      dryRun: { ...dryRun, end: null, error: { code: 'host-unreachable', message: 'gone', retryable: true } },
    });
    expect(lost).toContain('>incomplete');
    const failing = render({
      dryRun: { ...dryRun, lines: [...dryRun.lines, { ...step, status: 'failed' }] },
    });
    expect(failing).toContain('1 step would fail');
    const found = render({ dryRun: { ...dryRun, end: { ...end, findings: [finding, finding] } } });
    expect(found).toContain('2 blockers');
    expect(found.match(/Open it\./g)).toHaveLength(1);
    for (const html of [stopped, lost, failing, found]) expect(html).not.toContain(', read-only');
    for (const html of [lost, failing, found]) {
      expect(html).not.toContain('changes only what is needed');
      expect(html.match(startButton)?.[0]).not.toContain('disabled');
    }
  });

  it('explains why Start is disabled during another run, and when there is no plan', () => {
    expect(render({ busy: true })).toContain('Another run is in progress on this cluster.');
    expect(render({ busy: true }).match(startButton)?.[0]).toContain('disabled');
    const none = render({ plan: null, error: { code: 'not-found', message: 'gone', retryable: false } });
    expect(none).toContain('No plan could be created');
    expect(none).not.toContain('changes only what is needed');
  });

  it('says that hosts have not been checked before a dry run', () => {
    expect(render({})).toContain('Hosts have not been checked yet');
  });
});

describe('findings of a plan', () => {
  it('become one note when they are the same for many hosts', () => {
    const hosts = Array.from({ length: 2000 }, (_, index) => `n${index}`);
    const findings = hosts.map((name) => ({ ...finding, subject: { kind: 'node' as const, name } }));
    const html = render({ plan: { ...planFor('install'), findings } });
    expect(html.match(/class="note /g)).toHaveLength(1);
    expect(html).toContain('n0, n1, n2, n3 and 1996 more');
  });
});

describe('plan rows', () => {
  it('show the duration of earlier runs only when it is known', () => {
    const phases = [{ phaseId: 'connect', minMs: 2000, maxMs: 65_000 }];
    const rows = planRows(planFor('install'), { runs: 2, total: null, phases });
    expect(rows.slice(0, 2).map(({ time }) => time)).toEqual(['2 s to 1 min 5 s', null]);
  });

  it('keep their order, and name the host of each step', () => {
    const join = planFor('install').phases.find(({ id }) => id === 'join-servers');
    expect(join && stepLines(join, hostOf).map(({ host }) => host)).toEqual(['km7-s2', 'km7-s3']);
  });

  it('export as text with every step and the rollback warning', () => {
    const plan = planFor('uninstall');
    const output = planAsText(plan, { rows: planRows(plan, null), options: defaultRunOptions, hostOf });
    for (const { title } of plan.phases.flatMap(({ batches }) => batches.flat()))
      expect(output).toContain(title);
    expect(output.match(/No rollback from here on/g)).toHaveLength(1);
  });

  it('export skipped phases with their reason, and pauses', () => {
    const plan = planFor('install');
    const options = {
      pauseBefore: ['join-servers'],
      pauseBetween: false,
      skip: [{ phaseId: 'report', reason: 'no time' }],
    };
    const output = planAsText(plan, { rows: planRows(plan, null), options: options, hostOf });
    expect(output).toContain('skipped: no time');
    expect(output.match(/pauses before this phase/g)).toHaveLength(1);
  });
});

describe('the changes of a running cluster', () => {
  const planWith = (changes: readonly ReturnType<typeof changeOf>[]) =>
    samplePlan(cluster, nodes, { operation: 'install', options: defaultRunOptions, changes });
  const changeTo = (action: Parameters<typeof changeOf>[0], hostname: string) =>
    changeOf(action, `node-${hostname}`, { hostname });

  it('says "No changes" only without blockers and extra members', () => {
    const html = (findings: Finding[]) => render({ plan: { ...planWith([]), findings } });
    expect(html([])).toContain('No changes');
    expect(html([finding])).not.toContain('No changes');
    expect(html([{ ...finding, rule: 'F227', severity: 'warn' }])).not.toContain('No changes');
  });

  it('collapses a long list, but never a removal', () => {
    const restarts = Array.from({ length: 30 }, (_, n) =>
      changeOf('restart', `a${n}`, { details: [`d${n}`] }),
    );
    const html = render({ plan: { ...planWith([]), changes: [...restarts, changeOf('remove', 'last')] } });
    expect(html).toContain('Show 18 more changes');
    expect(html).toContain('data-change="remove"');
    expect(html.match(startButton)?.[0]).toContain('disabled');
  });

  it('draws no red line if a phase after an irreversible one can be rolled back', () => {
    const rows = planRows(planWith([changeTo('remove-dead', 'km7-a1'), changeTo('join', 'km7-a2')]), null);
    expect(
      rows.filter(({ phase }) => phase.reversal === 'irreversible').map(({ phase }) => phase.id),
    ).toEqual(['remove-dead']);
    expect(rows.some(({ isFirstIrreversible }) => isFirstIrreversible)).toBe(false);
  });

  it('saves the changes with the plan', () => {
    const plan = planWith([changeTo('remove', 'km7-a1')]);
    expect(planAsText(plan, { rows: planRows(plan, null), options: defaultRunOptions, hostOf })).toContain(
      'Changes:\n  - km7-a1: drain and remove agent\n',
    );
  });
});

describe('a plan with a Git commit', () => {
  it('shows the diff on the screen and in the saved text', () => {
    const diffs = [{ stepId: stepIdSchema.parse('a'), title: 'Enable a1: commit', diff: '-# a1\n+a1' }];
    const plan = { ...planFor('install'), changes: [changeOf('join', 'a1')], diffs };
    expect(render({ plan })).toMatch(/Enable a1: commit.*class="added">\+a1/s);
    expect(planAsText(plan, { rows: [], options: defaultRunOptions, hostOf })).toContain('  -# a1\n  +a1');
  });
});
