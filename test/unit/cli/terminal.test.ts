import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createProgressLine } from '../../../src/main/cli/command-context.ts';
import { askHostKey } from '../../../src/main/cli/host-key-prompt.ts';
import { errorLines } from '../../../src/main/cli/output/error.ts';
import { findingLines } from '../../../src/main/cli/output/findings.ts';
import { createRunProgress } from '../../../src/main/cli/output/run-progress.ts';
import { createTerminal, type Terminal } from '../../../src/main/cli/terminal.ts';
import { cancelledError, rootContext } from '../../../src/main/platform/call-context.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import {
  credentialIdSchema,
  nodeIdSchema,
  runIdSchema,
  siteIdSchema,
} from '../../../src/shared/model/ids.ts';
import { planOf } from '../../support/plans.ts';

let input: PassThrough & { isTTY?: boolean };
let terminal: Terminal;
let shown: string[];
let asked: string[];
let interrupts: number;

function collecting(into: string[]): PassThrough & { isTTY?: boolean } {
  const stream = Object.assign(new PassThrough(), { isTTY: true, columns: 100 });
  stream.on('data', (chunk: Buffer) => into.push(chunk.toString()));
  return stream;
}

beforeEach(() => {
  input = Object.assign(new PassThrough(), { isTTY: true });
  shown = [];
  asked = [];
  interrupts = 0;
  terminal = createTerminal({
    input,
    output: collecting(shown),
    error: collecting(asked),
    interrupt: () => {
      interrupts += 1;
    },
  });
});
afterEach(() => void input.destroy());

const flush = () => new Promise((resolve) => setTimeout(resolve, 30));

function target(name: string): HostTarget {
  return {
    nodeId: nodeIdSchema.parse(name),
    name,
    address: '10.0.0.1',
    port: 22,
    credential: {
      id: credentialIdSchema.parse('c'),
      siteId: siteIdSchema.parse('s'),
      name: 'c',
      user: 'field',
      auth: { method: 'agent' },
    },
    jump: null,
  };
}

const key = (fingerprint: string) => ({
  endpoint: '10.0.0.1:22',
  algorithm: 'ssh-ed25519',
  key: 'AAAA',
  fingerprint,
  firstSeenAt: '',
  confirmedAt: '',
});

describe('questions', () => {
  it('are asked one at a time when several hosts ask at once', async () => {
    const one = askHostKey(rootContext(), terminal, {
      target: target('s1'),
      key: key(`SHA256:${'ABCD'.repeat(4)}${'x'.repeat(27)}`),
    });
    const two = askHostKey(rootContext(), terminal, {
      target: target('s2'),
      key: key(`SHA256:${'EFGH'.repeat(4)}${'y'.repeat(27)}`),
    });
    await flush();
    expect(asked.join('')).toContain('Verify the host key of s1');
    expect(asked.join('')).not.toContain('Verify the host key of s2');
    expect(asked.join('')).not.toContain('ABCD');
    input.write('abcd abcd abcd abcd\n');
    expect(await one).toBe(true);
    await flush();
    expect(asked.join('')).toContain('Verify the host key of s2');
    input.write('\n');
    expect(await two).toBe(false);
  });

  it('about a host key reject short answers, and end after three wrong ones', async () => {
    const print = `SHA256:${'ABCD'.repeat(10)}xyz`;
    const answer = askHostKey(rootContext(), terminal, { target: target('s1'), key: key(print) });
    for (const typed of ['BCDxyz', 'abcd', 'wxyz '.repeat(4)]) {
      await flush();
      input.write(`${typed}\n`);
    }
    expect(await answer).toBe(false);
    expect(asked.join('')).toContain('Too short: type at least 16 characters.');
  });

  it('delay other output until they are answered', async () => {
    const answer = terminal.ask('Name? ');
    await flush();
    terminal.out('\r\u001b[2Kprogress');
    await flush();
    expect(shown).toEqual([]);
    input.write('harbour\n');
    expect(await answer).toBe('harbour');
    await flush();
    expect(shown.join('')).toBe('\r\u001b[2Kprogress');
  });

  it('do not echo secrets', async () => {
    const answer = terminal.askSecret('The sudo password: ');
    await flush();
    input.write('open sesame\n');
    expect(await answer).toBe('open sesame');
    await flush();
    expect(asked.join('')).toBe('The sudo password: \n');
  });

  it('are all cancelled by Ctrl-C, which also interrupts the process', async () => {
    const first = terminal.ask('First? ');
    const second = terminal.ask('Second? ');
    await flush();
    input.write('\u0003');
    await expect(first).rejects.toMatchObject({ code: 'cancelled' });
    await expect(second).rejects.toMatchObject({ code: 'cancelled' });
    expect(interrupts).toBe(1);
    expect(asked.join('')).not.toContain('Second?');
  });

  it('are cancelled when the input ends', async () => {
    const answer = terminal.ask('Name? ');
    await flush();
    input.end();
    await expect(answer).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('are cancelled when their signal aborts', async () => {
    const stop = new AbortController();
    const answer = terminal.ask('Name? ', { signal: stop.signal });
    const waiting = terminal.ask('Other? ', { signal: stop.signal });
    await flush();
    stop.abort(cancelledError());
    await expect(answer).rejects.toBe(stop.signal.reason);
    await expect(waiting).rejects.toBe(stop.signal.reason);
  });
});

describe('the status line', () => {
  it('is replaced by the next output, and hidden during a question', async () => {
    const progress = createProgressLine(terminal, () => Date.now());
    progress({ text: 'Sending k3s to s1', done: 45, total: 100 });
    terminal.out('s1  done\n');
    await flush();
    expect(shown.join('')).toBe('\r\u001b[2K      Sending k3s to s1  45 %\r\u001b[2Ks1  done\n');
    shown.length = 0;
    const answer = terminal.ask('Name? ');
    await flush();
    terminal.status('Sending');
    input.write('x\n');
    await answer;
    await flush();
    expect(shown).toEqual([]);
  });
});

describe('text from hosts', () => {
  const escapeSequence = '\u001b]0;owned\u0007';
  const harmless = '[U+001B]]0;owned[U+0007]';

  it('cannot control the terminal through an error or a finding', () => {
    const error = new MusterError('node-failed', `s1: ${escapeSequence}`, {
      detail: `one\n${escapeSequence}`,
    });
    expect(errorLines(error)).toEqual([`muster: s1: ${harmless}`, '  one', `  ${harmless}`]);
    const [line] = findingLines([
      {
        rule: 'F101',
        severity: 'warn',
        subject: { kind: 'node', name: 's1' },
        fact: `system ${escapeSequence}`,
        why: 'Because.',
        fix: [],
      },
    ]);
    expect(line).toBe(`  warning F101 s1: system ${harmless}. Because.`);
  });

  it('cannot control the terminal through the progress of a run', () => {
    let written = '';
    const progress = createRunProgress({
      plan: planOf([]),
      nodeName: (id) => id,
      write: (text) => {
        written += text;
      },
      redraws: false,
      columns: 100,
      now: () => 0,
      verbose: true,
    });
    progress.onEvent({
      runId: runIdSchema.parse('r'),
      sequence: 1,
      at: '',
      body: { type: 'log', level: 'warn', phaseId: null, nodeId: null, text: `a\nb ${escapeSequence}` },
    });
    expect(written).toBe(`      cluster  a b ${harmless}\n`);
  });
});
