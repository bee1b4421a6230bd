import type { OperationId } from '../../../shared/operations/index.ts';
import type { Operation } from '../engine/phase.ts';
import { install } from './converge/index.ts';
import { manage, unmanage } from './manage/index.ts';
import { onboard } from './onboard/index.ts';
import { uninstall } from './uninstall/index.ts';

/** Each operation of `shared/operations` with its phases. */
export const operations: Readonly<Record<OperationId, Operation>> = {
  install,
  onboard,
  manage,
  unmanage,
  uninstall,
};

/** The ids of the phases of all operations. */
export const phaseIds: ReadonlySet<string> = new Set(
  Object.values(operations).flatMap(({ phases }) => phases.map(({ id }) => id)),
);
