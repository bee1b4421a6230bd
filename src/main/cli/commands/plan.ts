import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { Finding } from '../../../shared/model/finding.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { help, preflightText } from '../../../shared/words/cli.ts';
import { readDesired } from '../../use-cases/clusters/desired.ts';
import { preflightReport, runPreflight } from '../../use-cases/runs/preflight.ts';
import { writeDocument } from '../../use-cases/runs/reports.ts';
import { planRun } from '../../use-cases/runs/runs.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { findingCount, findingLines } from '../output/findings.ts';
import {
  addSiteOptions,
  clusterFromSiteFile,
  type SiteArgument,
  type SiteOptions,
  siteArgument,
} from '../site-argument.ts';
import { printChanges } from './operations.ts';

export function addPlanCommands(program: Command, run: CommandRunner): void {
  const checkCommand = program
    .command('check <site.yaml>')
    .description(help.check.command)
    .option('--report <path>', help.check.report);
  addSiteOptions(checkCommand).action((siteFile: string, options: SiteOptions & { report?: string }) =>
    run((command) => check(command, { ...siteArgument(siteFile, options), report: options.report ?? null })),
  );
  const planCommand = program.command('plan <site.yaml>').description(help.plan);
  addSiteOptions(planCommand).action((siteFile: string, options: SiteOptions) =>
    run((command) => plan(command, siteArgument(siteFile, options))),
  );
}

async function plan(command: CommandContext, args: SiteArgument): Promise<ExitCode> {
  const { app, ctx } = command;
  const cluster = await clusterFromSiteFile(command, args);
  const planned = await planRun(ctx, app.deps, { clusterId: cluster.id, operation: 'install' });
  command.print(...planLines(planned.plan), '');
  printChanges(command, planned.plan);
  const findings = await runPreflight(ctx, app.deps, planned);
  command.print(`Findings: ${findingCount(findings)}`, ...findingLines(findings));
  command.json({ type: 'plan', plan: { ...planned.plan, findings } });
  return finishPreflight(command, args, findings);
}

/** Prints the next command and returns the exit code. */
function finishPreflight(
  command: CommandContext,
  { siteFile, cluster }: SiteArgument,
  findings: readonly Finding[],
): ExitCode {
  const path = /\s/.test(siteFile) ? `"${siteFile}"` : siteFile;
  const site = cluster === null ? path : `${path} --cluster ${cluster}`;
  const isBlocked = findings.some(({ severity }) => severity === 'block');
  command.print(isBlocked ? preflightText.blocked(site) : preflightText.passed(site));
  return isBlocked ? exitCodes.blocked : exitCodes.ok;
}

interface CheckArguments extends SiteArgument {
  /** Without the file extension. */
  readonly report: string | null;
}

async function check(command: CommandContext, args: CheckArguments): Promise<ExitCode> {
  const { app, ctx } = command;
  const cluster = await clusterFromSiteFile(command, args);
  const reading = await readDesired(ctx, app.deps, cluster.id);
  const findings = await runPreflight(ctx, app.deps, reading);
  const path = resolve(args.report ?? `preflight-${cluster.name}`);
  await writeDocument(app.deps, path, preflightReport(app.deps, reading.desired, findings));
  command.print(
    preflightText.heading(cluster.name, findingCount(findings)),
    ...findingLines(findings),
    '',
    `Report: ${path}.html`,
  );
  for (const finding of findings) command.json({ type: 'finding', finding });
  command.json({ type: 'report', path: `${path}.html` });
  return finishPreflight(command, args, findings);
}

function planLines(plan: Plan): string[] {
  const lines = [`Plan: ${operationTitle(plan.operation)} ${plan.clusterName}`];
  for (const [index, phase] of plan.phases.entries()) {
    lines.push('', `${String(index + 1).padStart(2)}. ${phase.title}: ${phase.purpose}`);
    for (const batch of phase.batches) {
      const names = batch.map((step) => step.title);
      lines.push(
        ...names.map((name, at) => `      ${batchMark(phase.batches.length, names.length, at)} ${name}`),
      );
    }
    lines.push(`      rollback: ${phase.undo}`);
  }
  return lines;
}

/** A bracket joins the steps of one batch. */
function batchMark(batches: number, size: number, at: number): string {
  if (size === 1) return batches > 1 ? '>' : '-';
  if (at === 0) return '┌';
  return at === size - 1 ? '└' : '│';
}
