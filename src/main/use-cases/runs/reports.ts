import { existsSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { healthNames, parseHealth } from '../../../shared/model/cluster-health.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { type ReportFormat, reportFiles } from '../../../shared/model/report.ts';
import type { Run } from '../../../shared/model/run.ts';
import { nodeInRun } from '../../../shared/rules/runs/node-in-run.ts';
import { isoNow } from '../../platform/clock.ts';
import { newId } from '../../platform/ids.ts';
import type { Document, ReportFile, RunReportInput } from '../../ports/reports.ts';
import type { AppDeps } from '../deps.ts';
import { runDirectory } from '../run-files/run-directory.ts';
import { pathsOfSite } from '../sites/site-paths.ts';
import { clusterById } from '../sites/sites.ts';
import { runDataOf } from './run-data.ts';

type ReportDeps = Pick<AppDeps, 'stores' | 'journal' | 'reports' | 'clock' | 'runsDirectory' | 'vault'>;

/** The path of a run's report without its extension. There is a `.md` and an `.html` file. */
export function reportPath(deps: Pick<AppDeps, 'runsDirectory'>, runId: RunId): string {
  return join(runDirectory(deps, runId), 'report');
}

export function reportExists(deps: Pick<AppDeps, 'runsDirectory'>, runId: RunId): boolean {
  return existsSync(`${reportPath(deps, runId)}.html`);
}

/**
 * Renders a run's report from the database, with secrets redacted.
 * @throws MusterError `not-found`.
 */
export async function reportOfRun(deps: ReportDeps, runId: RunId, format: ReportFormat): Promise<ReportFile> {
  const redact = (text: string) => deps.vault.redact(text);
  const input = reportInput(deps, runId);
  const { extension, mediaType } = reportFiles[format];
  const name = `${input.cluster.name}-${runId}`.replace(/[^\w.-]+/g, '-');
  const content =
    format === 'pdf'
      ? await deps.reports.runPdf(input, redact)
      : Buffer.from(deps.reports.run(input, redact)[format]);
  return { fileName: `${name}.${extension}`, mediaType, content };
}

/**
 * Renders a run's report as Markdown and HTML, with secrets redacted.
 * @throws MusterError `not-found`.
 */
export function runReport(deps: ReportDeps, runId: RunId): Document {
  return deps.reports.run(reportInput(deps, runId), (text) => deps.vault.redact(text));
}

function reportInput(deps: ReportDeps, runId: RunId): RunReportInput {
  const { stores, journal } = deps;
  const run = journal.run(runId);
  if (run === null) throw new MusterError('not-found', `There is no run ${runId}.`);
  const cluster = clusterById(deps, run.clusterId);
  const site = stores.sites.list().find(({ id }) => id === cluster.siteId);
  if (site === undefined)
    throw new MusterError('not-found', `The site of cluster ${cluster.name} is missing.`);
  const { read } = runDataOf(deps, runId);
  const before = parseHealth(read(healthNames.before));
  return {
    site,
    cluster,
    nodes: nodesOfRun(deps, run),
    bundle:
      cluster.bundlePath === null
        ? null
        : stores.bundles.byPath(pathsOfSite(deps, site.id)(cluster.bundlePath)),
    run,
    phases: journal.phases(runId),
    steps: journal.steps(runId),
    findings: stores.findings.ofRun(runId),
    ...(before !== null && { health: { before, after: parseHealth(read(healthNames.after)) } }),
    madeAt: isoNow(deps.clock),
  };
}

/** The hosts of a run in the order of its steps, including those that it removed. */
function nodesOfRun({ stores }: Pick<ReportDeps, 'stores'>, { plan }: Run): readonly Node[] {
  const steps = plan.phases.flatMap(({ batches }) => batches.flat());
  const ids = new Set(steps.flatMap(({ nodeId }) => (nodeId === null ? [] : [nodeId])));
  return [...ids].flatMap((id) => stores.nodes.byId(id) ?? []).map((node) => nodeInRun(plan, node));
}

export async function writeRunReport(deps: ReportDeps, runId: RunId): Promise<void> {
  await writeDocument(deps, reportPath(deps, runId), runReport(deps, runId));
}

/**
 * Writes `<path>.md` and `<path>.html` atomically, readable only by the current user. Secrets are redacted a second time as a
 * safeguard.
 * @throws MusterError `disk-full`; `bad-input` for any other write error.
 */
export async function writeDocument(
  { vault }: { readonly vault: Pick<AppDeps['vault'], 'redact'> },
  path: string,
  document: Document,
): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await replaceFile(`${path}.md`, vault.redact(document.markdown));
    await replaceFile(`${path}.html`, vault.redact(document.html));
  } catch (error) {
    throw reportWriteError(`${path}.html`, error);
  }
}

/**
 * Writes a report atomically, readable only by the current user.
 * @throws the errors of {@link writeDocument}.
 */
export async function writeReportFile(path: string, content: Uint8Array): Promise<void> {
  try {
    await replaceFile(path, content);
  } catch (error) {
    throw reportWriteError(path, error);
  }
}

function reportWriteError(path: string, error: unknown): MusterError {
  const full = error instanceof Error && 'code' in error && error.code === 'ENOSPC';
  return new MusterError(full ? 'disk-full' : 'bad-input', `The report cannot be written to ${path}.`, {
    fix: 'Choose a writable location with enough free space.',
    detail: error instanceof Error ? error.message : String(error),
    cause: error,
  });
}

async function replaceFile(path: string, text: string | Uint8Array): Promise<void> {
  // The name is random because, in a shared directory, another user could create a file with a predictable name first.
  const partial = `${path}.${newId('partial')}`;
  try {
    await writeFile(partial, text, { mode: 0o600, flag: 'wx' });
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    throw error;
  }
}
