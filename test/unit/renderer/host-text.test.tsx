import type { ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import { planAsText, planRows } from '../../../src/renderer/features/plan/plan-rows.ts';
import { ResumeDialog } from '../../../src/renderer/features/run/dialogs/resume-dialog.tsx';
import { RollbackList } from '../../../src/renderer/features/run/dialogs/rollback-dialog.tsx';
import { LogBox } from '../../../src/renderer/features/run/log/log-box.tsx';
import { StepDetails } from '../../../src/renderer/features/run/log/run-log.tsx';
import { matrixOf } from '../../../src/renderer/features/run/matrix/matrix.ts';
import { StatusBand } from '../../../src/renderer/features/run/status-band.tsx';
import { PaneNotice } from '../../../src/renderer/features/terminals/pane.tsx';
import type { TerminalManager } from '../../../src/renderer/features/terminals/terminal-manager.ts';
import { TransferList } from '../../../src/renderer/features/terminals/transfer-list.tsx';
import { type Transfer, Transfers } from '../../../src/renderer/features/terminals/transfers.ts';
import { buildCanvas } from '../../../src/renderer/features/topology/canvas/canvas.ts';
import { byBatch, groupsOf } from '../../../src/renderer/features/topology/groups/groups.ts';
import { Facts, Findings } from '../../../src/renderer/features/topology/properties/host-properties.tsx';
import { SquarePanel } from '../../../src/renderer/features/topology/properties/properties.tsx';
import { runViewOf } from '../../../src/renderer/stores/projections/run-projection.ts';
import { createTopologyStore, noChanges } from '../../../src/renderer/stores/view/topology-store.ts';
import { createViewStore } from '../../../src/renderer/stores/view/view-store.ts';
import type { Terminal } from '../../../src/shared/contract/terminals.ts';
import type { WireError } from '../../../src/shared/model/error.ts';
import type { Finding } from '../../../src/shared/model/finding.ts';
import { clusterIdSchema, nodeIdSchema, terminalIdSchema } from '../../../src/shared/model/ids.ts';
import type { RunStatus, RunStep } from '../../../src/shared/model/run.ts';
import { sampleNodes, samplePlan, sampleSite } from '../../support/app/sample-site.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';
import { sampleFacts } from '../../support/site-samples.ts';
import { freshRun } from './samples.ts';

/** A bidi override and a terminal escape, as a host could send them. */
const HOSTILE = 'turned \u202egnp\u001b[2J end';
const SHOWN = 'turned [U+202E]gnp[U+001B][2J end';

const noop = () => undefined;
const error: WireError = { code: 'host-unreachable', message: HOSTILE, fix: [HOSTILE], retryable: false };
const finding: Finding = {
  rule: 'F143',
  severity: 'block',
  subject: { kind: 'node', name: 'km7-a1' },
  fact: HOSTILE,
  why: HOSTILE,
  fix: [HOSTILE],
};

function render(node: ReactNode): string {
  return renderToStaticMarkup(node);
}

const snapshot = freshRun();
const [step] = snapshot.steps;
const [phase] = snapshot.run.plan.phases;
if (step === undefined || phase === undefined) throw new Error('an empty run');

function band(steps: readonly RunStep[], status: RunStatus = 'running'): string {
  const run = runViewOf({
    ...snapshot,
    run: { ...snapshot.run, status, error: status === 'running' ? null : error },
    steps: [...steps],
  });
  return render(
    <StatusBand run={run} columns={matrixOf(run.snapshot).columns} durations={null} appNow={0} />,
  );
}

it('does not report that no changes were needed if a finding lists a difference', () => {
  const subject = { kind: 'node', name: 'stray' } as const;
  const run = runViewOf({
    ...snapshot,
    run: { ...snapshot.run, status: 'unchanged', error: null },
    findings: [{ rule: 'F227', severity: 'warn', subject, fact: '', why: '', fix: [] }],
  });
  expect(render(<StatusBand run={run} columns={[]} durations={null} appNow={0} />)).toContain(
    'findings list differences',
  );
});

const waiting: Partial<RunStep> = {
  waitingFor: HOSTILE,
  lastReason: HOSTILE,
  startedAt: snapshot.run.startedAt,
};
const terminal: Terminal = {
  id: terminalIdSchema.parse('terminal-1'),
  nodeId: nodeIdSchema.parse('node-km7-a1'),
  hostname: 'km7-a1',
  user: 'field',
  state: { kind: 'lost', since: snapshot.takenAt, attempt: 1, nextAt: null, error },
  recording: null,
};
const notice = (changes: Partial<Terminal>) =>
  render(
    <PaneNotice terminal={{ ...terminal, ...changes }} manager={{} as TerminalManager} onOpenAgain={noop} />,
  );

function files(): string {
  const one: Transfer = {
    key: 1,
    terminalId: terminal.id,
    hostname: 'km7-a1',
    file: new File(['x'], HOSTILE),
    status: 'failed',
    path: HOSTILE,
    done: 0,
    startedMs: 0,
    nowMs: 0,
    error,
  };
  const sent = Object.assign(new Transfers(() => null), { state: createStore(() => [one]) });
  return render(<TransferList transfers={sent} />);
}

function square(): string {
  const fleet = fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);
  const broken = { status: 'failed', installationError: HOSTILE } as const;
  const nodes = fleet.nodes.map((node) => (node.role === 'agent' ? { ...node, ...broken } : node));
  const canvas = buildCanvas({ ...fleet, nodes }, clusterIdSchema.parse('cluster-km7'), noChanges);
  const [group] = groupsOf(canvas?.zones.agent ?? [], byBatch);
  const store = createTopologyStore({ read: () => null, write: noop });
  return group === undefined ? '' : render(<SquarePanel group={group} store={store} />);
}

