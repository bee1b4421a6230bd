import { describe, expect, it, vi } from 'vitest';
import type { ReadJournal } from '../../../src/main/api/fleet-snapshot.ts';
import { readHandlers } from '../../../src/main/api/handlers.ts';
import { serveWire } from '../../../src/main/api/router.ts';
import { silentLogger } from '../../../src/main/platform/log.ts';
import { createConnection } from '../../../src/renderer/api/connection.ts';
import { openWire } from '../../../src/renderer/api/wires.ts';
import { createFleetStore } from '../../../src/renderer/stores/projections/fleet-store.ts';
import { followRun } from '../../../src/renderer/stores/projections/run-store.ts';
import { createViewStore, nextTheme, toggleMark } from '../../../src/renderer/stores/view/view-store.ts';
import { type Wire, wirePair } from '../../../src/shared/contract/wire.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunEventBody } from '../../../src/shared/model/event.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

/** A window connected to a scripted app by a wire that the test can cut. */
function windowOn(app: ReturnType<typeof scriptedApp>, journal: ReadJournal = app.journal) {
  const handlers = { ...app.handlers, ...readHandlers({ ...app.sources, journal }) };
  const wires: { readonly renderer: Wire; readonly main: Wire }[] = [];
  let refuse: Error | null = null;
  const connection = createConnection({
    openWire: async () => {
      if (refuse !== null) throw refuse;
      const [renderer, main] = wirePair();
      serveWire(main, { handlers, log: silentLogger });
      wires.push({ renderer, main });
      return renderer;
    },
    nowMs: () => Date.now(),
    sleep: () => new Promise((resolve) => setTimeout(resolve, 1)),
  });
  return {
    connection,
    cut: () => wires.at(-1)?.renderer.close(),
    last: () => {
      const wire = wires.at(-1);
      if (wire === undefined) throw new Error('nothing was opened');
      return wire;
    },
    refuseWith: (error: Error | null) => {
      refuse = error;
    },
    opened: () => wires.length,
  };
}

/** Retries immediately. */
const soon = (work: () => void) => void setTimeout(work, 1);

async function until(condition: () => boolean): Promise<void> {
  for (let round = 0; round < 4000 && !condition(); round += 1)
    await new Promise((resolve) => setTimeout(resolve, 5));
  expect(condition()).toBe(true);
}

describe('connection', () => {
  it('reports a lost connection and reconnects', async () => {
    const { connection, cut, refuseWith, opened } = windowOn(scriptedApp({ pace: 1 }));
    await until(() => connection.state().status === 'open');
    refuseWith(new Error('not there'));
    cut();
    expect(connection.state().status).toBe('lost');
    refuseWith(null);
    await until(() => connection.state().status === 'open');
    expect(opened()).toBe(2);
  });

  it('does not retry when it is unauthorized', async () => {
    const { connection, cut, refuseWith, opened } = windowOn(scriptedApp({ pace: 1 }));
    await until(() => connection.state().status === 'open');
    refuseWith(new MusterError('unauthorized', 'no'));
    cut();
    await until(() => connection.state().status === 'refused');
    expect(opened()).toBe(1);
  });
});

