import { lexer, type Token } from 'marked';
import { describe, expect, it } from 'vitest';
import type { RunReportInput } from '../../../src/main/ports/reports.ts';
import { createReportRenderer } from '../../../src/main/reports/report-renderer.ts';
import { changeOf } from '../../support/node-change.ts';
import { blocking, doneRun, findings, noRedaction, preflight, stoppedRun } from './sample-run.ts';

const renderer = createReportRenderer();

describe('secrets', () => {
  it('are redacted before a format escapes them', () => {
    const secret = 'p<w>&"_*d';
    const redact = (text: string) => text.replaceAll(secret, '[redacted]');
    const input = doneRun();
    const result = { ...input, site: { ...input.site, notes: `the password is ${secret}.` } };
    const { html, markdown } = renderer.run(result, redact);
    expect(html).toContain('the password is [redacted].');
    expect(markdown).toMatch(/the password is \\?\[redacted\\?\]\./);
  });
});

describe('golden files', () => {
  it.each([
    ['done-run', renderer.run(doneRun(), noRedaction)],
    ['stopped-run', renderer.run(stoppedRun(), noRedaction)],
    ['preflight', renderer.preflight(preflight([...findings, blocking]), noRedaction)],
  ])('%s', async (name, document) => {
    await expect(document.markdown).toMatchFileSnapshot(`golden/${name}.md`);
    await expect(document.html).toMatchFileSnapshot(`golden/${name}.html`);
  });

  it('are reproducible', () => {
    expect(renderer.run(doneRun(), noRedaction)).toEqual(renderer.run(doneRun(), noRedaction));
  });
});

/** Text that a host, a user or an attacker could supply. */
const hostile = [
  '<script>alert(1)</script>',
  '"><img src=x onerror=alert(1)>',
  '</style><svg onload=alert(1)>',
  '</pre></title></textarea>',
  '| broken | row |',
  'bar after backslash \\| and `code | bar`',
  '[click](javascript:alert(1)) ![x](http://evil/x.png)',
  '# heading\n## another\n\n---\n',
  '```\nfence\n```` <b>',
  '`code` **bold** _it_ ~~no~~ &lt; &#x3c;',
  '1. item\n- item\n> quote',
  'right\u202eto left\u200bnothing\u0000null\u001b[31mred',
  'https://evil.example/?q=1',
  `'";--{{ 7*7 }}$(id)`,
];

/** The run with `text` in every place that holds free text. */
function poisoned(text: string): RunReportInput {
  const input = stoppedRun();
  const error = { code: 'internal' as const, message: text, fix: [text], detail: text, retryable: false };
  return {
    ...input,
    site: { ...input.site, name: text, notes: text },
    cluster: {
      ...input.cluster,
      name: text,
      version: text,
      apiAddress: text,
      dataDir: text,
      tlsSans: [text],
      registry: { systemDefault: text, mirrors: {}, configs: {} },
    },
    nodes: input.nodes.map((node) => ({
      ...node,
      hostname: text,
      internalIp: text,
      externalIp: text,
      facts: node.facts && { ...node.facts, os: { ...node.facts.os, name: text }, kernel: text },
    })),
    bundle: input.bundle && { ...input.bundle, path: text },
    run: {
      ...input.run,
      error,
      plan: { ...input.run.plan, phases: input.run.plan.phases.map((p) => ({ ...p, title: text })) },
    },
    steps: input.steps.map((step) => ({ ...step, title: text, output: text, lastReason: text, error })),
    findings: [{ ...blocking, subject: { kind: 'node', name: text }, fact: text, why: text, fix: [text] }],
  };
}

/** The tags in order, without attributes. */
const tags = (html: string) => [...html.matchAll(/<\/?[a-z][^\s>]*/gi)].map(([tag]) => tag);

