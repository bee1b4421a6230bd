import { describe, expect, it } from 'vitest';
import { formatElapsed, formatGibibytes, formatTime } from '../../../src/main/reports/format.ts';
import { sentence } from '../../../src/shared/words/grammar.ts';
import { preciseDuration } from '../../../src/shared/words/units.ts';

describe('durations', () => {
  it.each([
    [-5, '0.0 s'],
    [0, '0.0 s'],
    [1449, '1.4 s'],
    [9_999, '10 s'],
    [10_000, '10 s'],
    [59_400, '59 s'],
    [59_600, '1 min'],
    [60_000, '1 min'],
    [185_000, '3 min 5 s'],
    [3_600_000, '1 h'],
    [3_725_000, '1 h 2 min'],
  ])('%d ms is %s', (ms, text) => expect(preciseDuration(ms)).toBe(text));

  it('are a dash if a time is missing', () => {
    expect(formatElapsed('2026-01-01T00:00:00Z', '2026-01-01T00:00:12Z')).toBe('12 s');
    expect(formatElapsed(null, '2026-01-01T00:00:12Z')).toBe('–');
    expect(formatElapsed('2026-01-01T00:00:00Z', null)).toBe('–');
  });
});

it('times are in UTC, and other text is unchanged', () => {
  expect(formatTime('2026-03-04T11:15:02.900+01:00')).toBe('2026-03-04 10:15:02 UTC');
  expect(formatTime('yesterday')).toBe('yesterday');
});

it('sizes are binary', () => expect(formatGibibytes(8_170_000_000)).toBe('7.6 GiB'));

it.each([
  ['two servers', 'two servers.'],
  ['Is it?', 'Is it?'],
  ['Done. ', 'Done.'],
])('%j ends as a sentence', (clause, text) => expect(sentence(clause)).toBe(text));