function facts(): string {
  const fleet = fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);
  const canvas = buildCanvas(fleet, clusterIdSchema.parse('cluster-km7'), noChanges);
  const seen = sampleFacts();
  const details = {
    variables: {},
    facts: { ...seen, os: { ...seen.os, name: HOSTILE }, kernel: HOSTILE },
    findings: [finding],
  };
  const [host] = canvas?.hosts ?? [];
  if (host === undefined) return '';
  const known = {
    observedAt: snapshot.takenAt,
    cpus: 4,
    memoryBytes: 1,
    architecture: 'amd64',
    clockSkewMs: 0,
  };
  const checked = { ...host, node: { ...host.node, facts: known } };
  return render(
    <>
      <Facts host={checked} details={details} nowMs={0} />
      <Findings details={details} />
    </>,
  );
}

const [cluster] = sampleSite.clusters;
const plan = samplePlan(cluster, sampleNodes().ofCluster(cluster.id));

describe('text from a host', () => {
  it.each<[string, () => string]>([
    ['what a run waits for', () => band([{ ...step, ...waiting, status: 'waiting' }])],
    [
      'the last wait reason during a rollback',
      () => band([{ ...step, ...waiting, status: 'rolling-back' }], 'rolling-back'),
    ],
    ['why a run failed', () => band([step], 'stopped')],
    [
      'a finding on a cell',
      () => {
        const named = snapshot.nodes.find(({ id }) => id === step.nodeId)?.hostname ?? '';
        const own = { ...finding, subject: { kind: 'node' as const, name: named } };
        const found = { ...snapshot, findings: [own] };
        return render(
          <StepDetails snapshot={found} step={step} phase={{ ...phase, skip: HOSTILE }} appNow={0} />,
        );
      },
    ],
    [
      'why a log cannot be read',
      () =>
        render(
          <LogBox
            log={null}
            state={{ count: 0, scannedTo: 0, lastSequence: 0, error }}
            isFiltered={false}
            names={{ host: String, phase: String }}
            follow
            view={createViewStore({ read: () => null, write: noop }, false)}
            query=""
            currentMatch={null}
          />,
        ),
    ],
    [
      'the changes shown before a resume',
      () =>
        render(
          <ResumeDialog
            clusterName="km7"
            operation="uninstall"
            without={[]}
            createsCluster={false}
            preview={{
              point: null,
              uninstalls: [HOSTILE],
              phases: [],
              changes: [{ name: 'site-file', what: HOSTILE, details: [HOSTILE] }],
              revision: 1,
            }}
            error={null}
            starting={false}
            onStart={noop}
            onClose={noop}
          />,
        ),
    ],
    [
      'the rollback list',
      () => {
        const row = { id: 'x', phase: 'Connect', outcome: 'nothing', batches: [] } as const;
        return render(<RollbackList rows={[{ ...row, description: HOSTILE }]} isOpen />);
      },
    ],
    ['why a terminal was lost', () => notice({})],
    [
      'why a recording stopped',
      () =>
        notice({ state: { kind: 'open', since: '' }, recording: { path: '', since: '', stopped: HOSTILE } }),
    ],
    ['why a file was not sent', files],
    ['why hosts in a group failed', square],
    ['the facts of a host', facts],
    [
      'a plan saved as text',
      () =>
        planAsText(
          { ...plan, findings: [finding] },
          {
            rows: planRows(plan, null),
            options: { pauseBefore: [], pauseBetween: false, skip: [] },
            hostOf: String,
          },
        ),
    ],
  ])('has its control characters made visible: %s', (_what, draw) => {
    const page = draw();
    expect(page).toContain(SHOWN);
    for (const raw of ['\u202e', '\u001b']) expect(page).not.toContain(raw);
  });
});
