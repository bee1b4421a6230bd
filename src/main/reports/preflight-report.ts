import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { count, sentence } from '../../shared/words/grammar.ts';
import { findingSummary, reportText } from '../../shared/words/report.ts';
import type { PreflightReportInput } from '../ports/reports.ts';
import { clusterSection, topologySection } from './cluster-sections.ts';
import { findingsSection } from './findings-section.ts';
import { formatTime } from './format.ts';
import type { Block, Page } from './page.ts';

export function preflightPage(input: PreflightReportInput): Page {
  const { site, cluster, nodes, findings } = input;
  const version = `${traitsOf(cluster.distribution).title} ${cluster.version}`;
  return {
    title: reportText.preflight.title(cluster.name),
    subtitle: `${version} on ${count(nodes.length, 'host', 'hosts')}. Site ${site.name}.`,
    blocks: [
      verdict(input),
      ...findingsSection(findings),
      ...clusterSection(input),
      ...topologySection(input),
    ],
    footer: reportText.preflight.footer(formatTime(input.madeAt)),
  };
}

function verdict({ findings }: PreflightReportInput): Block {
  const text = findings.length === 0 ? '' : sentence(findingSummary(findings));
  const some = (severity: string) => findings.some((finding) => finding.severity === severity);
  if (some('block')) return { kind: 'note', tone: 'bad', text, ...reportText.preflight.blocked };
  if (some('warn')) return { kind: 'note', tone: 'waits', text, ...reportText.preflight.warnings };
  return { kind: 'note', tone: 'good', text, ...reportText.preflight.passed };
}
