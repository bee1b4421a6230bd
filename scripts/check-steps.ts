import type { StepDefinition } from './steps.ts';

/** Every check that needs no host. */
export function checkSteps(): readonly StepDefinition[] {
  const types = (process: string): StepDefinition => ({
    name: `types: ${process}`,
    // Each additional checker infers the contract's types again.
    argv: [
      'tsc',
      '-p',
      `tsconfig.${process}.json`,
      '--checkers',
      '1',
      '--incremental',
      '--tsBuildInfoFile',
      `node_modules/.cache/types-${process}.json`,
    ],
  });
  return [
    // This step takes longest, so it starts first.
    { name: 'unit tests', argv: ['vitest', 'run', '--project', 'unit'], report: 'vitest' },
    types('shared'),
    types('main'),
    types('renderer'),
    types('test'),
    { name: 'format and lint', argv: ['biome', 'check', '.'] },
    { name: 'typed lint', argv: ['oxlint', '--type-aware', '--deny-warnings'] },
    { name: 'lock file', argv: ['node', 'scripts/check-lock.ts'] },
    { name: 'playbook syntax', argv: ['node', 'scripts/check-playbooks.ts'] },
    { name: 'architecture', argv: ['vitest', 'run', '--project', 'arch'], report: 'vitest' },
  ];
}
