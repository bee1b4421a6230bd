import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Action } from '../../../src/renderer/app/actions/action.ts';
import { fleetActions } from '../../../src/renderer/app/actions/fleet-actions.ts';
import { planActions } from '../../../src/renderer/app/actions/plan-actions.ts';
import { runActions } from '../../../src/renderer/app/actions/run-actions.ts';
import { shellActions } from '../../../src/renderer/app/actions/shell-actions.ts';
import { terminalActions } from '../../../src/renderer/app/actions/terminal-actions.ts';
import { squareActions, topologyActions } from '../../../src/renderer/app/actions/topology-actions.ts';
import { screensOf } from '../../../src/renderer/app/shell/screens.ts';
import type { HostAction } from '../../../src/renderer/features/topology/editing/host-actions.ts';
import {
  addPane,
  createTerminalsStore,
  startBroadcast,
} from '../../../src/renderer/stores/view/terminals-store.ts';
import { createTopologyStore, type TopologyStore } from '../../../src/renderer/stores/view/topology-store.ts';
import { createViewStore } from '../../../src/renderer/stores/view/view-store.ts';
import type { RunSnapshot } from '../../../src/shared/contract/runs.ts';
import type { Terminal } from '../../../src/shared/contract/terminals.ts';
import { nodeIdSchema, type TerminalId, terminalIdSchema } from '../../../src/shared/model/ids.ts';
import type { OperationId } from '../../../src/shared/operations/index.ts';
import { install } from '../../../src/shared/operations/install.ts';
import { onboard } from '../../../src/shared/operations/onboard.ts';
import { uninstall } from '../../../src/shared/operations/uninstall.ts';
import { endedRun, freshRun } from './samples.ts';

/**
 * Every action id, or its prefix if there is one action per host, cluster and so on. Add an id here for each new button: a test
 * checks that the palette offers it.
 */
const declaredActions = [
  'screen',
  'theme',
  'touch',
  'refresh',
  'notices',
  'history',
  'audit',
  'about',
  'legend',
  'logs',
  'topology',
  'run',
  'install',
  'manage',
  'uninstall',
  'host',
  'terminal',
  'square',
  'fleet.hosts',
  'fleet.adopt',
  'fleet.cluster',
  'fleet.file',
  'fleet.secrets',
  'fleet.live',
  'fleet.login-key',
  'fleet.vault',
  'fleet.host-keys',
  'topology.undo',
  'topology.redo',
  'topology.save',
  'topology.plan',
  'topology.file',
  'topology.fit',
  'topology.template',
  'topology.templates',
  'topology.settings',
  'topology.remove',
  'topology.move',
  'plan.start',
  'plan.dry-run',
  'plan.dry-run.stop',
  'plan.save',
  'plan.profile',
  'plan.install',
  'plan.onboard',
  'plan.uninstall',
  'run.pause',
  'run.cancel',
  'run.resume',
  'run.rollback',
  'run.report.html',
  'run.report.markdown',
  'run.report.pdf',
  'run.follow',
  'run.collapse',
  'run.next',
  'cell',
  'terminal.right',
  'terminal.down',
  'terminal.record',
  'terminal.find',
  'terminal.send',
  'terminal.retry',
  'terminal.again',
  'terminal.close',
  'terminal.kubectl',
  'terminal.broadcast',
  'terminal.target',
  'terminal.next',
  'terminal.last',
  'terminal.larger',
  'terminal.smaller',
  'terminal.usual',
  'terminal.hidden',
] as const;

function declaredName({ id }: { readonly id: string }): string {
  return id.split(' ')[0] ?? id;
}

const noop = () => undefined;
const { fleet: known, run: stopped } = await endedRun('fails');
/** Phases whose cells were focused. */
const shown: string[] = [];
const view = createViewStore({ read: () => null, write: noop }, false);

const shell = () =>
  shellActions({
    fleet: { ...known, clusters: known.clusters.map((one) => ({ ...one, installStage: 'agents' })) },
    screens: screensOf({ route: { screen: 'fleet' }, fleet: known, selectedClusterId: null, shownRun: null }),
    view,
    onLegend: noop,
    onHost: noop,
    onLogs: noop,
  });
const run = (snapshot: RunSnapshot | null, pausing = false) =>
  runActions({
    run: snapshot,
    view,
    pausing,
    onCell: (cell) => shown.push(cell.phaseId),
    onPause: noop,
    onCancel: noop,
    onResume: noop,
    onRollBack: noop,
    onReport: noop,
  });
const plan = (
  operation: OperationId,
  isLooking: boolean,
  isMade = true,
  onOperation: (operation: OperationId) => void = noop,
) =>
  planActions({
    clusterName: 'km7',
    operation,
    operations: [install, onboard, uninstall],
    hasPlan: isMade,
    blockedReason: null,
    isDryRunning: isLooking,
    onOperation,
    onStart: noop,
    onDryRun: noop,
    onStopDryRun: noop,
    onProfile: noop,
    onSave: noop,
  });

