import { randomBytes } from 'node:crypto';
import type { FactsScope, HostFacts } from '../../../shared/model/facts.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { SudoError } from '../exec/command-errors.ts';
import type { Remote } from '../exec/remote.ts';
import type { JobResult } from '../exec/run-job.ts';
import { describeTarget } from '../ssh/errors.ts';
import { parseFacts } from './parse-facts.ts';
import { PROBE_SCRIPT, PROBE_WITHOUT_DOWNLOAD } from './probe.ts';

/**
 * Gathers all facts about a host with one command. If the user cannot become root, some facts are missing and `sudo` is `denied`.
 * @throws MusterError `sudo` for a wrong sudo password.
 */
export async function gatherFacts(
  ctx: CallContext,
  remote: Remote,
  scope?: FactsScope,
  { mayDownload = true } = {},
): Promise<HostFacts> {
  const marker = `@${randomBytes(12).toString('hex')}`;
  const script = mayDownload ? PROBE_SCRIPT : PROBE_WITHOUT_DOWNLOAD;
  const { outcome, sudo, sudoProblem } = await runProbe(ctx, remote, script, [
    marker,
    ...(scope === undefined ? [] : argumentsOf(scope)),
  ]);
  const { startedAt, endedAt } = outcome;
  const facts = parseFacts(outcome.stdout, {
    marker,
    paths: scope?.paths,
    sudo,
    startedAt,
    endedAt,
    host: describeTarget(remote.target),
  });
  return sudoProblem === undefined ? facts : { ...facts, sudoProblem };
}

function argumentsOf({
  dataDirectory,
  accounts,
  kernelParameters,
  packages,
  paths,
}: FactsScope): readonly string[] {
  return [
    dataDirectory,
    accounts.join(' '),
    kernelParameters.join(' ').replaceAll('.', '/'),
    packages.join(' '),
    ...paths,
  ];
}

interface ProbeResult {
  readonly sudoProblem?: HostFacts['sudoProblem'];
  readonly outcome: JobResult;
  readonly sudo: HostFacts['sudo'];
}

async function runProbe(
  ctx: CallContext,
  remote: Remote,
  script: string,
  args: readonly string[],
): Promise<ProbeResult> {
  const job = { argv: ['sh', '-s', '--', ...args], input: script };
  if (remote.target.credential.user === 'root') {
    return { outcome: await remote.run(ctx, { ...job, root: true }), sudo: 'is-root' };
  }
  try {
    const outcome = await remote.run(ctx, { ...job, root: true });
    return { outcome, sudo: outcome.sudoAsked ? 'with-password' : 'passwordless' };
  } catch (error) {
    if (!(error instanceof SudoError) || error.refusal === 'wrong-password') throw error;
    return {
      outcome: await remote.run(ctx, { ...job, root: false }),
      sudo: 'denied',
      sudoProblem: { message: error.message, fix: error.fix ?? [] },
    };
  }
}
