/** A log of what happened, and of the rules that were broken. */
export interface Trace {
  readonly lines: readonly string[];
  /** In order of discovery. */
  readonly violations: readonly string[];
  log(line: string): void;
  /** @param rule the name that the README uses. */
  violation(rule: string, what: string): void;
}

export function createTrace(): Trace {
  const lines: string[] = [];
  const broken: string[] = [];
  return {
    lines,
    violations: broken,
    log: (line) => void lines.push(line),
    violation: (rule, what) => {
      broken.push(`${rule}: ${what}`);
      lines.push(`!! ${rule}: ${what}`);
    },
  };
}
