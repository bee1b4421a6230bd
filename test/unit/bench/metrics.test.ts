import { describe, expect, test } from 'vitest';
import { isMet, type Metric, median, metricTable, ratios } from '../../../scripts/bench/metrics.ts';

describe('median', () => {
  test.each([
    [[3], 3],
    [[5, 1, 3], 3],
    [[4, 1, 3, 2], 2.5],
    [[10, 9, 100], 10],
  ])('of %j is %d', (values, expected) => {
    expect(median(values)).toBe(expected);
  });

  test('of no values is NaN', () => {
    expect(median([])).toBeNaN();
  });
});

describe('ratios', () => {
  test('pair values that were measured in turn', () => {
    expect(ratios([2, 9], [1, 3])).toEqual([2, 3]);
  });

  test('omit values without a partner', () => {
    expect(ratios([2, 9], [1])).toEqual([2]);
  });
});

describe('a target', () => {
  const metric = (values: readonly number[], target?: Metric['target']): Metric => ({
    name: 'x',
    unit: 's',
    values,
    ...(target !== undefined && { target }),
  });

  test.each([
    [[4.9, 5, 60], { atMost: 5 }, true],
    [[4.9, 5.1, 60], { atMost: 5 }, false],
    [[5], { atLeast: 5 }, true],
    [[4.99], { atLeast: 5 }, false],
  ])('of %j against %j: %s', (values, target, met) => {
    expect(isMet(metric(values, target))).toBe(met);
  });

  test('that was not measured is not met', () => {
    expect(isMet(metric([], { atMost: 5 }))).toBe(false);
    expect(isMet(metric([], { atLeast: 5 }))).toBe(false);
  });

  test('that is absent is neither met nor missed', () => {
    expect(isMet(metric([1]))).toBeNull();
  });
});

test('the table is Markdown, and shows targets and misses', () => {
  const table = metricTable([
    { name: 'Second up', unit: 's', values: [4.04, 3.96, 6], target: { atMost: 5 } },
    { name: 'Faster', unit: '×', values: [4.5], target: { atLeast: 5 } },
    { name: 'Alone', unit: 'MB', values: [120.4] },
  ]);
  expect(table.split('\n')).toEqual([
    '| Metric    | Median | Range        | Runs | Target | Met |',
    '| --------- | ------ | ------------ | ---- | ------ | --- |',
    '| Second up | 4.0 s  | 4.0 to 6.0 s | 3    | ≤ 5 s  | yes |',
    '| Faster    | 4.50 × |              | 1    | ≥ 5 ×  | NO  |',
    '| Alone     | 120 MB |              | 1    |        |     |',
  ]);
});
