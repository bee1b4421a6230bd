import type { RunStatus } from '../model/run.ts';
import { count } from './grammar.ts';

export const runText = {
  title: (operation: string, cluster: string) => `${operation}: cluster ${cluster}`,
  nav: 'Run',
  failedSteps: (n: number) => `${count(n, 'step', 'steps')} failed`,
  started: (at: string) => `started ${at}`,
  planned: (at: string) => `plan created ${at}`,
  timers: { run: 'elapsed', step: 'step time', wait: 'wait time' },
  cancel: 'Cancel…',
  resume: 'Resume…',
  rollBack: 'Roll back…',
  resumeRollback: 'Resume rollback…',
  report: 'Save report…',
  nodes: (n: number) => count(n, 'node', 'nodes'),
  phases: (n: number) => count(n, 'phase', 'phases'),
  wholeCluster: 'Whole cluster',
  servers: 'Servers',
  serversHint: 'one at a time: etcd must be healthy before the next starts',
  agents: 'Agents',
  agentsHint: 'a canary first, then batches',
  wait: (host: string) => `${host} is waiting for`,
  andMore: (n: number) => `and ${n} more`,
  working: (title: string) => `${title}:`,
  lastStatus: (reason: string) => `last status: ${reason}`,
  lastStatusSentence: (reason: string) => (reason === '' ? '' : `Last status: ${reason}`),
  between: 'Starting the next step…',
  doneIn: (duration: string) => `All phases done in ${duration}.`,
  unchangedIn: (duration: string) => `No changes were needed. Checked in ${duration}.`,
  needsAttention: 'The rollback stopped.',
  rollingBack: (title: string) => `Rolling back "${title}":`,
  rollingBackBetween: 'Rolling back: starting the next step…',
  cancelled: 'Cancelled as requested. Completed steps are kept.',
  paused: 'Paused as requested. Resume to continue; completed steps are not repeated.',
  rolledBack: 'This run was rolled back.',
  interrupted: 'Muster exited during this run. You can resume it.',
  notes: 'Notes',
  results: 'Results',
  notesNone: 'No notes.',
  notesNoneHint: 'Waits, errors and findings appear here.',
  checksPassed: (n: number) => `${count(n, 'check', 'checks')} passed`,
  waitingTitle: (host: string) => `${host} is waiting`,
  failedTitle: (host: string, phase: string) => `${host} failed in "${phase}"`,
  rollbackFailedTitle: (host: string, phase: string) => `Rollback of ${host} failed in "${phase}"`,
  interruptedTitle: (host: string, phase: string) => `${host} was interrupted in "${phase}"`,
  waitsFor: (condition: string) => `Waiting for ${condition}.`,
  evidence: 'Evidence',
  attempt: (n: number) => `attempt ${n}`,
  stepsDone: (done: number, of: number) => `${done} of ${of} steps done`,
  cellLabel: (host: string, phase: string, state: string, duration: string) =>
    `${host}, ${phase}: ${state}${duration === '' ? '' : `, ${duration}`}`,
  matrix: 'Phases and nodes',
  cluster: 'cluster',
  toFleet: 'Back to the fleet',
  pause: {
    button: 'Pause…',
    requested: 'Pausing…',
    title: (cluster: string) => `Pause the run on ${cluster}?`,
    body: 'The current steps finish, then the run pauses until you resume it. Completed steps are not repeated.',
    pause: 'Pause after current steps',
  },
  gauge: {
    now: (duration: string) => `phase time ${duration}`,
    usual: (min: string, max: string) => `usually ${min} to ${max}`,
    unknown: 'no estimate yet',
    timeout: (duration: string) => `timeout ${duration}`,
  },
  collapse: {
    action: (all: boolean) => (all ? 'Collapse completed phases' : 'Show all phases'),
    passed: 'done',
    expand: 'expand',
    range: (n: number) => `1–${n}`,
    done: (done: number, of: number) => `${done} of ${of}`,
    cell: (host: string, phases: string, done: string) => `${host}, phases ${phases}: ${done}, expand`,
    rows: (n: number) => `${n} nodes done`,
    palette: (all: boolean) => (all ? 'Run: collapse completed phases' : 'Run: show all phases'),
  },
  block: {
    name: (first: string, last: string) => `${first} … ${last}`,
    more: (n: number) => `+${n}`,
    done: (done: number, of: number) => `${done}/${of}`,
  },
  reportDialog: {
    title: (cluster: string) => `Save the run report for ${cluster}`,
    cancel: 'Cancel',
    formats: { html: 'HTML', markdown: 'Markdown', pdf: 'PDF' },
    descriptions: {
      html: 'A single file for any browser, light or dark. Works offline.',
      markdown: 'Plain text for a ticket or a wiki.',
      pdf: 'For printing and archiving.',
    },
    save: (format: string) => `Save report as ${format}`,
  },
  expected: (min: string, max: string) => (min === max ? `usually ${min}` : `usually ${min} to ${max}`),
} as const;

