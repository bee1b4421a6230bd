import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { operationList } from '../../src/shared/operations/index.ts';
import { sourceFiles } from './source-files.ts';

const ids = operationList.map(({ id }) => id).join('|');
const comparison = new RegExp(
  [
    // operation === 'install', and the reverse
    `[oO]peration(Id|\\.id)? [!=]== '(${ids})'`,
    `'(${ids})' [!=]==`,
    `case '(${ids})':`,
    // ['install', 'uninstall'] and { install: …, uninstall: … }
    `'(${ids})', '(${ids})'`,
    'Record<OperationId,',
  ].join('|'),
);

describe('operations', () => {
  it.each([
    "run.operation === 'install'",
    "plan.operation !== 'uninstall'",
    "case 'uninstall':",
    "z.enum(['install', 'uninstall'])",
    'Readonly<Record<OperationId, string>>',
  ])('recognizes %s as a comparison', (code) => {
    expect(code).toMatch(comparison);
  });

  it('are listed or compared by id only in the registry', () => {
    const files = sourceFiles('src')
      .map(({ path }) => path)
      .filter((path) => !path.includes('/migrations/') && comparison.test(readFileSync(path, 'utf8')));
    expect(files).toEqual(['src/main/orchestrator/operations/index.ts']);
  });
});