describe('hostile texts', () => {
  it.each(hostile)('add no tag and no attribute to the HTML: %j', (text) => {
    const { html } = renderer.run(poisoned(text), noRedaction);
    expect(tags(html)).toEqual(tags(renderer.run(poisoned('x'), noRedaction).html));
    const attributes = (page: string) => [...page.matchAll(/<[a-z][^>]*>/gi)].map(([tag]) => tag);
    expect(attributes(html)).toEqual(attributes(renderer.run(poisoned('x'), noRedaction).html));
  });

  it.each(hostile)('do not change the shape of the Markdown: %j', (text) => {
    const shape = (markdown: string) =>
      markdown
        .replace(/^(`{3,})text\n[\s\S]*?\n\1$/gm, 'evidence')
        .split('\n')
        .map((line) => {
          const bars = line.startsWith('|') ? line.replace(/\\[\\|]/g, '').split('|').length : 0;
          const lead = /^(?:> )*(?:#+ |- |\d+\. |\| |---$|)/.exec(line)?.[0];
          return `${lead} ${bars}`;
        });
    expect(shape(renderer.run(poisoned(text), noRedaction).markdown)).toEqual(
      shape(renderer.run(poisoned('x'), noRedaction).markdown),
    );
  });

  it.each(hostile)('parse as the same Markdown blocks, without links, images or tags: %j', (text) => {
    const kinds = (tokens: readonly Token[]): string[] =>
      tokens.flatMap((token) => [token.type, ...('tokens' in token ? kinds(token.tokens ?? []) : [])]);
    const result = lexer(renderer.run(poisoned(text), noRedaction).markdown);
    const blocks = (read: readonly Token[]) =>
      read.map(({ type }) => type).filter((type) => type !== 'space');
    expect(blocks(result)).toEqual(blocks(lexer(renderer.run(poisoned('x'), noRedaction).markdown)));
    expect(kinds(result).filter((kind) => ['link', 'image', 'html'].includes(kind))).toEqual([]);
  });

  it('leave no raw tag, link or picture in the Markdown outside of code', () => {
    for (const text of hostile) {
      const prose = renderer
        .run(poisoned(text), noRedaction)
        .markdown.replace(/^(`{3,})text\n[\s\S]*?\n\1$/gm, '')
        .replace(/(?<![\\`])(`+)(?!`)[^\n]*?(?<!`)\1(?!`)/g, '');
      expect(prose).not.toMatch(/(?<!\\)<[a-z/]/i);
      expect(prose).not.toMatch(/(?<!\\)\]\(/);
      expect(prose).not.toMatch(/https?:\/\//);
    }
  });

  it('have invisible characters shown as code points', () => {
    const { html, markdown } = renderer.run(poisoned('a\u202eb\u200bc\u0000d'), noRedaction);
    expect(html).toContain('a[U+202E]b[U+200B]c[U+0000]d');
    expect(html + markdown).not.toMatch(/[^\P{Cc}\n]|[\u200b\u202e]/u);
  });
});

describe('the HTML', () => {
  const { html } = renderer.run(doneRun(), noRedaction);

  it('loads no external resources', () => {
    expect(html).toContain("default-src 'none'");
    expect(html).not.toMatch(/<script|<link|<img|<iframe|@import|url\(|\bsrc=|\bhref=|@font-face/i);
  });

  it('has dark and print styles', () => {
    expect(html).toContain('prefers-color-scheme:dark');
    expect(html).toContain('@media print');
  });
});

describe('the next steps', () => {
  const next = (input: RunReportInput) =>
    renderer.run(input, noRedaction).markdown.split('## Next steps')[1]?.split('##')[0] ?? '';

  it('are to review warnings and use the cluster after a successful run', () => {
    expect(next(doneRun())).toContain('1. Review 1 warning under "Findings".');
    expect(next(doneRun())).toContain('muster kubeconfig');
  });

  it('are to fix and resume after a failed run', () => {
    expect(next(stoppedRun())).toContain('1. Fix the problems under "Errors".');
    expect(next(stoppedRun())).toContain('2. To continue, run \\`muster resume');
  });

  it.each(['interrupted', 'cancelled'] as const)('are to resume after a run that was %s', (status) => {
    const input = doneRun();
    expect(next({ ...input, run: { ...input.run, status } })).toContain(
      '1. To continue, run \\`muster resume',
    );
  });

  it('differ after an uninstall', () => {
    const input = doneRun();
    const down = (status: 'done' | 'rolled-back') =>
      next({
        ...input,
        run: {
          ...input.run,
          operation: 'uninstall',
          plan: { ...input.run.plan, operation: 'uninstall' },
          status,
        },
      });
    expect(down('done')).toContain('The hosts are clean');
    expect(down('rolled-back')).toContain('muster down');
  });
});

describe('the preflight', () => {
  const verdict = (found: Parameters<typeof preflight>[0]) =>
    renderer.preflight(preflight(found), noRedaction).markdown.split('\n')[4];

  it('starts with whether the hosts are ready', () => {
    const [ok, warn] = findings;
    if (ok === undefined || warn === undefined) throw new Error('the sample lacks findings');
    expect(verdict([ok, warn, blocking])).toBe('> **Not ready to apply**');
    expect(verdict([ok, warn])).toBe('> **Ready to apply, with warnings**');
    expect(verdict([ok])).toBe('> **Ready to apply**');
  });

  it('lists blockers before warnings, and passed checks in one table', () => {
    const { markdown } = renderer.preflight(preflight([...findings, blocking]), noRedaction);
    expect(markdown).toContain('1 blocker, 1 warning.');
    expect(markdown.indexOf('F101 blocker')).toBeLessThan(markdown.indexOf('F203 warning'));
    expect(markdown).toContain('### 1 check passed');
  });
});

describe('a run that changes a running cluster', () => {
  it('lists its changes, which an install does not have', () => {
    const input = doneRun();
    const changes = [changeOf('remove', 'km7-a9', { details: ['evict Deployment shop/web'] })];
    const run = { ...input.run, plan: { ...input.run.plan, changes } };
    expect(renderer.run({ ...input, run }, noRedaction).markdown).toMatch(
      /## Changes\n[^#]*km7-a9.*drain and remove agent \| evict Deployment shop\/web/,
    );
    expect(renderer.run(input, noRedaction).markdown).not.toContain('## Changes');
  });
});
