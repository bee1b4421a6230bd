import type { RollbackItem, RollbackPlan } from '../../../shared/model/rollback.ts';
import { oneLine } from '../../../shared/rules/plain-text.ts';
import type { RollbackLook } from '../../use-cases/rollback.ts';

const looks: Readonly<Record<RollbackLook['look'], string>> = {
  'would-be-taken-back': 'WOULD BE ROLLED BACK',
  'already-gone': 'no change',
  'cannot-tell': 'unknown',
};

/** The list for a person, in its order: what is rolled back, and what stays and why. */
export function rollbackLines(plan: RollbackPlan, seen: readonly RollbackLook[] = []): string[] {
  const found = new Map(seen.map((look) => [look.item.stepId, look]));
  return plan.phases.flatMap(({ title, batches }, index) => {
    const items = batches.flat();
    // Hosts that were prepared before this run are restored to another state than new ones.
    const words = new Set(items.flatMap((item) => (item.action === 'undo' ? [item.description] : [])));
    const [only] = words;
    const head = `${String(index + 1).padStart(2)}. ${title}${only === undefined || words.size > 1 ? '' : `: ${only}`}`;
    return [head, ...items.map((item) => `      ${itemText(item, found.get(item.stepId))}`)];
  });
}

function itemText(item: RollbackItem, look: RollbackLook | undefined): string {
  const title = oneLine(item.title);
  if (item.action !== 'undo') return `= ${title}  stays: ${oneLine(item.description)}`;
  const seen = look === undefined ? '' : `  ${looks[look.look]}: ${oneLine(look.text)}`;
  return `- ${title}${seen}`;
}
