import type { FleetNode } from '../../../shared/contract/fleet.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';

/** CPUs, memory in whole GiB and architecture, short enough for a card. */
export function hostSize(facts: FleetNode['facts']): string {
  if (facts === null) return text.topology.notChecked;
  return text.topology.size(facts.cpus, Math.round(facts.memoryBytes / 2 ** 30), visible(facts.architecture));
}
