import { count } from './count.ts';

/** The text of the audit trail; part of the one catalogue. */
export const auditText = {
  title: 'Audit trail',
  open: 'Open the audit trail',
  search: 'Search the audit trail',
  list: 'Audit trail, newest first',
  none: 'No results.',
  newest: (n: number) =>
    `These are the newest ${count(n, 'entry', 'entries')}. To read older ones, search, or run muster audit --until.`,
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
