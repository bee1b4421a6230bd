import { count } from './grammar.ts';

export const historyText = {
  title: 'History',
  open: 'Show all runs',
  found: (n: number, of: number) =>
    n === of ? count(of, 'run', 'runs') : `${n} of ${count(of, 'run', 'runs')}`,
  loading: 'Loading runs…',
  empty: 'No runs on this laptop yet.',
  noResults: 'No results.',
  newest: (n: number) =>
    `These are the newest ${count(n, 'run', 'runs')}. To list older ones, run \`muster runs --limit <number>\`.`,
  list: 'Runs, newest first',
  filter: 'Filter by cluster or status',
  columns: {
    compare: 'Compare',
    run: 'Run',
    cluster: 'Cluster',
    state: 'Status',
    started: 'Started',
    duration: 'Duration',
    error: 'Error',
  },
  select: (run: string) => `Compare ${run}`,
  selectTwo: 'Select two runs to compare them.',
  compare: {
    title: 'Run comparison',
    phase: 'Phase',
    older: (at: string) => `Older run, ${at}`,
    newer: (at: string) => `Newer run, ${at}`,
    difference: 'Difference',
    change: (subject: string, older: string, newer: string) => `${subject}: ${older} → ${newer}`,
    none: 'none',
    total: 'Total',
    steps: 'Steps with different results',
    stepsNone: 'All steps that are in both runs had the same result.',
    findings: 'Findings in only one run',
    findingsNone: 'Both runs have the same findings.',
    onlyIn: { older: 'older run only', newer: 'newer run only' },
    settings: 'Different settings',
    madeWith: 'Muster version',
    settingsNone: 'Both runs have the same settings.',
  },
} as const;

export const auditText = {
  title: 'Audit trail',
  open: 'Open the audit trail',
  search: 'Search the audit trail',
  list: 'Audit trail, newest first',
  none: 'No results.',
  newest: (n: number) =>
    `These are the newest ${count(n, 'entry', 'entries')}. To see older ones, use the search field or run \`muster audit --until <date>\`.`,
  columns: {
    at: 'Time',
    who: 'User',
    what: 'Action',
    subject: 'Target',
    result: 'Result',
    detail: 'Details',
  },
  results: {
    started: 'started',
    done: 'done',
    paused: 'paused',
    failed: 'failed',
    cancelled: 'cancelled',
  },
} as const;

export const statisticsText = {
  help: 'show success rates, and the failures and durations of each phase',
  none: 'No run has finished or failed yet.',
  headers: ['PHASE', 'FAILURES', 'MEDIAN', 'LONGEST', 'TIMEOUT', 'LAST ERROR'],
  summary: (operation: string, runs: { runs: number; succeeded: number; succeededFirstTime: number }) =>
    `${operation}: ${runs.succeeded} of ${runs.runs} succeeded (${Math.round((runs.succeeded / runs.runs) * 100)}%), ${runs.succeededFirstTime} without a failure.`,
  next: 'To change a timeout, add `timeouts: { PHASE: MINUTES }` to the cluster in the site file.',
} as const;