export const cancelText = {
  title: (cluster: string) => `Cancel the run on ${cluster}?`,
  body: 'Let the current steps finish, or cancel them on the hosts now. Completed steps are kept, and you can resume the run later. Nothing is rolled back.',
  rollbackBody:
    'You can let the current steps finish, or cancel them now. Steps that are already rolled back stay rolled back. You can resume the rollback later.',
  keepRunning: 'Keep running',
  soon: 'Cancel after current steps',
  now: 'Cancel now',
} as const;

export const resumeText = {
  loading: 'Comparing the plan with the current settings…',
  at: (phase: string, n: number, of: number) => `Resumes at phase ${n} of ${of}: ${phase}.`,
  step: (step: string) => `First step: ${step}.`,
  progress: (done: number, total: number) =>
    `${done} of ${total} steps are done and will not be repeated. Hosts are checked again.`,
  onlyEnd: 'All steps are done. Resuming only saves the result of the run.',
  uninstalls: (cluster: string) => `This uninstalls cluster ${cluster} and deletes its data`,
  uninstallsBody: 'It cannot be rolled back. Hosts left to uninstall:',
  changes: {
    'site-file': "The site's settings have changed",
    version: 'The Muster version has changed',
    laptop: 'The run was started on another laptop',
  },
  accept: 'Resume with the old plan anyway',
  safe: 'Completed steps are not repeated.',
  open: (n: number) => `Accept ${count(n, 'change', 'changes')} first.`,
  starting: 'Starting…',
  cancel: 'Cancel',
  start: 'Resume',
  uninstall: 'Uninstall',
} as const;

const ONLY_FAILED = 'Only failed hosts';

export const rollbackText = {
  title: (cluster: string) => `Roll back the run on ${cluster}?`,
  nothingYet: 'rollback not started yet',
  loading: 'Listing what this run changed…',
  scopes: {
    legend: 'Rollback scope',
    onlyFailedName: ONLY_FAILED,
    onlyFailed: (hosts: readonly string[]) => `${ONLY_FAILED}: ${hosts.join(', ')}`,
    onlyFailedHint: 'Other hosts are not changed.',
    all: 'The whole run',
    allHint: 'All changes from this run. Anything that existed before is kept.',
  },
  list: 'Steps to roll back',
  listEmpty: 'This run changed nothing that can be rolled back',
  order: 'last step first',
  actions: { undo: 'to roll back', nothing: 'kept', irreversible: 'kept, cannot be rolled back' },
  kept: 'kept',
  batchSeparator: ', then ',
  removes: (cluster: string) => `This removes cluster ${cluster}`,
  removesBody: 'This run created the cluster. Rolling it back deletes the cluster with all its data.',
  evidence: 'Evidence is kept',
  evidenceBody:
    'Before the rollback, Muster saves evidence on this laptop: the run log, and each host’s journal and configuration (without secrets).',
  ifFails: 'If a step fails',
  ifFailsBody: 'The rollback stops and shows how to fix the problem. You can then resume it.',
  typeName: (cluster: string) => `To confirm, type the cluster name (${cluster}):`,
  starting: 'Locking the cluster and saving the evidence…',
  after: {
    all: 'This run cannot be resumed afterwards.',
    'only-failed': 'This run can be resumed afterwards.',
  },
  cancel: 'Cancel',
  start: (steps: number) => (steps === 0 ? 'Roll back' : `Roll back ${count(steps, 'step', 'steps')}`),
} as const;

/** The quick fix button of a note: its label, and the hint next to it. */
export const fixText = {
  labels: {
    contact: 'Verify host keys…',
    secrets: 'Enter secrets…',
    host: 'Edit host settings',
    topology: 'Edit roles',
    without: 'Continue without this host…',
    'new-cluster': 'Confirm a new cluster…',
  },
  hints: {
    contact: 'To verify a key, you compare its fingerprint with the one on the host.',
    secrets: 'Secrets stay on this laptop. No host is changed.',
    host: 'Edits go into the topology draft. No host is changed.',
    topology: 'Edits go into the topology draft. No host is changed.',
    without: 'This works only if the host is unreachable.',
    'new-cluster': 'Do not confirm if an earlier cluster with this name still exists.',
  },
} as const;

/** Continuing without unreachable hosts. */
export const withoutText = {
  title: (hosts: readonly string[]) => `Continue without ${hosts.join(', ')}?`,
  body: 'All remaining steps on these hosts are skipped. Muster first checks that each host is unreachable.',
} as const;

/** Creating a cluster that may already exist on one of the hosts. */
export const createClusterText = {
  title: (cluster: string) => `Create ${cluster} as a new cluster?`,
  body: 'A cluster with this name might already exist; the finding says why. If it does, and the new cluster has the same join address, the old nodes join the new cluster and lose their data.',
  start: 'Confirm and resume',
} as const;

/** The body of a system notification about a run that has no error; null if the status needs no notification. */
export const notificationText: Readonly<Record<RunStatus, string | null>> = {
  running: null,
  'rolling-back': null,
  done: 'All phases are done.',
  unchanged: 'No changes were needed.',
  'rolled-back': 'The rollback is done.',
  cancelled: 'You can resume the run.',
  paused: 'Resume the run to continue.',
  stopped: 'You can resume the run.',
  interrupted: 'You can resume the run.',
  'needs-attention': 'The rollback stopped.',
};