const move: HostAction = {
  key: 'server',
  label: 'Servers',
  hint: null,
  disabled: false,
  preview: noop,
  run: noop,
};

const topology = (store: TopologyStore, selection: string, removalRefusal: string | null) =>
  topologyActions({
    store,
    onSave: noop,
    onPlan: noop,
    onSiteFile: noop,
    onTemplate: noop,
    onTemplates: noop,
    onFitToView: noop,
    selection,
    moves: [move],
    removalRefusal,
    hasUnsavedChanges: false,
    refusal: null,
  });

interface Panes {
  readonly kind?: 'open' | 'lost' | 'ended';
  readonly isOn?: boolean;
  readonly ids?: readonly string[];
}

/** The calls made by terminal actions. */
const done: string[] = [];
const stateOf = (kind: Panes['kind']): Terminal['state'] => {
  const since = '2026-11-20T12:00:00Z';
  if (kind === 'ended') return { kind, since, exitCode: 0, signal: null };
  if (kind !== 'lost') return { kind: 'open', since };
  const error = { code: 'host-unreachable', message: 'no answer', retryable: true } as const;
  return { kind, since, error, attempt: 1, nextAt: null };
};
/** The actions for a tab of side-by-side panes. The last pane is active. */
const terminals = ({ kind = 'open', isOn = false, ids = ['t-1', 't-2'] }: Panes) => {
  const layout = createTerminalsStore({ read: () => null, write: noop });
  const known = new Map<TerminalId, Terminal>();
  for (const name of [...ids, 't-hidden']) {
    const [id, nodeId] = [terminalIdSchema.parse(name), nodeIdSchema.parse(`node-${name}`)];
    known.set(id, {
      id,
      nodeId,
      hostname: `host-${name}`,
      user: 'ops',
      state: stateOf(kind),
      recording: null,
    });
    if (name !== 't-hidden') addPane(layout, 'right', id);
  }
  if (isOn) startBroadcast(layout);
  const logCall = (what: string) => (id: string) => void done.push(`${what} ${id}`);
  return terminalActions({
    layout: layout.getState(),
    terminals: known,
    hidden: new Map([[nodeIdSchema.parse('node-t-hidden'), 1]]),
    onAct: (at, action) => done.push(`${action} ${at}`),
    onFont: (step) => done.push(`font ${step}`),
    onTarget: (id, receives) => done.push(`${receives ? 'include' : 'exclude'} ${id}`),
    onSend: ({ id }) => done.push(`send ${id}`),
    onClose: logCall('close'),
    onReconnect: logCall('retry'),
    onOpenAgain: ({ id }) => done.push(`again ${id}`),
    clusterOfServer: () => ({ distribution: 'rke2', dataDir: '/data' }),
    onType: (id, text) => done.push(`type ${id} ${text}`),
    onShowHidden: logCall('show'),
  });
};

/** Every action of every screen, in each state that offers it. */
function everyAction(): readonly Action[] {
  // A browser that has not asked for notification permission yet.
  vi.stubGlobal('Notification', { permission: 'default' });
  try {
    return [
      ...shell(),
      ...fleetActions({ fleet: known, onOpenDialog: noop, onImportFile: noop }),
      ...topology(createTopologyStore({ read: () => null, write: noop }), 'km7-h4', null),
      ...plan('install', false),
      ...plan('uninstall', true),
      ...run(freshRun()),
      ...run(stopped),
      ...terminals({ kind: 'lost' }),
      ...terminals({ kind: 'ended', isOn: true }),
    ];
  } finally {
    vi.unstubAllGlobals();
  }
}

