import { MusterError, toWireError } from '../../shared/model/error.ts';
import type { NodeId } from '../../shared/model/ids.ts';
import type { Run } from '../../shared/model/run.ts';
import type { CallContext } from '../platform/call-context.ts';
import { isoNow } from '../platform/clock.ts';
import type { HostShells } from '../ports/hosts.ts';
import type { VaultKeyControl } from '../ports/secrets.ts';
import type { NewAuditEntry, Stores } from '../ports/stores.ts';
import type { AppDeps } from './deps.ts';

/** `at` defaults to the current time. */
export type AuditedAction = Omit<NewAuditEntry, 'at'> & Partial<Pick<NewAuditEntry, 'at'>>;

type AuditDeps = Pick<AppDeps, 'clock'> & { readonly stores: Pick<Stores, 'audit'> };

/** The entry may name a secret, but must never contain its value. */
export function addAuditEntry({ stores, clock }: AuditDeps, action: AuditedAction): void {
  stores.audit.append({ at: isoNow(clock), ...action });
}

/** Audit fields for a resume or a rollback. The journal adds the entries for a run's start and end. */
export function auditedRun({ id, plan }: Run): Omit<AuditedAction, 'what'> {
  return { subject: plan.clusterName, names: [id], result: 'started', detail: id };
}

/** Adds every opened terminal and every uploaded file to the audit trail. */
export function auditedShells(deps: Pick<AppDeps, 'clock' | 'stores'>, hosts: HostShells): HostShells {
  return {
    shell: (ctx, target, size) =>
      audited(ctx, deps, { what: 'open terminal', ...target }, () => hosts.shell(ctx, target, size)),
    startUpload: (ctx, target, request) =>
      audited(ctx, deps, { what: `upload file ${request.name}`, ...target }, () =>
        hosts.startUpload(ctx, target, request),
      ),
  };
}

interface HostAction {
  readonly what: string;
  readonly nodeId: NodeId;
  readonly name: string;
  readonly credential: { readonly user: string };
}

async function audited<T>(
  ctx: CallContext,
  deps: Pick<AppDeps, 'clock' | 'stores'>,
  { what, nodeId, name, credential }: HostAction,
  work: () => Promise<T>,
): Promise<T> {
  const record = (outcome: Pick<NewAuditEntry, 'result' | 'detail'>) => {
    try {
      addAuditEntry(deps, { what, subject: name, names: clustersOf(deps, nodeId), ...outcome });
    } catch (error) {
      // A full disk on the laptop must not lock the user out of a host.
      ctx.log.warn(`"${what}" on ${name} could not be added to the audit trail: ${String(error)}`);
    }
  };
  try {
    const result = await work();
    record({ result: 'done', detail: `as ${credential.user}` });
    return result;
  } catch (error) {
    // A terminal reconnects every few seconds while a host is down, so only permanent failures are added.
    if (error instanceof MusterError && !error.retryable && !ctx.signal.aborted) {
      record({ result: 'failed', detail: toWireError(error).message });
    }
    throw error;
  }
}

/** The name of the cluster that a host belongs to, for `names` of an entry. */
export function clustersOf({ stores }: Pick<AppDeps, 'stores'>, nodeId: NodeId): readonly string[] {
  const clusterId = stores.nodes.byId(nodeId)?.clusterId ?? null;
  const cluster = clusterId === null ? null : stores.clusters.byId(clusterId);
  return cluster === null ? [] : [cluster.name];
}

/** Adds passphrase changes to the audit trail. */
export function auditedVaultKey(
  deps: Pick<AppDeps, 'stores' | 'clock'>,
  key: VaultKeyControl,
): VaultKeyControl {
  return {
    ...key,
    setPassphrase: (request) => {
      key.setPassphrase(request);
      addAuditEntry(deps, { what: 'set vault passphrase', subject: 'stored secrets' });
    },
    removePassphrase: () => {
      key.removePassphrase();
      addAuditEntry(deps, { what: 'remove vault passphrase', subject: 'stored secrets' });
    },
  };
}
