import { execFileSync, spawnSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import { checkExit, sudoError } from '../../../src/main/remote/exec/command-errors.ts';
import {
  buildCommandLine,
  commandName,
  Prologue,
  quoteLine,
} from '../../../src/main/remote/exec/command-line.ts';
import { BoundedOutput } from '../../../src/main/remote/exec/run-job.ts';
import { byKey, credentialOf, hostTarget } from '../../support/remote-harness.ts';
import { thrownBy } from '../../support/thrown.ts';

const target: HostTarget = hostTarget(
  { name: 'server-1', address: '10.0.0.5', port: 22 },
  credentialOf({ user: 'eng', auth: byKey }),
);

const hostile = [
  '',
  ' ',
  "it's",
  `"$(touch /tmp/x)" \`id\` $HOME \\ ! * ? ~ # & | ; < > ( ) { } [ ]`,
  '-rf',
  '--',
  'line\nbreak\ttab\r',
  "'; rm -rf /; '",
  'ünï¢ode ',
  '%s %n \\0 \\n',
];

describe('quoting', () => {
  const echoed = (argv: readonly string[]) =>
    execFileSync('sh', ['-c', `printf '%s\\0' ${quoteLine(argv)}`], { encoding: 'utf8' })
      .split('\0')
      .slice(0, -1);

  it('passes hostile arguments through a shell unchanged', () => {
    expect(echoed(hostile)).toEqual(hostile);
  });

  it('passes arbitrary text unchanged', () => {
    const word = fc
      .string({ unit: 'binary', maxLength: 30 })
      .filter((text) => !text.includes('\0') && text.isWellFormed());
    fc.assert(
      fc.property(fc.array(word, { minLength: 1, maxLength: 5 }), (argv) => {
        expect(echoed(argv)).toEqual(argv);
      }),
      { numRuns: 60 },
    );
  });

  it('rejects a NUL character and an empty command', () => {
    expect(thrownBy(() => quoteLine(['a\0b']))).toMatchObject({ code: 'bad-input' });
    expect(thrownBy(() => quoteLine([]))).toMatchObject({ code: 'bad-input' });
  });

  it('shortens a command for messages', () => {
    expect(commandName(['cat', `a\n${'b'.repeat(200)}`])).toMatch(/^`cat a b+…`$/);
    expect(commandName(['sh', '-c', 'for file; do cat "$file"; done'])).toBe('a script');
  });
});

describe('the wrapper', () => {
  const marker = 'muster-test';
  const run = (argv: readonly string[]) =>
    spawnSync('sh', ['-c', buildCommandLine(argv, 'none', marker)], { encoding: 'buffer' });

  it('marks both streams, prints the process group and passes on the arguments', () => {
    const { stdout, stderr, status } = run(['printf', '%s|', ...hostile]);
    expect(status).toBe(0);
    const out = new Prologue(marker).feed(stdout);
    expect(out.rest?.toString()).toBe(`${hostile.join('|')}|`);
    expect(new Prologue(marker).feed(stderr).started).toMatch(/^\d+$/);
  });

  it('sets the locale and preserves the exit code', () => {
    expect(run(['sh', '-c', 'echo "$LC_ALL"; exit 7'])).toMatchObject({ status: 7 });
    expect(run(['sh', '-c', 'echo "$LC_ALL"']).stdout.toString()).toContain('\nC\n');
    expect(run(['no-such-program']).status).toBe(127);
  });

  it('keeps passwords out of the command line', () => {
    expect(buildCommandLine(['true'], 'sudo-asking', marker)).toMatch(
      /^exec env LC_ALL=C sudo -S -p '\[sudo\] password for %p: muster-test\?' -- sh -c /,
    );
    expect(buildCommandLine(['true'], 'sudo', marker)).toContain('sudo -n -- ');
  });
});

describe('the prologue', () => {
  it('finds its markers for any chunk size', () => {
    const text = 'Welcome!\nlecture\nm?\nm!4711\nfirst\nm!no mark any more\n';
    for (let size = 1; size <= text.length; size += 1) {
      const prologue = new Prologue('m');
      const steps = Array.from({ length: Math.ceil(text.length / size) }, (_, index) =>
        prologue.feed(Buffer.from(text.slice(index * size, (index + 1) * size))),
      );
      expect(steps.reduce((sum, { prompts }) => sum + prompts, 0)).toBe(1);
      expect(steps.flatMap(({ started }) => started ?? [])).toEqual(['4711']);
      expect(steps.map(({ rest }) => rest?.toString() ?? '').join('')).toBe('first\nm!no mark any more\n');
      expect(prologue.text).toBe('Welcome!\nlecture');
    }
  });

  it('keeps a bounded amount of output from a host that never starts the command', () => {
    const prologue = new Prologue('m');
    for (let chunk = 0; chunk < 100; chunk += 1) prologue.feed(Buffer.alloc(32 * 1024, 'x'));
    expect(prologue.isFull).toBe(true);
    expect(prologue.text.length).toBeLessThan(300 * 1024);
  });
});

describe('bounded output', () => {
  it('keeps short output whole, including characters that span chunks', () => {
    const output = new BoundedOutput(8);
    for (const byte of Buffer.from('äöüäöüäö')) output.add(Buffer.from([byte]));
    expect(output.text()).toBe('äöüäöüäö');
  });

  it('keeps the start and end of long output', () => {
    const output = new BoundedOutput(10);
    for (let line = 0; line < 1000; line += 1) output.add(Buffer.from(`${String(line).padStart(4, '0')}\n`));
    expect(output.text()).toBe('0000\n0001\n\n[… 4980 bytes omitted …]\n0998\n0999\n');
  });
});

describe('exit codes', () => {
  const check = {
    target,
    argv: ['systemctl', 'start', 'x'],
    allowExit: [3],
    redact: (text: string) => text,
  };
  const result = (exitCode: number) => ({ exitCode, stdout: 'out', stderr: 'why\n' });

  it('accepts an allowed exit code', () => {
    expect(checkExit(result(3), check)).toEqual(result(3));
  });

  it('names the failed command and host, and redacts the output', () => {
    const error = thrownBy(() =>
      checkExit(result(5), { ...check, redact: (text) => text.replace('why', '•••') }),
    );
    expect(error).toMatchObject({
      code: 'remote-command',
      message: '`systemctl start x` on server-1 (10.0.0.5:22) failed with exit code 5.',
      detail: '•••',
    });
    expect(thrownBy(() => checkExit(result(137), check))).toMatchObject({
      message: expect.stringContaining('signal 9'),
    });
    expect(thrownBy(() => checkExit(result(127), check))).toMatchObject({
      message: expect.stringContaining('not found'),
    });
  });
});

describe('sudo errors', () => {
  it.each([
    ['sudo: a password is required', 'requires a password for eng'],
    ['sudo: a terminal is required to read the password', 'requires a password for eng'],
    ['sudo: sorry, you must have a tty to run sudo', 'requiretty'],
    ["env: 'sudo': No such file or directory", 'not installed'],
    ['eng is not in the sudoers file.', 'is not allowed to use sudo'],
    ['Sorry, user eng is not allowed to execute ...', 'is not allowed to use sudo'],
  ])('%s', (output, expected) => {
    expect(sudoError(target, output, false)).toMatchObject({
      code: 'sudo',
      refusal: 'refused',
      message: expect.stringContaining(expected),
    });
  });

  it("do not repeat Muster's script", () => {
    const refusal =
      "Sorry, user eng is not allowed to execute '/bin/sh -c umask 022;\necho 'x'' as root on s1.";
    const { message, detail } = sudoError(target, refusal, false);
    expect(message).toContain('"Sorry, user eng is not allowed to execute this command as root on s1."');
    expect(detail).not.toContain('umask');
  });

  it('recognizes a wrong password', () => {
    expect(sudoError(target, '', true)).toMatchObject({ refusal: 'wrong-password' });
    expect(sudoError(target, 'sudo: 1 incorrect password attempt', false)).toMatchObject({
      refusal: 'wrong-password',
    });
  });
});
