import type { ErrorCode, WireError } from '../../model/error.ts';
import type { Finding } from '../../model/finding.ts';
import type { FixStep } from '../../model/fix.ts';

/** A fix that the app offers for a problem. Each opens a form, and nothing changes until the user confirms it. */
export type QuickFix =
  /** Compare host keys, pin them, and log in. */
  | { readonly kind: 'contact'; readonly hosts: readonly string[] }
  /** Enter the site's secrets. */
  | { readonly kind: 'secrets' }
  /** Correct the settings of a host. */
  | { readonly kind: 'host'; readonly hosts: readonly string[] }
  /** Change the roles of hosts. */
  | { readonly kind: 'topology' }
  /** Continue the run without unreachable hosts. */
  | { readonly kind: 'without'; readonly hosts: readonly string[] }
  /** Confirm that no earlier cluster of this name is left. */
  | { readonly kind: 'new-cluster' };

/** Rules that are fixed by a setting in Muster. Problems on the host or in the bundle have no quick fix. */
const kinds: Readonly<Record<string, Exclude<QuickFix['kind'], 'without'>>> = {
  /** SSH login. */
  F101: 'contact',
  /** The address is assigned to the host. */
  F132: 'host',
  /** Initial server, number of servers, unique addresses. */
  F201: 'topology',
  F202: 'topology',
  F204: 'topology',
  /** Node labels. */
  F210: 'host',
  /** An unchecked host may already run the cluster. */
  F147: 'new-cluster',
  /** The cluster was replaced. */
  F148: 'new-cluster',
};

/** Returns the form that fixes a finding, or null. @param hosts the hosts that have the finding. */
export function quickFixForFinding({ rule, subject }: Finding, hosts: readonly string[]): QuickFix | null {
  const kind = kinds[rule];
  if (kind === undefined) return null;
  if (kind === 'topology' || kind === 'secrets' || kind === 'new-cluster') return { kind };
  return subject.kind === 'node' && hosts.length > 0 ? { kind, hosts } : null;
}

const contact: ReadonlySet<ErrorCode> = new Set(['host-key-unknown', 'host-key-changed', 'host-login']);

/** Returns the form that fixes a step's error, or null. @param stepHost null for a cluster step. */
export function quickFixForError(
  error: Pick<WireError, 'code' | 'host' | 'fix'>,
  stepHost: string | null,
): QuickFix | null {
  const { code, host = stepHost } = error;
  if (host !== null && contact.has(code)) return { kind: 'contact', hosts: [host] };
  if (host !== null && code === 'host-unreachable') return { kind: 'without', hosts: [host] };
  if (error.fix?.some(confirmsNewCluster)) return { kind: 'new-cluster' };
  return code === 'sudo' ? { kind: 'secrets' } : null;
}

/** The app's text for this step names the quick fix button, so the button must be there. */
function confirmsNewCluster(step: FixStep): boolean {
  return typeof step !== 'string' && 'args' in step && step.args?.includes('--new-cluster') === true;
}
