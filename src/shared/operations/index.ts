import { install } from './install.ts';
import { manage, unmanage } from './manage.ts';
import { onboard } from './onboard.ts';
import type { OperationDeclaration } from './operation.ts';
import { uninstall } from './uninstall.ts';

/** The registry of operations, in the order of the plan screen. The compiler demands the phases of each in `main/orchestrator/operations`. */
export const operationList = [install, onboard, manage, unmanage, uninstall] as const;

export type OperationId = (typeof operationList)[number]['id'];
export type OperationInfo = OperationDeclaration<OperationId>;

/** Used when a request or a link names no operation. */
export const defaultOperation: OperationId = install.id;

/** The name that users see. A saved run may have an id that this version does not know. */
export function operationTitle(id: string): string {
  return operationList.find((candidate) => candidate.id === id)?.title ?? id;
}

export function operationInfo(id: OperationId): OperationInfo {
  const operation = operationList.find((candidate) => candidate.id === id);
  if (operation === undefined) throw new Error(`Unknown operation: ${id}`);
  return operation;
}
