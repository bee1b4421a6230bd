import { MusterError } from '../../../shared/model/error.ts';
import { capitalize } from '../../../shared/words/grammar.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { ExecResult } from '../../ports/hosts.ts';
import { describeTarget, withHostMessage } from '../ssh/errors.ts';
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
  const name = capitalize(check.redact(commandName(check.argv)));
  const evidence = check.redact(lastLines(stderr.trim() === '' ? stdout : stderr));
  throw new MusterError(
    'remote-command',
    `${name} on ${describeTarget(check.target)} ${describeExit(exitCode)}.`,
    {
      fix: 'Check its output below.',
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
    super('sudo', withHostMessage(text.message, text.detail.replaceAll(/\[sudo\] password for \S+:/g, '')), {
      fix: text.fix,
      detail: text.detail,
    });
    this.refusal = explainRefusal;
  }
}

/** @param printed what sudo printed instead of starting the command. */
export function sudoError(target: HostTarget, printed: string, wrongPassword: boolean): SudoError {
  // sudo repeats the command that it refuses, which is Muster's wrapper script.
  const output = printed.replace(/to execute '.*' as /s, 'to execute this command as ');
  const { user, name } = target.credential;
  const at = describeTarget(target);
  const [, owner = user] = /\[sudo\] password for ([\w.@-]{1,64}):/.exec(output) ?? [];
  // SSSD may add a domain, or change the case.
  const nameOf = (account: string) => account.toLowerCase().replace(/@.*|.*\\/g, '');
  if (nameOf(owner) !== nameOf(user)) {
    const message = `sudo on ${at} asks for the password of ${owner}, not that of ${user} (login "${name}").`;
    const fix = `Set the password of ${owner} as the sudo password of this login, or remove rootpw and targetpw from sudoers.`;
    return new SudoError('wrong-password', { message, fix, detail: output });
  }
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
  if (/not in the sudoers|is not allowed to|may not run/i.test(output)) {
    return [
      `${user} is not allowed to use sudo on ${at}.`,
      `Give ${user} full sudo rights on the host, or use another login.`,
    ];
  }
  return [`sudo failed for ${user} on ${at}.`, `To see why, run \`sudo true\` as ${user} on the host.`];
}

/** @param output what the host printed instead of starting the command. */
export function noShellError(target: HostTarget, output: string): MusterError {
  const { user } = target.credential;
  const message = `${user} can log in to ${describeTarget(target)} but cannot run commands.`;
  const fix = noShellFix(user, output);
  return new MusterError('host-login', withHostMessage(message, output), {
    host: target.name,
    fix,
    detail: output,
  });
}

function noShellFix(user: string, output: string): string {
  if (/password has expired|required to change your password/i.test(output))
    return `Log in as ${user} with \`ssh\` and set a new password. If the login uses the password, update it in Muster too.`;
  if (/account is currently not available/i.test(output))
    return `Give ${user} a login shell (\`usermod -s /bin/sh ${user}\`), or use another login.`;
  if (/allows sftp connections only/i.test(output))
    return `Remove the ForceCommand for ${user} from sshd_config, or use another login.`;
  if (
    /event not found|Unmatched ['"]|Illegal variable name|Bad ! arg|Ambiguous output redirect/i.test(output)
  )
    return `Muster needs a POSIX login shell, not csh or tcsh. Run \`usermod -s /bin/sh ${user}\` on the host, or use another login.`;
  return `To see what happens, run \`ssh ${user}@HOST true\`. A forced command in sshd_config or authorized_keys, or an unusual login shell, can cause this.`;
}
