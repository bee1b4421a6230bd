import type { ErrorCode, WireError } from '../model/error.ts';
import type { Finding } from '../model/finding.ts';

/** What the window can do itself about something that speaks against a run: each opens a form, and nothing is changed before it is confirmed there. */
export type QuickFix =
  /** Compare host keys, pin them, and log in. */
  | { readonly kind: 'contact'; readonly hosts: readonly string[] }
  /** Give the secrets of the site. */
  | { readonly kind: 'secrets' }
  /** Correct the settings of a host. */
  | { readonly kind: 'host'; readonly hosts: readonly string[] }
  /** Give hosts other roles. */
  | { readonly kind: 'topology' }
  /** Continue the run without hosts that do not answer. */
  | { readonly kind: 'without'; readonly hosts: readonly string[] }
  /** Confirm that no earlier cluster of this name is left. */
  | { readonly kind: 'new-cluster' };

/** Rules whose fix is a setting that Muster keeps. What lies on the host, or in the bundle, is not Muster's to mend. */
const kinds: Readonly<Record<string, Exclude<QuickFix['kind'], 'without'>>> = {
  /** Hosts can be logged in to. */
  F101: 'contact',
  /** The address is on the host. */
  F132: 'host',
  /** Exactly one initial server; a good number of servers; addresses are unique. */
  F201: 'topology',
  F202: 'topology',
  F204: 'topology',
  /** Labels a node may give itself. */
  F210: 'host',
  /** No host may run the cluster already. */
  F147: 'new-cluster',
  /** The cluster is the one that was installed. */
  F148: 'new-cluster',
};

/** The form that fixes a finding; null where none does. @param hosts those it was found on. Pure. */
export function quickFixForFinding({ rule, subject }: Finding, hosts: readonly string[]): QuickFix | null {
  const kind = kinds[rule];
  if (kind === undefined) return null;
  if (kind === 'topology' || kind === 'secrets' || kind === 'new-cluster') return { kind };
  return subject.kind === 'node' && hosts.length > 0 ? { kind, hosts } : null;
}

const contact: ReadonlySet<ErrorCode> = new Set(['host-key-unknown', 'host-key-changed', 'host-login']);

/** The form that fixes the error of a step; null if there is none. @param stepHost null for a step of the cluster. Pure. */
export function quickFixForError(
  error: Pick<WireError, 'code' | 'host'>,
  stepHost: string | null,
): QuickFix | null {
  const { code, host = stepHost } = error;
  if (host !== null && contact.has(code)) return { kind: 'contact', hosts: [host] };
  if (host !== null && code === 'host-unreachable') return { kind: 'without', hosts: [host] };
  return code === 'sudo' ? { kind: 'secrets' } : null;
}
