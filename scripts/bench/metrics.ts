/** A metric's target. */
export type Target = { readonly atMost: number } | { readonly atLeast: number };

/** One measured quantity: a value for each repetition, in the order they were taken. */
export interface Metric {
  readonly name: string;
  /** `×` is a ratio. */
  readonly unit: 's' | 'ms' | 'µs' | 'MB' | 'kB' | 'B' | '/s' | '%' | '×' | 'fps';
  readonly values: readonly number[];
  readonly target?: Target;
}

/** NaN if there are no values. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const upper = sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
  const lower = sorted[Math.ceil(sorted.length / 2) - 1] ?? Number.NaN;
  return (lower + upper) / 2;
}

/** The value below which this fraction of the values lies. NaN if there are none. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}

/** Pairwise ratios of values that were measured in turn. */
export function ratios(dividends: readonly number[], divisors: readonly number[]): readonly number[] {
  return dividends.flatMap((dividend, index) => {
    const divisor = divisors[index];
    return divisor === undefined ? [] : [dividend / divisor];
  });
}

/** Whether the median meets the target; null if there is no target. A metric without values fails. */
export function isMet({ values, target }: Metric): boolean | null {
  if (target === undefined) return null;
  const value = median(values);
  return 'atMost' in target ? value <= target.atMost : value >= target.atLeast;
}

/** The metrics as a Markdown table whose columns line up on a terminal too. */
export function metricTable(metrics: readonly Metric[]): string {
  const rows = [['Metric', 'Median', 'Range', 'Runs', 'Target', 'Met'], ...metrics.map(cellsOf)];
  const widths =
    rows[0]?.map((_, column) => Math.max(...rows.map((row) => (row[column] ?? '').length))) ?? [];
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`;
  const [head = [], ...body] = rows;
  return [line(head), line(widths.map((width) => '-'.repeat(width))), ...body.map(line)].join('\n');
}

function cellsOf(metric: Metric): readonly string[] {
  const { name, unit, values, target } = metric;
  const show = (value: number) => `${round(value, unit)} ${unit}`;
  const met = isMet(metric);
  return [
    name,
    show(median(values)),
    values.length < 2 ? '' : `${round(Math.min(...values), unit)} to ${show(Math.max(...values))}`,
    String(values.length),
    target === undefined
      ? ''
      : 'atMost' in target
        ? `≤ ${target.atMost} ${unit}`
        : `≥ ${target.atLeast} ${unit}`,
    met === null ? '' : met ? 'yes' : 'NO',
  ];
}

function round(value: number, unit: Metric['unit']): string {
  const digits = { s: 1, ms: 0, µs: 0, MB: 0, kB: 0, B: 0, '/s': 0, '%': 2, '×': 2, fps: 0 } as const;
  return value.toFixed(digits[unit]);
}
