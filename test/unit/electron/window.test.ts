import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import {
  closingAnswer,
  closingQuestion,
  createCrashWatch,
  fatalErrorText,
  runsInProgress,
} from '../../../src/main/electron/dialogs.ts';
import { parseLaunch, routeOfLaunch } from '../../../src/main/electron/launch.ts';
import { menuTemplate } from '../../../src/main/electron/menu.ts';
import { isHidden, notificationBody, notificationsOf } from '../../../src/main/electron/notifications.ts';
import { boundsOn, readWindowState, routeInUrl } from '../../../src/main/electron/window-state.ts';
import { routeOf } from '../../../src/renderer/app/route.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunEventBody } from '../../../src/shared/model/event.ts';
import type { RunId } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

describe('a fatal error', () => {
  it('is shown with its fix, if it has one', () => {
    const locked = new MusterError('database-busy', 'Another Muster works here.', { fix: 'End it first.' });
    expect(fatalErrorText(locked)).toBe('Another Muster works here.\n\nEnd it first.');
    expect(fatalErrorText(new Error('The disk is full.'))).toBe('The disk is full.');
    expect(fatalErrorText('no window')).toBe('no window');
  });
});

describe('system notifications', () => {
  it('appear while the window is hidden, and open the run', () => {
    expect(isHidden({ isVisible: () => true, isMinimized: () => false })).toBe(false);
    expect(isHidden({ isVisible: () => true, isMinimized: () => true })).toBe(true);
    expect(isHidden({ isVisible: () => false, isMinimized: () => false })).toBe(true);
    const app = scriptedApp({ pace: 1_000_000 });
    const runId = app.start();
    const event = (body: RunEventBody) => ({ runId, sequence: 1, at: '', body });
    const error = { code: 'node-failed' as const, message: 'a\u001b]0;x\u0007', retryable: false };
    const bodies: RunEventBody[] = [
      { type: 'log', level: 'error', phaseId: null, nodeId: null, text: 'no' },
      { type: 'run', status: 'running', error: null },
      { type: 'run', status: 'stopped', error },
    ];
    expect(notificationsOf(bodies.map(event), (id) => app.journal.run(id))).toEqual([
      {
        title: 'Apply km7: failed',
        body: 'a[U+001B]]0;x[U+0007]',
        route: `#/run/${runId}`,
      },
    ]);
  });
});

describe('the body of a notification', () => {
  it('is escaped on systems that render markup', () => {
    const markup = '<a href="http://x">a</a> & b';
    expect(notificationBody(markup, 'linux')).toBe('&lt;a href="http://x"&gt;a&lt;/a&gt; &amp; b');
    for (const platform of ['darwin', 'win32'] as const)
      expect(notificationBody(markup, platform)).toBe(markup);
  });
});

describe('launch arguments', () => {
  it.each([
    [['muster://run/run-01kx'], { kind: 'run', runId: 'run-01kx' }],
    [['--flag', 'muster://run/run%201/'], { kind: 'run', runId: 'run 1' }],
    [['/home/mika/km7.muster'], { kind: 'site-file', path: '/home/mika/km7.muster' }],
    [['/media/stick/KM7.YAML'], { kind: 'site-file', path: '/media/stick/KM7.YAML' }],
    [['sites/km7.yml'], { kind: 'site-file', path: '/home/mika/sites/km7.yml' }],
    [['file:///etc/km7.yaml'], { kind: 'nothing' }],
    [['https://km7.example/site.yaml'], { kind: 'nothing' }],
    [[], { kind: 'nothing' }],
    [['muster://run/'], { kind: 'nothing' }],
    [['muster://run/%'], { kind: 'nothing' }],
    [['muster://run/a/b'], { kind: 'nothing' }],
    [['muster://start/cluster-1'], { kind: 'nothing' }],
    [['muster:run/run-1'], { kind: 'nothing' }],
    [['https://run/run-1'], { kind: 'nothing' }],
    [['--x.muster'], { kind: 'nothing' }],
    [['.'], { kind: 'nothing' }],
  ])('%j give %j', (args, launch) => expect(parseLaunch(args, '/home/mika')).toEqual(launch));

  it('open the route of a run, even if its id has special characters', () => {
    for (const runId of ['run-1', '../../x', '"><script>', 'a#b?c'] as RunId[]) {
      const hash = routeOfLaunch({ kind: 'run', runId });
      expect(routeOf(hash ?? '')).toEqual({ screen: 'run', runId });
    }
    expect(routeOfLaunch({ kind: 'nothing' })).toBeNull();
  });

  it('support every file type and link scheme that the package registers', async () => {
    const announced = z
      .object({
        fileAssociations: z.array(z.object({ ext: z.string() })),
        protocols: z.array(z.object({ schemes: z.array(z.string()) })),
      })
      .parse(parse(await readFile(join(import.meta.dirname, '../../../electron-builder.yml'), 'utf8')));
    for (const { ext } of announced.fileAssociations)
      expect(parseLaunch([`/media/stick/km7.${ext}`], '/').kind).toBe('site-file');
    for (const scheme of announced.protocols.flatMap(({ schemes }) => schemes))
      expect(parseLaunch([`${scheme}://run/run-1`], '/').kind).toBe('run');
  });

  it('open the import screen for a site file', () => {
    const hash = routeOfLaunch({ kind: 'site-file', path: '/home/mika/km7.muster' });
    expect(routeOf(hash ?? '')).toEqual({ screen: 'open' });
  });
});

