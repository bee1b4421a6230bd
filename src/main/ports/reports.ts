import type { Bundle } from '../../shared/model/bundle.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import type { ClusterHealth } from '../../shared/model/cluster-health.ts';
import type { Finding } from '../../shared/model/finding.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Run, RunPhase, RunStep } from '../../shared/model/run.ts';
import type { Site } from '../../shared/model/site.ts';

export interface Document {
  readonly markdown: string;
  /** Self-contained: the page makes no network requests. */
  readonly html: string;
}

export interface ReportFile {
  readonly fileName: string;
  readonly mediaType: string;
  readonly content: Uint8Array;
}

export interface RunReportInput {
  readonly site: Site;
  readonly cluster: Cluster;
  readonly nodes: readonly Node[];
  readonly bundle: Bundle | null;
  readonly run: Run;
  readonly phases: readonly RunPhase[];
  readonly steps: readonly RunStep[];
  /** Only for a run that saved the health of its cluster. */
  readonly health?: { readonly before: ClusterHealth; readonly after: ClusterHealth | null };
  readonly findings: readonly Finding[];
  readonly madeAt: string;
}

export interface PreflightReportInput {
  readonly site: Site;
  readonly cluster: Cluster;
  readonly nodes: readonly Node[];
  readonly bundle: Bundle | null;
  readonly findings: readonly Finding[];
  readonly madeAt: string;
}

/** Removes secrets from a text. */
export type Redact = (text: string) => string;

/** `redact` is applied before escaping, because an escaped secret would not be recognized. */
export interface ReportRenderer {
  run(input: RunReportInput, redact: Redact): Document;
  preflight(input: PreflightReportInput, redact: Redact): Document;
  runPdf(input: RunReportInput, redact: Redact): Promise<Uint8Array>;
}
