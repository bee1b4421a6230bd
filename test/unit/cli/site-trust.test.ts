import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createApp } from '../../../src/main/app.ts';
import { runProgram } from '../../../src/main/cli/program.ts';
import { testDirectory } from '../../support/database.ts';

const example = join(import.meta.dirname, '..', '..', '..', 'resources', 'examples', 'single-k3s.yaml');
/** The example's bundle is missing, which is reported only after its site file was accepted. */
const wasAccepted = 'k3s';

let home: ReturnType<typeof testDirectory>;
let file: string;
beforeEach(() => {
  home = testDirectory();
  file = join(home.path, 'site.yaml');
  writeFileSync(file, readFileSync(example));
});
afterEach(() => home.dispose());

/** Runs a command on a real database. Without an answer there is no terminal. */
async function muster(words: readonly string[], answer: string | null = null) {
  const output = { out: '', err: '', asked: '' };
  const code = await runProgram(['--home', join(home.path, 'data'), ...words], {
    terminal: {
      out: (text) => {
        output.out += text;
      },
      err: (text) => {
        output.err += text;
      },
      status: () => undefined,
      interactive: answer !== null,
      redraws: false,
      columns: 100,
      ask: (question, options) => {
        output.asked += `${options?.preface ?? ''}${question}`;
        return Promise.resolve(answer ?? '');
      },
      askSecret: () => Promise.reject(new Error('no secret is needed')),
    },
    openApp: createApp,
    version: '1.2.3',
  });
  return { ...output, code };
}

describe.each([['check'], ['plan'], ['up'], ['up', '--dry-run']])('muster %s %s', (command, ...more) => {
  it('names the options that accept a new site file where there is no terminal', async () => {
    const refused = await muster([command, file, ...more]);
    expect(refused).toMatchObject({ code: 2, out: '' });
    expect(refused.err).toContain('site.yaml has new or changed hosts');
    const options = /To accept them, add: (.*)$/m.exec(refused.err)?.[1]?.split(' ') ?? [];
    expect(options).toContain('--accept');
    const accepted = await muster([command, file, ...more, ...options]);
    expect(accepted.err).toContain(wasAccepted);
    expect(accepted.err).not.toContain('not accepted');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/address: .*/, 'address: 203.0.113.9'));
    expect((await muster([command, file, ...more, ...options])).err).toContain('203.0.113.9:22');
  });
});

describe('at a terminal', () => {
  it('lists the hosts of a new site file, and asks only once', async () => {
    const first = await muster(['plan', file], 'yes');
    expect(first.asked).toContain('host');
    expect(first.asked).toContain('Type "yes"');
    expect((await muster(['plan', file], 'yes')).asked).toBe('');
  });

  it('saves nothing without a "yes"', async () => {
    for (const answer of ['', 'y', 'no']) {
      const refused = await muster(['check', file], answer);
      expect(refused).toMatchObject({ code: 2, err: expect.stringContaining('was not accepted') });
    }
    expect((await muster(['status'])).out).toContain('No clusters yet');
  });
});

it('refuses --accept without a digest', async () => {
  const refused = await muster(['plan', file, '--accept', 'hosts']);
  expect(refused).toMatchObject({ code: 2, err: expect.stringContaining('Expected KIND=DIGEST') });
});