describe('the palette', () => {
  it('offers exactly the declared actions', () => {
    const names = new Set(everyAction().map(declaredName));
    // Grid squares are read from the rendered canvas. An e2e test covers them.
    expect([...names, 'square'].toSorted()).toEqual([...declaredActions].toSorted());
  });

  it('has unique ids on each screen', () => {
    for (const actions of [shell(), run(freshRun()), run(stopped), plan('install', false)]) {
      const ids = actions.map(({ id }) => id);
      expect(new Set(ids).size).toBe(ids.length);
    }
  });

  it('says why an action is disabled', () => {
    const refusal = (actions: readonly Action[], id: string) =>
      actions.find((action) => action.id === id)?.disabledReason;
    expect(refusal(run(freshRun(), true), 'run.pause')).toBe('already pausing');
    const ofFleet = (fleet: typeof known) => fleetActions({ fleet, onOpenDialog: noop, onImportFile: noop });
    const contact = `fleet.host-keys ${known.sites[0]?.id}`;
    expect(refusal(ofFleet(known), contact)).toBeUndefined();
    expect(refusal(ofFleet({ ...known, nodes: [] }), contact)).toBe('the site has no hosts');
    expect(refusal(run(freshRun()), 'run.pause')).toBeUndefined();
    expect(refusal(run(freshRun()), 'run.next')).toBe('nothing needs attention');
    expect(refusal(run(stopped), 'run.next')).toBeUndefined();
    expect(refusal(plan('install', false, false), 'plan.start')).toBe('there is no plan yet');
    expect(run(null)).toEqual([]);
  });

  it('offers to switch a plan to another operation', () => {
    const asked: string[] = [];
    for (const operation of ['install', 'uninstall'] as const)
      plan(operation, false, true, (other) => asked.push(other))
        .at(-1)
        ?.run();
    expect(asked).toEqual(['uninstall', 'onboard']);
  });

  it('applies terminal actions to the active pane', () => {
    done.length = 0;
    const all = [
      ...terminals({}),
      ...terminals({ kind: 'lost', isOn: true }),
      ...terminals({ kind: 'ended' }),
    ];
    const named = [
      'right',
      'find',
      'send',
      'close',
      'larger',
      'target t-1',
      'retry',
      'again',
      'hidden node-t-hidden',
    ];
    for (const name of named) all.find(({ id }) => id === `terminal.${name}`)?.run();
    expect(done).toEqual([
      'split-right t-2',
      'search t-2',
      'send t-2',
      'close t-2',
      'font 1',
      'exclude t-1',
      'retry t-2',
      'again t-2',
      'show node-t-hidden',
    ]);
  });

  it('says why a terminal action is disabled', () => {
    const refused = (panes: Panes) =>
      Object.fromEntries(
        terminals(panes).flatMap(({ id, disabledReason }) =>
          disabledReason === undefined ? [] : [[id, disabledReason]],
        ),
      );
    expect(refused({})).toEqual({
      'terminal.next': 'there is no other tab',
      'terminal.last': 'there is no other tab',
    });
    expect(refused({ ids: ['t-1'] })['terminal.broadcast']).toBe('needs two panes');
    const none = refused({ ids: [] });
    expect(none['terminal.right']).toBe('no active terminal');
    expect(Object.keys(none)).not.toContain('terminal.larger');
  });

  it("types kubectl with the cluster's own paths, without pressing Enter", () => {
    terminals({})
      .find(({ id }) => id === 'terminal.kubectl get nodes')
      ?.run();
    expect(done.at(-1)).toBe(
      'type t-2 sudo /data/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml get nodes',
    );
  });

  it('opens the topology dialogs and names the hosts to remove', () => {
    const store = createTopologyStore({ read: () => null, write: noop });
    const acts = (selection: string, removalRefusal: string | null) =>
      topology(store, selection, removalRefusal);
    const of = (id: string, actions: readonly Action[]) => actions.find((action) => action.id === id);
    expect(of('topology.remove', acts('km7-h4', null))?.title).toBe('Remove km7-h4 from the site…');
    expect(of('topology.remove', acts('', 'no host is selected'))?.disabledReason).toBe(
      'no host is selected',
    );
    of('topology.settings', acts('', null))?.run();
    expect(store.getState().dialog).toBe('settings');
    of('topology.remove', acts('km7-h4', null))?.run();
    expect(store.getState().dialog).toBe('removal');
  });

  it('goes to the next problem', () => {
    run(stopped)
      .find(({ id }) => id === 'run.next')
      ?.run();
    expect(view.getState().cell?.phaseId).toBe('join-agents');
    expect(shown).toEqual(['join-agents']);
  });
});

describe('the grid squares of the canvas', () => {
  afterEach(() => vi.unstubAllGlobals());

  it('are listed with the hosts and agent groups they contain', () => {
    const at = (left: number, dataset: Readonly<Record<string, string>>) => ({
      dataset,
      getBoundingClientRect: () => ({ left, right: left + 10, top: 0, bottom: 10 }),
    });
    const cards = [
      at(5, { host: 'node-1', hostname: 'km7-s1' }),
      at(25, { host: 'node-2', hostname: 'km7-s2' }),
    ];
    const squares = [at(105, { square: 'rack 1' }), at(125, { square: 'rack 2' })];
    vi.stubGlobal('document', {
      querySelector: () => ({ getBoundingClientRect: () => ({ left: 0, right: 600, top: 0, bottom: 400 }) }),
      querySelectorAll: (selector: string) => [
        ...(selector.includes('[data-host]') ? cards : []),
        ...(selector.includes('[data-square]') ? squares : []),
      ],
    });
    expect(squareActions().map(({ name, title }) => [name, title])).toEqual([
      ['#A1', 'km7-s1, km7-s2'],
      ['#B1', 'rack 1, rack 2'],
    ]);
  });
});
