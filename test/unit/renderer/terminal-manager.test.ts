import { afterEach, describe, expect, it, vi } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import type { Client } from '../../../src/renderer/api/client.ts';
import type { ConnectionState } from '../../../src/renderer/api/connection.ts';
import { filterHosts } from '../../../src/renderer/features/terminals/host-list.tsx';
import { scopeOf } from '../../../src/renderer/features/terminals/scope.ts';
import { runAction } from '../../../src/renderer/features/terminals/terminal-actions.ts';
import { TerminalManager } from '../../../src/renderer/features/terminals/terminal-manager.ts';
import { handleScreenKey } from '../../../src/renderer/features/terminals/terminals-screen.tsx';
import { PANE_LIMIT, paneOf } from '../../../src/renderer/stores/view/terminal-layout.ts';
import { addPane, addTab, createTerminalsStore } from '../../../src/renderer/stores/view/terminals-store.ts';
import { splitName } from '../../../src/renderer/ui/hosts/host-name.tsx';
import type { Terminal } from '../../../src/shared/contract/terminals.ts';
import { nodeIdSchema, terminalIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

vi.mock('../../../src/renderer/features/terminals/terminal-view.ts', () => ({
  TerminalView: class {
    readonly size = { columns: 100, rows: 30 };
    readonly reset = () => undefined;
  },
}));
afterEach(() => vi.unstubAllGlobals());

const id = terminalIdSchema.parse('terminal-1');
const nodeId = nodeIdSchema.parse('node-1');
const terminal: Terminal = {
  id,
  nodeId,
  hostname: 'one',
  user: 'ops',
  state: { kind: 'ended', since: '', exitCode: 0, signal: null },
  recording: null,
};

/** A manager whose requests stay pending until the test resolves them. */
function slowManager() {
  const layout = createTerminalsStore({ read: () => null, write: () => undefined });
  addTab(layout, paneOf(id));
  const answers: ((answer: unknown) => void)[] = [];
  const streams: string[] = [];
  const client = {
    call: () => new Promise((resolve) => answers.push(resolve)),
    stream: (name: string) => {
      streams.push(name);
      return { close: () => undefined };
    },
  } as unknown as Client;
  const manager = new TerminalManager({
    connection: { state: () => ({ status: 'open', client }), onDidChange: () => () => undefined },
    layout,
    onAction: () => undefined,
  });
  const settled = () => new Promise((resolve) => setImmediate(resolve));
  return { manager, layout, answers, streams, settled };
}

describe('a manager that is stopped during a request', () => {
  it('opens no stream and keeps the layout', async () => {
    const { manager, layout, answers, streams, settled } = slowManager();
    manager.stop();
    answers[0]?.([terminal]);
    await settled();
    expect(streams).toEqual([]);
    expect(manager.state.getState().known).toBeNull();
    expect(layout.getState().tabs).toHaveLength(1);
  });

  it('ignores a terminal that opens afterwards', async () => {
    const { manager, answers, settled } = slowManager();
    const opened = manager.open(nodeId);
    manager.stop();
    answers[1]?.(terminal);
    expect(await opened).toBeNull();
    await settled();
    expect(manager.known.size).toBe(0);
  });
});

describe('a manager that reconnects', () => {
  it('sends the current size of each terminal', async () => {
    const layout = createTerminalsStore({ read: () => null, write: () => undefined });
    addTab(layout, paneOf(id));
    const resized: unknown[] = [];
    const running = { ...terminal, state: { kind: 'open', since: '' } };
    const client = {
      call: (name: string, input: unknown) => {
        if (name === 'terminals.resize') resized.push(input);
        return Promise.resolve(name === 'terminals.list' ? [running] : null);
      },
      stream: () => ({ close: () => undefined }),
    } as unknown as Client;
    const open: ConnectionState = { status: 'open', client };
    let notify: (state: ConnectionState) => void = () => undefined;
    const onDidChange = (listener: typeof notify) => {
      notify = listener;
      return () => undefined;
    };
    new TerminalManager({
      connection: { state: () => open, onDidChange },
      layout,
      onAction: () => undefined,
    });
    const settled = () => new Promise((resolve) => setImmediate(resolve));
    await settled();
    expect(resized).toEqual([]);
    notify(open);
    await settled();
    expect(resized).toEqual([{ id, size: { columns: 100, rows: 30 } }]);
  });
});

describe('an action that cannot be done', () => {
  const errorOf = (manager: TerminalManager) => manager.state.getState().error?.message;

  it('shows an error when there is no connection', async () => {
    const layout = createTerminalsStore({ read: () => null, write: () => undefined });
    const manager = new TerminalManager({
      connection: { state: () => ({ status: 'lost', sinceMs: 0 }), onDidChange: () => () => undefined },
      layout,
      onAction: () => undefined,
    });
    expect(errorOf(manager)).toBeUndefined();
    expect(await manager.open(nodeId)).toBeNull();
    expect(errorOf(manager)).toBe('No connection to Muster. The request was not sent.');
  });

  it('does not split a disconnected pane, and says why', () => {
    const { manager, layout, answers } = slowManager();
    const error = { code: 'host-login', message: 'refused', retryable: false } as const;
    const state = { kind: 'lost', since: '', error, attempt: 1, nextAt: null } as const;
    manager.state.setState({ known: new Map([[id, { ...terminal, state }]]) });
    runAction(manager, layout, id, 'split-right');
    expect(errorOf(manager)).toContain('there is no connection to one');
    expect(answers).toHaveLength(1);
  });

  it('shows an error when the tab is full', () => {
    const { manager, layout, answers } = slowManager();
    const ids = Array.from({ length: PANE_LIMIT - 1 }, (_, n) => terminalIdSchema.parse(`more-${n}`));
    for (const one of ids) addPane(layout, 'right', one);
    manager.state.setState({ known: new Map([id, ...ids].map((one) => [one, { ...terminal, id: one }])) });
    runAction(manager, layout, id, 'split-down');
    expect(errorOf(manager)).toBe('This tab already has the maximum of 12 panes.');
    expect(answers).toHaveLength(1);
  });
});

describe('screen shortcuts', () => {
  const press = (open: Element | null) => {
    vi.stubGlobal('document', { querySelector: () => open });
    const { manager, layout } = slowManager();
    layout.setState({ focused: id });
    const acted: string[] = [];
    manager.act = (_id, action) => acted.push(action);
    const nativeEvent = { key: 'D', ctrlKey: true, shiftKey: true, altKey: false, metaKey: false };
    const event = { key: 'D', nativeEvent, preventDefault: () => undefined };
    handleScreenKey(event as unknown as Parameters<typeof handleScreenKey>[0], manager, layout);
    return acted;
  };

  it('do nothing while a dialog is open', () => {
    expect(press(null)).toEqual(['split-right']);
    expect(press({} as Element)).toEqual([]);
  });
});

describe('the host list', () => {
  const scope = scopeOf(fleetSnapshot(scriptedApp({ pace: 1_000_000 }).sources, null), 'cluster-km7');

  it('finds hosts by parts of their names', () => {
    if (scope === null) throw new Error('There is no such cluster.');
    expect(filterHosts(scope, null, '').nodes).toHaveLength(scope.nodes.length);
    expect(filterHosts(scope, null, 'KM s2').nodes.map(({ hostname }) => hostname)).toEqual(['km7-s2']);
    expect(filterHosts(scope, 'failed', 's2').nodes).toEqual([]);
  });
});

describe('a long host name', () => {
  it('keeps its end, which tells hosts apart', () => {
    expect(splitName('km7-s1')).toBeNull();
    expect(splitName(`${'a'.repeat(50)}-17.example`)).toEqual([`${'a'.repeat(50)}-1`, '7.example']);
  });
});
