import { MusterError } from '../../../shared/model/error.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { ExecResult } from '../../ports/hosts.ts';
import { describeTarget } from '../ssh/errors.ts';
import { commandName } from './command-line.ts';

/** Lines of output to include in an error. */
const EVIDENCE_LINES = 20;

export interface ExitCheck {
  readonly target: HostTarget;
  readonly argv: readonly string[];
  readonly allowExit: readonly number[];
  readonly redact: (text: string) => string;
}

/** @throws MusterError `remote-command` for an exit code that the command does not allow. */
export function checkExit(result: ExecResult, check: ExitCheck): ExecResult {
  const { exitCode, stdout, stderr } = result;
  if (exitCode === 0 || check.allowExit.includes(exitCode)) return { exitCode, stdout, stderr };
  const name = check.redact(commandName(check.argv));
  const evidence = check.redact(lastLines(stderr.trim() === '' ? stdout : stderr));
  throw new MusterError(
    'remote-command',
    `\`${name}\` on ${describeTarget(check.target)} ${describeExit(exitCode)}.`,
    {
      fix: 'Check its output below, or run the same command on the host.',
      detail: evidence === '' ? undefined : evidence,
    },
  );
}

function describeExit(exitCode: number): string {
  if (exitCode === 127) return 'was not found (exit code 127)';
  if (exitCode === 126) return 'could not be started (exit code 126)';
  if (exitCode > 128 && exitCode < 160)
    return `was killed by signal ${exitCode - 128} (exit code ${exitCode})`;
  return `failed with exit code ${exitCode}`;
}

/** Programs usually print their error last. */
export function lastLines(text: string): string {
  return text.trimEnd().split('\n').slice(-EVIDENCE_LINES).join('\n');
}

/** `refused` means that the user cannot become root with any password. */
export type SudoRefusal = 'wrong-password' | 'refused';

export class SudoError extends MusterError {
  readonly refusal: SudoRefusal;

  constructor(explainRefusal: SudoRefusal, text: { message: string; fix: string; detail: string }) {
    super('sudo', text.message, { fix: text.fix, detail: text.detail });
    this.refusal = explainRefusal;
  }
}

/** @param output what sudo printed instead of starting the command. */
export function sudoError(target: HostTarget, output: string, wrongPassword: boolean): SudoError {
  const { user, name } = target.credential;
  const at = describeTarget(target);
  if (wrongPassword || /sorry, try again|incorrect password/i.test(output)) {
    const message = `The sudo password for ${user} on ${at} is wrong (login "${name}").`;
    const fix = 'Correct the sudo password of this login. To test it, run `sudo -k -v` on the host.';
    return new SudoError('wrong-password', { message, fix, detail: output });
  }
  const [message, fix] = explainRefusal(output, { user, at, credential: name });
  return new SudoError('refused', { message, fix, detail: output });
}

function explainRefusal(
  output: string,
  login: { user: string; at: string; credential: string },
): readonly [string, string] {
  const { user, at, credential } = login;
  if (/password is required|no password was provided|terminal is required/i.test(output)) {
    return [
      `sudo on ${at} requires a password for ${user}, but login "${credential}" has none.`,
      'Add a sudo password to the login in the site file, or allow NOPASSWD in sudoers.',
    ];
  }
  if (/must have a tty/i.test(output)) {
    return [
      `sudo on ${at} requires a terminal (requiretty).`,
      `Add "Defaults:${user} !requiretty" to sudoers on the host.`,
    ];
  }
  if (/sudo['’]?: (no such file|not found|command not found)|not found: sudo|sudo: not found/i.test(output)) {
    return [`sudo is not installed on ${at}, and ${user} is not root.`, 'Install sudo, or log in as root.'];
  }
  return [
    `${user} is not allowed to use sudo on ${at}.`,
    `Give ${user} full sudo rights on the host, or use another login.`,
  ];
}
