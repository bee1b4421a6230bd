import type { ChangeAction, NodeChange } from '../../src/shared/model/change.ts';
import { nodeIdSchema } from '../../src/shared/model/ids.ts';

/** A planned change to an agent whose id is its name. */
export function changeOf(action: ChangeAction, hostname: string, more: Partial<NodeChange> = {}): NodeChange {
  const nodeId = nodeIdSchema.parse(hostname);
  return { action, nodeId, hostname, role: 'agent', details: [], etcd: null, ...more };
}
