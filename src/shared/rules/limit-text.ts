import type { Plan } from '../model/plan.ts';

const MAX_NAMES = 8;

/** Shown wherever a limited run could be mistaken for a run on the whole cluster. */
export function limitText(limit: readonly string[]): string {
  const more = limit.length > MAX_NAMES ? ` and ${limit.length - MAX_NAMES} more` : '';
  return `Limited to ${limit.slice(0, MAX_NAMES).join(', ')}${more}. Other hosts may still need changes.`;
}

export const NO_CHANGES_IN_LIMIT = 'No changes on the selected hosts.';
export const AFTER_LIMIT = 'To include all hosts, run: muster up site.yaml';

/** The command for a new install run on the same hosts. */
export function upCommand({ limit }: Pick<Plan, 'limit'>): string {
  return `muster up site.yaml${limit === undefined ? '' : ` --limit ${limit.join(',')}`}`;
}
