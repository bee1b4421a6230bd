import type { NodeRole } from '../../../shared/model/node.ts';

/** Worst first. */
export const healthStatuses = ['attention', 'partial', 'degraded', 'running', 'planned', 'healthy'] as const;
export type Health = (typeof healthStatuses)[number];

/** An empty string or null matches everything. */
export interface FleetFilter {
  /** Every word must match the host or its cluster. */
  readonly text: string;
  readonly state: Health | null;
  /** `none` selects spare hosts. */
  readonly role: NodeRole | 'none' | null;
  readonly siteId: string | null;
  readonly rack: string | null;
}

export const noFilter: FleetFilter = { text: '', state: null, role: null, siteId: null, rack: null };
