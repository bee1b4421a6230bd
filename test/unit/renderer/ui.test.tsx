import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { hashOf, routeOf } from '../../../src/renderer/app/route.ts';
import { hostSize } from '../../../src/renderer/ui/hosts/host-size.ts';
import { Mark, markNames } from '../../../src/renderer/ui/mark.tsx';
import { Message } from '../../../src/renderer/ui/notes/message.tsx';
import { ErrorNote, FixSteps, Note, ShownRunContext } from '../../../src/renderer/ui/notes/note.tsx';
import { clockDuration, formatTime } from '../../../src/renderer/ui/time.ts';
import { runIdSchema } from '../../../src/shared/model/ids.ts';
import { capitalizeFact } from '../../../src/shared/words/grammar.ts';
import { formatDuration } from '../../../src/shared/words/units.ts';

const renderer = join(import.meta.dirname, '../../../src/renderer');
const tokens = readFileSync(join(renderer, 'ui/tokens.css'), 'utf8');

function theme(name: string): Record<string, string> {
  const block = tokens.split(`[data-theme="${name}"]`)[1]?.split('}')[0] ?? '';
  return Object.fromEntries([...block.matchAll(/--(\w+): (#\w{6})/g)].map(([, key, value]) => [key, value]));
}

/** Relative luminance as defined by WCAG 2. */
function luminance(hex: string): number {
  const [r = 0, g = 0, b = 0] = [1, 3, 5].map((at) => {
    const part = Number.parseInt(hex.slice(at, at + 2), 16) / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}

function contrast(a = '#000000', b = '#000000'): number {
  const [light = 0, dark = 0] = [luminance(a), luminance(b)].sort((x, y) => y - x);
  return (light + 0.05) / (dark + 0.05);
}

describe('hostSize', () => {
  it('is short and makes control characters visible', () => {
    const facts = { observedAt: '', architecture: 'arm\u202e64', cpus: 8, memoryBytes: 33e9, clockSkewMs: 0 };
    expect(hostSize(facts)).toBe('8c 31G arm[U+202E]64');
    expect(hostSize(null)).toBe('not checked yet');
  });
});

describe('a collapsible note', () => {
  const head = (collapsed: boolean) =>
    /<(\w+)[^>]*class="note-head"[^>]*>/.exec(
      renderToStaticMarkup(
        <Note tone="ochre" mark="warns" title="x" collapsed={collapsed} onToggle={() => undefined}>
          said
        </Note>,
      ),
    );

  it('keeps the same header button when collapsed, so the focus stays', () => {
    expect(head(true)?.[0]).toContain('aria-expanded="false"');
    expect(head(false)?.[0]).toContain('aria-expanded="true"');
    expect([head(true)?.[1], head(false)?.[1]]).toEqual(['button', 'button']);
  });
});

describe('a message', () => {
  const code = (text: string) => `<code class="inline-code">${text}</code>`;

  it.each([
    ['shows commands as code', 'Run `a --b` (or `c`).', `Run ${code('a --b')} (or ${code('c')}).`],
    ['escapes HTML', '<b> `<img src=x>`', `&lt;b&gt; ${code('&lt;img src=x&gt;')}`],
    ['makes control characters in code visible', '`a\u202eb`', code('a[U+202E]b')],
    ['keeps a backtick without a pair', 'near `a\nb` here', 'near `a\nb` here'],
    ['keeps backticks inside a name', 'a`b`c is invalid', 'a`b`c is invalid'],
  ])('%s', (_what, text, html) => {
    expect(renderToStaticMarkup(<Message text={text} />)).toBe(html);
  });

  it('shows code in the title and the fix of an error', () => {
    const html = renderToStaticMarkup(<ErrorNote error={{ message: '`a` failed.', fix: ['Run `b`.'] }} />);
    expect(html).toContain(`${code('a')} failed.`);
    expect(html).toContain(`Run ${code('b')}.`);
  });
});

describe('the fix in a note', () => {
  it('leads to the History screen only if its run is not shown', () => {
    const render = (shown: string) =>
      renderToStaticMarkup(
        <ShownRunContext value={runIdSchema.parse(shown)}>
          <FixSteps steps={[{ action: 'rollback', target: 'run-1' }]} />
        </ShownRunContext>,
      );
    expect(render('run-1')).not.toContain('History');
    expect(render('run-2')).toContain('History');
  });
});

describe('tokens', () => {
  const backgrounds = ['paper', 'sheet', 'sunk', 'selw'];
  it.each([
    ['paper', 4.5],
    ['slate', 4.5],
    ['sun', 7],
  ])('of %s have enough contrast on every background (%f:1)', (name, limit) => {
    const colors = theme(name);
    expect(Object.keys(colors)).toHaveLength(21);
    for (const ink of ['ink', 'ink2', 'ink3', 'green', 'blue', 'ochre', 'red', 'plum']) {
      for (const ground of backgrounds)
        expect(contrast(colors[ink], colors[ground]), `${ink} on ${ground}`).toBeGreaterThanOrEqual(limit);
    }
    for (const ink of ['green', 'blue', 'ochre', 'red', 'plum']) {
      expect(contrast(colors[ink], colors[`${ink}w`]), `${ink} on its wash`).toBeGreaterThanOrEqual(limit);
    }
  });

  it('are the only place where colors are defined', () => {
    const stylesheets = readdirSync(renderer, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.endsWith('.css') && !path.endsWith('tokens.css'),
    );
    expect(stylesheets.length).toBeGreaterThan(4);
    for (const path of stylesheets)
      expect(readFileSync(join(renderer, path), 'utf8'), path).not.toMatch(
        /#[0-9a-f]{3,8}\b|rgb|hsl|https?:|url\(/i,
      );
  });
});

describe('marks', () => {
  const render = (name: (typeof markNames)[number]) => {
    const html = renderToStaticMarkup(<Mark name={name} />);
    return {
      silhouette: /<g[^>]*>(.*?)<\/g>/.exec(html)?.[1],
      filled: !html.includes('<g fill="var(--paper)"'),
      // Some letters are paths.
      letter: /<text[^>]*>(.*?)<\/text>/.exec(html)?.[1] ?? /<\/g>(.*)<\/svg>/.exec(html)?.[1],
      html,
    };
  };

  it('differ without color: by shape, fill or letter', () => {
    const keys = markNames.map((name) => {
      const { silhouette, filled, letter } = render(name);
      return `${silhouette} ${filled} ${letter}`;
    });
    // The two triangles both mean that the user must act. The note says how urgent it is.
    expect(new Set(keys).size).toBe(markNames.length - 1);
  });

  it('use different shapes for running, waiting and finished statuses', () => {
    const silhouettes = [
      'running',
      'installing',
      'draining',
      'waiting',
      'done',
      'failed',
      'warns',
      'interrupted',
    ] as const;
    expect(new Set(silhouettes.map((name) => render(name).silhouette)).size).toBe(silhouettes.length);
    expect(render('pending').silhouette).not.toBe(render('queued').silhouette);
  });

  it('have an accessible name unless the label is empty', () => {
    expect(render('unchanged').html).toContain('aria-label="no change"');
    expect(renderToStaticMarkup(<Mark name="unchanged" label="" />)).toContain('aria-hidden="true"');
  });
});

describe('the fact of a finding', () => {
  it.each([
    ['the etcd disk is slow', 'The etcd disk is slow'],
    ['etcd has no quorum', 'etcd has no quorum'],
    ['a-1 is unreachable', 'a-1 is unreachable'],
  ])('is capitalized unless it starts with an identifier: %s', (fact, shown) => {
    expect(capitalizeFact(fact)).toBe(shown);
  });
});

describe('time', () => {
  it.each([
    [0, '0:00'],
    [200, '0:01'],
    [14_000, '0:14'],
    [724_000, '12:04'],
    [3_729_000, '1:02:09'],
  ])('clockDuration formats %i ms as %s', (ms, shown) => expect(clockDuration(ms)).toBe(shown));

  it.each([
    [-5, '0 s'],
    [14_000, '14 s'],
    [182_000, '3 min 2 s'],
    [3_840_000, '1 h 4 min'],
  ])('formatDuration formats %i ms as %s', (ms, shown) => expect(formatDuration(ms)).toBe(shown));

  it('includes the date unless it is today', () => {
    const at = new Date(2026, 10, 18, 16, 20);
    expect(formatTime(at.toISOString(), at.getTime() + 1000)).toBe('16:20');
    expect(formatTime(at.toISOString(), at.getTime() + 2 * 86_400_000)).toBe('18 Nov 16:20');
  });
});

describe('route', () => {
  it('survives a round trip through the URL, with any id', () => {
    const route = { screen: 'run', runId: runIdSchema.parse('run-1/ä%') } as const;
    expect(routeOf(hashOf(route))).toEqual(route);
  });

  it.each(['', '#/', '#/run/', '#token=x', '#/elsewhere', '#/run/%'])(
    'falls back to the fleet for %s',
    (hash) => expect(routeOf(hash)).toEqual({ screen: 'fleet' }),
  );
});