describe('an invalid message', () => {
  it('closes the connection for good, whichever side sent it', async () => {
    for (const nonsense of ['from the window', 'from the app']) {
      const { connection, last, opened } = windowOn(scriptedApp({ pace: 1 }));
      await until(() => connection.state().status === 'open');
      if (nonsense === 'from the window') last().renderer.send({ type: 'nonsense' });
      else last().main.send({ type: 'nonsense' });
      await until(() => connection.state().status === 'misunderstood');
      expect(opened()).toBe(1);
    }
  });

  it('also closes the desktop wire, which is not reopened', async () => {
    const app: { send?: (message: unknown) => void; close?: () => void } = {};
    const sent: unknown[] = [];
    const musterBridge = {
      send: (message: unknown) => sent.push(message),
      onMessage: (listener: (message: unknown) => void) => {
        app.send = listener;
      },
      onClose: (listener: () => void) => {
        app.close = listener;
      },
    };
    vi.stubGlobal('window', { musterBridge });
    const connection = createConnection({ openWire, nowMs: () => 0, sleep: () => Promise.resolve() });
    await until(() => connection.state().status === 'open');
    const state = connection.state();
    const asked = state.status === 'open' ? state.client.call('app.about', {}) : Promise.resolve();
    app.close?.();
    await expect(asked).rejects.toMatchObject({ message: expect.stringContaining('lost') });
    expect(connection.state().status).toBe('misunderstood');
    expect(sent).toHaveLength(1);
    vi.unstubAllGlobals();
  });
});

describe('fleet store', () => {
  it('follows a new run to its end across a lost connection', async () => {
    const app = scriptedApp({ pace: 6 });
    const { connection, cut } = windowOn(app);
    const fleet = createFleetStore(connection, () => Date.now(), soon);
    await until(() => fleet.getState().known !== null);
    expect(fleet.getState()).toMatchObject({ connected: true, error: null });
    app.start();
    await until(() => fleet.getState().known?.runs[0]?.run.status === 'running');
    cut();
    expect(fleet.getState()).toMatchObject({ connected: false });
    expect(fleet.getState().known).not.toBeNull();
    await until(() => fleet.getState().known?.runs[0]?.run.status === 'done');
    const active = fleet.getState().known?.nodes.filter(({ status }) => status === 'active');
    expect(active).toHaveLength(10);
  });
});

/** Fails at the first call. */
function failingOnce<A extends unknown[], R>(real: (...args: A) => R): (...args: A) => R {
  let failed = false;
  return (...args) => {
    if (failed) return real(...args);
    failed = true;
    throw new MusterError('database-busy', 'The database is in use.');
  };
}

describe('a snapshot that fails to load', () => {
  it('is retried for the fleet', async () => {
    const app = scriptedApp({ pace: 1 });
    const { journal } = app;
    const failing = { ...journal, currentRun: failingOnce(journal.currentRun) };
    const { connection } = windowOn(app, failing);
    const fleet = createFleetStore(connection, () => Date.now(), soon);
    await until(() => fleet.getState().known !== null);
    expect(fleet.getState()).toMatchObject({ connected: true, error: null });
  });

  it('is retried for a run', async () => {
    const app = scriptedApp({ pace: 1_000_000 });
    const runId = app.start();
    const { journal } = app;
    const failing = { ...journal, run: failingOnce(journal.run) };
    const { connection } = windowOn(app, failing);
    const followed = followRun(connection, runId, () => Date.now(), soon);
    await until(() => followed.store.getState().known !== null);
    expect(followed.store.getState()).toMatchObject({ connected: true, error: null });
    followed.stop();
  });
});

