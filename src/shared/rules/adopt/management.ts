import { type Cluster, isReadOnly } from '../../model/cluster.ts';
import { MusterError } from '../../model/error.ts';
import { commandStep } from '../../model/fix.ts';
import type { OperationInfo } from '../../operations/index.ts';

type Managed = Pick<Cluster, 'origin' | 'isManaged'>;
type Scope = { readonly isForAdopted?: true };

/** Whether an operation may run on a cluster. */
export function isApplicable(cluster: Managed, { isForAdopted }: Scope): boolean {
  return isForAdopted === true ? cluster.origin === 'registered' : !isReadOnly(cluster);
}

/** @throws MusterError `bad-input` unless the operation may run on the cluster. */
export function requireApplicable(
  cluster: Managed & Pick<Cluster, 'name' | 'installStage'>,
  operation: Scope,
): void {
  const { name } = cluster;
  if (cluster.origin === 'registered' && cluster.installStage === 'none') {
    throw new MusterError(
      'bad-input',
      `The site file says that ${name} is adopted, but this laptop has not read it.`,
      {
        fix: [
          commandStep('To read it', 'adopt', name),
          'To install a new cluster instead, delete "adopted" from the site file.',
        ],
      },
    );
  }
  if (isApplicable(cluster, operation)) return;
  if (operation.isForAdopted === true)
    throw new MusterError('bad-input', `Cluster ${name} was not adopted, so Muster always manages it.`);
  throw new MusterError('bad-input', `Cluster ${name} is read-only. No host was changed.`, {
    fix: [commandStep('To let Muster change it', 'manage', name)],
  });
}

/**
 * Stricter than {@link requireApplicable}, which also lets a run resume after it has changed whether the cluster is managed.
 * @throws MusterError `bad-input`.
 */
export function requireStartable(cluster: Cluster, operation: OperationInfo): void {
  requireApplicable(cluster, operation);
  if (operation.isForAdopted !== true || operation.isOffered(cluster)) return;
  const status = isReadOnly(cluster) ? 'read-only' : 'managed by Muster';
  throw new MusterError('bad-input', `Cluster ${cluster.name} is already ${status}.`, {
    fix: [{ action: 'resume', target: cluster.name, purpose: 'If its last run did not finish' }],
  });
}
