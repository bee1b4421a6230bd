import type { CrashPoint } from '../../src/main/orchestrator/engine/crash-points.ts';

/** A phase of a generated plan. Its kind determines its hosts. */
export interface PhaseSpec {
  /** Its kind and index, such as `join3`. */
  readonly id: string;
  /** `lock` is a lock and runs on every resume. `start`, `join` and `agents` join nodes to the cluster. */
  readonly kind: 'observe' | 'change' | 'lock' | 'start' | 'join' | 'agents';
  readonly group: 'together' | 'pairs' | 'one-by-one' | 'cluster';
  readonly touches: 'hosts' | 'laptop';
  readonly rollback: boolean;
  readonly skip: boolean;
  readonly pauseBefore: boolean;
  /** The number of checks until an applied change is visible. */
  readonly slow: number;
  /** The number of checks until the gate is met. */
  readonly gate: number;
}

/** The calls that can have a fault. */
export type CallKind = 'check' | 'apply' | 'gate' | 'undo' | 'check-undone';

/** A fault that does not apply to a kind of call is treated as the first one that does. */
export type FaultKind =
  | 'fails'
  | 'works-but-reports-failure'
  | 'never-visible'
  | 'drops-result'
  | 'host-gone'
  | 'defect';

/** Affects the `nth` call of one kind for one step. */
export interface Fault {
  readonly call: CallKind;
  /** The numbers of the phase and the step wrap around. */
  readonly phase: number;
  readonly step: number;
  readonly nth: number;
  readonly kind: FaultKind;
}

export type Moment =
  | { readonly point: CrashPoint | 'host-call'; readonly nth: number }
  /** Any crash point or call to a fake host. */
  | { readonly moment: number };

/** `soon` and `now` are the first and the second Ctrl-C. */
export interface Interruption {
  readonly kind: 'none' | 'kill' | 'soon' | 'now';
  readonly at: Moment;
}

export interface Command {
  readonly do: 'up' | 'resume' | 'rollback';
  readonly limit: 'all' | 'only-failed' | 'to';
  /** For `to`: the number of the last phase to keep. */
  readonly to: number;
  readonly interruption: Interruption;
}

/** One test case: a plan, an initial state, faults and user commands. */
export interface Scenario {
  readonly servers: number;
  readonly agents: number;
  readonly phases: readonly PhaseSpec[];
  readonly pauseBetween: boolean;
  /** Effects that exist before the first run. */
  readonly before: readonly { readonly phase: number; readonly step: number }[];
  readonly faults: readonly Fault[];
  readonly commands: readonly Command[];
  /** How the scenario ends once its faults are cleared. */
  readonly ending: 'forward' | 'rollback';
}

export function describeScenario(scenario: Scenario): string {
  const lines = [
    `${scenario.servers} servers, ${scenario.agents} agents${scenario.pauseBetween ? ', a pause between batches' : ''}`,
    ...scenario.phases.map((phase) => `  phase ${describePhase(phase)}`),
    ...scenario.before.map(({ phase, step }) => `  before: step ${step} of phase ${phase} is there`),
    ...scenario.faults.map(
      ({ call, phase, step, nth, kind }) =>
        `  fault: ${call} ${nth} of step ${step} in phase ${phase} ${kind}`,
    ),
    ...scenario.commands.map((command) => `  ${describeCommand(command)}`),
    `  then no more faults, ending: ${scenario.ending}`,
  ];
  return `\n${lines.join('\n')}\n`;
}

function describePhase(spec: PhaseSpec): string {
  const words = [
    spec.id,
    spec.group,
    spec.touches === 'laptop' && 'on the laptop',
    spec.rollback && 'reversible',
    spec.skip && 'SKIPPED',
    spec.pauseBefore && 'PAUSE before',
    spec.slow > 0 && `visible after ${spec.slow} checks`,
    spec.gate > 0 && `gate unmet for ${spec.gate} checks`,
  ];
  return words.filter((word) => word !== false).join(', ');
}

function describeCommand({ do: what, limit, to, interruption }: Command): string {
  const part =
    what !== 'rollback' || limit === 'all' ? '' : limit === 'to' ? ` to phase ${to}` : ' only failed';
  return `${what}${part}${describeInterruption(interruption)}`;
}

function describeInterruption({ kind, at }: Interruption): string {
  if (kind === 'none') return '';
  const when = 'point' in at ? `${at.point} number ${at.nth}` : `moment ${at.moment}`;
  return ` (${kind} at ${when})`;
}

export const plain: Omit<PhaseSpec, 'id' | 'kind'> = {
  group: 'together',
  touches: 'hosts',
  rollback: true,
  skip: false,
  pauseBefore: false,
  slow: 2,
  gate: 0,
};

/** A scenario with every kind of phase and no faults. */
export const fullScenario: Scenario = {
  servers: 2,
  agents: 2,
  phases: [
    { ...plain, id: 'lock0', kind: 'lock', group: 'cluster', touches: 'laptop', rollback: false },
    { ...plain, id: 'observe1', kind: 'observe', rollback: false },
    { ...plain, id: 'change2', kind: 'change' },
    { ...plain, id: 'start3', kind: 'start', group: 'one-by-one', gate: 1 },
    { ...plain, id: 'join4', kind: 'join', group: 'one-by-one' },
    { ...plain, id: 'agents5', kind: 'agents', group: 'pairs' },
    { ...plain, id: 'change6', kind: 'change', group: 'cluster', rollback: false },
  ],
  pauseBetween: false,
  before: [{ phase: 2, step: 1 }],
  faults: [],
  commands: [],
  ending: 'forward',
};