describe('the saved window state', () => {
  const state = {
    bounds: { x: 10, y: 20, width: 1366, height: 768 },
    maximized: false,
    place: '#/run/run-1',
  };
  const laptop = { x: 0, y: 0, width: 1920, height: 1040 };
  const beside = { x: 1920, y: 0, width: 2560, height: 1400 };

  it('is read back unchanged', () => expect(readWindowState(JSON.stringify(state))).toEqual(state));

  it.each([
    null,
    '',
    '{',
    '{}',
    JSON.stringify({ ...state, bounds: { x: 0 } }),
    JSON.stringify({ ...state, place: 'https://evil' }),
    JSON.stringify({ ...state, place: '#token=x' }),
  ])('is ignored if it is %j', (text) => expect(readWindowState(text)).toBeNull());

  it.each([
    ['stays', { x: 10, y: 20, width: 1366, height: 768 }, { x: 10, y: 20, width: 1366, height: 768 }],
    [
      'stays on the second display',
      { x: 2000, y: 40, width: 1400, height: 900 },
      { x: 2000, y: 40, width: 1400, height: 900 },
    ],
    [
      'is moved fully onto the display',
      { x: 1800, y: 900, width: 1366, height: 768 },
      { x: 554, y: 272, width: 1366, height: 768 },
    ],
    [
      'is no larger than its display',
      { x: 0, y: 0, width: 3000, height: 2000 },
      { x: 0, y: 0, width: 1920, height: 1040 },
    ],
    ['is left to the system when its display is gone', { x: 9000, y: 0, width: 800, height: 700 }, null],
    [
      'is left to the system when its title bar is above the display',
      { x: 0, y: -500, width: 800, height: 700 },
      null,
    ],
  ])('%s', (_what, bounds, opened) => expect(boundsOn([laptop, beside], { bounds })).toEqual(opened));

  it('includes the route, but never a token', () => {
    expect(routeInUrl('app://muster/index.html#/run/run-1')).toBe('#/run/run-1');
    for (const url of ['app://muster/index.html', 'app://muster/index.html#token=x', 'nonsense'])
      expect(routeInUrl(url)).toBeNull();
  });
});

describe('closing the window', () => {
  const idle = { runs: [], terminals: 0, uploads: 0 };

  it('asks while terminals or uploads are active, and keeps the window open by default', () => {
    const question = closingQuestion({ ...idle, terminals: 2, uploads: 1 });
    expect(question?.message).toBe('2 terminals are open. 1 file is being uploaded.');
    expect(question?.buttons.map(({ answer }) => answer)).toEqual(['stay', 'stop']);
    expect(closingQuestion({ ...idle, uploads: 1 })).not.toBeNull();
  });

  it('does not ask if this process has no run in progress', () => {
    const app = scriptedApp({ pace: 1_000_000 });
    expect(
      closingQuestion({ ...idle, runs: runsInProgress(app.journal.runsOf(null), process.pid) }),
    ).toBeNull();
    app.start();
    expect(runsInProgress(app.journal.runsOf(null), process.pid)).toHaveLength(1);
    expect(runsInProgress(app.journal.runsOf(null), process.pid + 1)).toEqual([]);
  });

  it('asks during a run, names it, and keeps it running by default', () => {
    const app = scriptedApp({ pace: 1_000_000 });
    app.start();
    const question = closingQuestion({ ...idle, runs: app.journal.runsOf(null) });
    if (question === null) throw new Error('nothing is asked');
    expect(question.message).toBe('The run on km7 is in progress.');
    expect(question.buttons.map(({ answer }) => answer)).toEqual(['keep-running', 'stay', 'stop']);
    expect(closingAnswer(question, 2)).toBe('stop');
    for (const index of [-1, 7]) expect(closingAnswer(question, index)).toBe('stay');
  });
});

describe('a crashed page', () => {
  it('is reloaded once, and the user is asked if it crashes again soon', () => {
    let now = 0;
    const watch = createCrashWatch(() => now);
    expect(watch.onCrash('crashed')).toBe('reload');
    now = 10_000;
    expect(watch.onCrash('oom')).toBe('ask');
    now = 60_000;
    expect(watch.onCrash('killed')).toBe('reload');
    expect(watch.onCrash('clean-exit')).toBeNull();
  });
});

describe('the menu', () => {
  const keys = (platform: NodeJS.Platform) =>
    JSON.stringify(menuTemplate({ onNavigate: () => undefined }, platform));

  it('has no developer tools, and takes no terminal shortcuts unless the system needs them', () => {
    for (const platform of ['linux', 'win32', 'darwin'] as const)
      expect(keys(platform)).not.toMatch(/devtools/i);
    for (const platform of ['linux', 'win32'] as const)
      expect(keys(platform)).not.toMatch(/editMenu|windowMenu|close/);
  });

  it('leaves Ctrl Shift R to the terminal, which records with it', () => {
    expect(keys('linux')).not.toContain('Shift+R');
  });

  it('navigates to routes of the page', () => {
    const places: string[] = [];
    const [own] = menuTemplate({ onNavigate: (place) => places.push(place) }, 'linux');
    for (const item of Array.isArray(own?.submenu) ? own.submenu : []) {
      // The items do not use the arguments that Electron passes.
      (item.click as (() => void) | undefined)?.();
    }
    expect(places).toEqual(['#/fleet', '#/about']);
  });
});
