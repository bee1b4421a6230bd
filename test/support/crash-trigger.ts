import {
  type CrashHook,
  type CrashPoint,
  crashPoints,
  stepCrashPoints,
} from '../../src/main/orchestrator/engine/crash-points.ts';

/** Where a command is killed, such as `step-applied` or `step-applied@join-first-agent/agent-1`. */
export type CrashLocation = `${CrashPoint}${'' | `@${string}`}`;

/** Returns whether the process is killed at a crash point. */
export type CrashTrigger = (...passed: Parameters<CrashHook>) => boolean;

/**
 * Parses `POINT[@PHASE[/NODE]][#N]`, which fires the Nth time (from 1) that the point is reached there.
 * @throws Error for any other form, so that a typo does not silently never fire.
 */
export function crashTrigger(text: string): CrashTrigger {
  const { point, place, count } =
    /^(?<point>[\w-]+)(?:@(?<place>[^#]+))?(?:#(?<count>\d+))?$/.exec(text)?.groups ?? {};
  const known = [...crashPoints, ...stepCrashPoints].find((each) => each === point);
  if (known === undefined) throw new Error(`"${text}" is no place to crash at`);
  let left = Number(count ?? 1);
  return (passed, { phaseId, stepId }) => {
    if (passed !== known || (place !== undefined && place !== stepId && place !== phaseId)) return false;
    left -= 1;
    return left === 0;
  };
}