describe('run store', () => {
  it('follows a run to its end while the connection drops repeatedly', async () => {
    const app = scriptedApp({ pace: 8 });
    const runId = app.start();
    const { connection, cut } = windowOn(app);
    const followed = followRun(connection, runId, () => Date.now(), soon);
    const cuts = setInterval(cut, 15);
    await until(() => followed.store.getState().known !== null);
    await until(() => app.journal.run(runId)?.status === 'done');
    clearInterval(cuts);
    await until(() => followed.store.getState().known?.snapshot.run.status === 'done');
    const known = followed.store.getState().known;
    expect(known?.snapshot.lastSequence).toBe(app.journal.lastSequence(runId));
    expect(known?.snapshot.steps.every(({ status }) => status === 'done' || status === 'unchanged')).toBe(
      true,
    );
    followed.stop();
  });

  it('loads the evidence of the steps when an onboarding is done', async () => {
    const app = scriptedApp({ pace: 1_000_000 });
    const runId = app.start();
    let output: string | null = null;
    const journal: ReadJournal = {
      ...app.journal,
      run: (id) => {
        const run = app.journal.run(id);
        return run && { ...run, operation: 'onboard' };
      },
      steps: (id) => app.journal.steps(id).map((step) => ({ ...step, output })),
    };
    const followed = followRun(windowOn(app, journal).connection, runId, () => Date.now(), soon);
    await until(() => followed.store.getState().known !== null);
    output = 'DNS works';
    app.journal.append(runId, [{ type: 'run', status: 'done', error: null }]);
    await until(() => followed.store.getState().known?.snapshot.steps[0]?.output === 'DNS works');
    followed.stop();
  });

  it('loads a new snapshot when an event is missing', async () => {
    const app = scriptedApp({ pace: 1_000_000 });
    const runId = app.start();
    let torn = true;
    const events = app.journal.events;
    const journal = {
      ...app.journal,
      events: (...args: Parameters<typeof events>) => {
        const real = events(...args);
        if (!torn || real.length < 3) return real;
        torn = false;
        return real.toSpliced(0, 1);
      },
    };
    const { connection } = windowOn(app, journal);
    const followed = followRun(connection, runId, () => Date.now(), soon);
    await until(() => followed.store.getState().known !== null);
    const found = (name: string): RunEventBody => ({
      type: 'finding',
      finding: {
        rule: 'F101',
        severity: 'warn',
        subject: { kind: 'node', name },
        fact: '',
        why: '',
        fix: [],
      },
    });
    app.journal.append(runId, ['a', 'b', 'c', 'd'].map(found));
    await until(() => !torn);
    await until(
      () => followed.store.getState().known?.snapshot.lastSequence === app.journal.lastSequence(runId),
    );
    followed.stop();
  });

  it('retries when the stream ends with an error', async () => {
    const app = scriptedApp({ pace: 1_000_000 });
    const runId = app.start();
    const journal = { ...app.journal, events: failingOnce(app.journal.events) };
    const { connection } = windowOn(app, journal);
    const followed = followRun(connection, runId, () => Date.now(), soon);
    const errors: (string | undefined)[] = [];
    followed.store.subscribe(({ error }) => errors.push(error?.code));
    await until(() => errors.includes('database-busy'));
    await until(() => followed.store.getState().error === null);
    expect(followed.store.getState().connected).toBe(true);
    followed.stop();
  });

  it('reports an error for a run that does not exist', async () => {
    const { connection } = windowOn(scriptedApp({ pace: 1 }));
    const { runId } = { runId: 'run-none' as Parameters<typeof followRun>[1] };
    const followed = followRun(connection, runId, () => Date.now(), soon);
    await until(() => followed.store.getState().error !== null);
    expect(followed.store.getState()).toMatchObject({ known: null, error: { code: 'not-found' } });
    followed.stop();
  });
});

describe('view store', () => {
  it('saves only the theme', () => {
    const saved: string[] = [];
    const view = createViewStore({ read: () => 'sun', write: (theme) => saved.push(theme) }, true);
    expect(view.getState().theme).toBe('sun');
    view.setState({ theme: nextTheme('sun') });
    view.setState({ follow: false });
    expect(saved).toEqual(['paper']);
  });

  it('follows the system theme if the saved one is missing or invalid', () => {
    const view = (read: string | null, dark: boolean) =>
      createViewStore({ read: () => read, write: () => undefined }, dark).getState().theme;
    expect([view(null, true), view(null, false), view('neon', false)]).toEqual(['slate', 'paper', 'paper']);
  });

  it('clears the mark filter on the second click', () => {
    const view = createViewStore({ read: () => null, write: () => undefined }, false);
    toggleMark(view, 'failed');
    expect(view.getState().mark).toBe('failed');
    toggleMark(view, 'failed');
    expect(view.getState().mark).toBeNull();
  });
});
