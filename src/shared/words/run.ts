import type { RunStatus } from '../model/run.ts';
import { count } from './count.ts';

export const runText = {
  title: (operation: string, cluster: string) => `${operation} ${cluster}`,
  nav: 'Run',
  failedSteps: (n: number) => `${n} failed`,
  started: (at: string) => `started ${at}`,
  frozen: (at: string) => `plan frozen ${at}`,
  cancel: 'Cancel…',
  resume: 'Resume…',
  rollBack: 'Roll back…',
  rollBackOn: 'Resume rollback…',
  report: 'Save report…',
  nodes: (n: number) => count(n, 'node', 'nodes'),
  phases: (n: number) => count(n, 'phase', 'phases'),
  wholeCluster: 'Whole cluster',
  servers: 'Servers',
  serversSay: 'one at a time: the next starts when the last is Ready and a voter',
  agents: 'Agents',
  agentsSay: 'one proves the path, then batches',
  wait: (host: string) => `Waiting for ${host}:`,
  andMore: (n: number) => `and ${n} more`,
  working: (title: string) => `${title}:`,
  thenStops: 'then the run stops here and asks',
  lastSeen: (reason: string) => `last seen: ${reason}`,
  lastSeenUpper: (reason: string) => (reason === '' ? '' : `Last seen: ${reason}`),
  between: 'Between two steps.',
  doneIn: (span: string) => `Every phase is verified, in ${span}.`,
  unchangedIn: (span: string) => `Everything held already; no host was touched. Looked for ${span}.`,
  needsAttention: 'The rollback stopped.',
  undoing: (title: string) => `Rolling back ${title}:`,
  undoingBetween: 'Rolling back, between two steps.',
  cancelled: 'Stopped as requested. Completed steps are kept.',
  paused: 'Stands still where it was asked to. What is proved stays proved; resume goes on from here.',
  rolledBack: 'This run is rolled back.',
  interrupted: 'The process that walked this run is gone. It can be carried on.',
  notes: 'Margin notes',
  notesNone: 'No notes.',
  notesNoneSay: 'What waits, fails or was found stands here.',
  checksHeld: (n: number) => `${count(n, 'check', 'checks')} held`,
  waitingTitle: (host: string) => `${host} is waiting`,
  failedTitle: (host: string, phase: string) => `${host} failed at ${phase}`,
  undoFailedTitle: (host: string, phase: string) => `${host} was not rolled back at ${phase}`,
  interruptedTitle: (host: string, phase: string) => `${host} was cut off at ${phase}`,
  waitsFor: (what: string) => `It waits for ${what}.`,
  evidence: 'Evidence',
  attempt: (n: number) => `attempt ${n}`,
  stepsDone: (done: number, of: number) => `${done} of ${of} steps done`,
  cellLabel: (host: string, phase: string, state: string, span: string) =>
    `${host}, ${phase}: ${state}${span === '' ? '' : `, ${span}`}`,
  matrix: 'Phases and nodes',
  cluster: 'cluster',
  notFound: 'Back to the fleet',
} as const;

export const cancelText = {
  title: (cluster: string) => `Stop the run on ${cluster}?`,
  say: 'The steps under way can be finished first, or ended now, here and on the hosts. Completed steps are kept, and you can resume the run later. Nothing is rolled back.',
  sayBack:
    'The steps under way can be finished first, or ended now. Steps that are already rolled back stay rolled back. You can resume the rollback later.',
  keep: 'Keep it running',
  soon: 'Stop after the steps under way',
  now: 'Stop now',
} as const;

export const resumeText = {
  making: 'Comparing the plan with the current settings…',
  at: (phase: string, n: number, of: number) => `Continues in phase ${n} of ${of}, ${phase}.`,
  step: (step: string) => `First step: ${step}.`,
  settled: (settled: number, all: number) =>
    `${settled} of ${all} steps are done and are not repeated; hosts are checked again.`,
  onlyEnd: 'Every step is done; only the end of the run was not saved.',
  uninstalls: (cluster: string) => `This uninstalls cluster ${cluster} and deletes its data`,
  uninstallsSay: 'It cannot be undone. Hosts left to uninstall:',
  changes: {
    'site-file': 'The site file has changed',
    version: 'The Muster version has changed',
    laptop: 'The run was started on another laptop',
  },
  accept: 'Resume with the old plan anyway',
  safe: 'Completed steps are not repeated.',
  open: (n: number) => `Accept ${count(n, 'change', 'changes')} first.`,
  starting: 'Starting…',
  keep: 'Not now',
  start: 'Resume',
  uninstall: 'Uninstall',
} as const;

export const rollbackText = {
  title: (cluster: string) => `Roll back the run on ${cluster}`,
  nothingYet: 'nothing has been changed yet',
  making: 'Listing what this run changed…',
  scopes: {
    legend: 'What to roll back',
    onlyFailed: (hosts: readonly string[]) => `Only failed hosts: ${hosts.join(', ')}`,
    onlyFailedSay: 'The others stay as they are.',
    all: 'The whole run',
    allSay: 'Everything this run changed. What was there before stays.',
  },
  list: 'Steps to roll back',
  listEmpty: 'This run changed nothing that can be rolled back',
  order: 'last step first',
  verdicts: { undo: 'rolled back', nothing: 'stays', irreversible: 'stays, cannot be undone' },
  stays: 'stays',
  groups: ', then ',
  removes: (cluster: string) => `This removes cluster ${cluster}`,
  removesSay: 'This run created the cluster. Rolling it back deletes the cluster with all its data.',
  evidence: 'Evidence is kept',
  evidenceSay:
    'The journals and configurations of these hosts (without secrets) and the events of this run are saved on this laptop first.',
  ifFails: 'If a step fails',
  ifFailsSay: 'The rollback stops there and says what to do. It can be resumed.',
  typeName: (cluster: string) => `Type the name of the cluster, ${cluster}:`,
  starting: 'Locking the cluster and saving the evidence…',
  after: {
    all: 'This run cannot be resumed afterwards.',
    'only-failed': 'This run can be resumed afterwards.',
  },
  keep: 'Back to the run',
  start: (steps: number) => (steps === 0 ? 'Roll back' : `Roll back ${count(steps, 'step', 'steps')}`),
} as const;

/** What the one button of a note does. */
export const fixText = {
  does: {
    contact: 'Fix it: compare host keys…',
    secrets: 'Fix it: give the secrets…',
    host: 'Fix it: open its settings',
    topology: 'Fix it: change the roles',
    without: 'Continue without this host…',
    'new-cluster': 'Confirm a new cluster…',
  },
  touches: {
    contact: 'Nothing is pinned before you have read the key at the host.',
    secrets: 'A secret goes to the vault; no host is touched.',
    host: 'It becomes a draft of the topology; no host is touched.',
    topology: 'It becomes a draft of the topology; no host is touched.',
    without: 'Only a dead host can be skipped.',
    'new-cluster': 'Only if no earlier cluster of this name is left.',
  },
} as const;

/** Continuing without hosts that do not answer. */
export const withoutText = {
  title: (hosts: readonly string[]) => `Continue without ${hosts.join(', ')}`,
  say: 'All remaining steps there are skipped. Muster first checks that each host really does not answer.',
} as const;

/** Creating a cluster that a host may run already. */
export const createClusterText = {
  title: (cluster: string) => `Continue with ${cluster} as a new cluster`,
  say: 'An earlier cluster of this name may still exist. A second cluster at the same address takes its nodes, and their data is lost.',
  start: 'Confirm and resume',
} as const;

/** Words of a run that stands still or takes its time. */
export const runMoreText = {
  pause: {
    button: 'Pause…',
    asked: 'Pauses after this step',
    title: (cluster: string) => `Let the run on ${cluster} stand still?`,
    say: 'The steps under way are finished, then the run stands still. What is proved stays proved, and it goes on when you say so.',
    pause: 'Pause after the steps under way',
  },
  gauge: {
    now: (span: string) => `now ${span}`,
    usual: (least: string, most: string) => `usual ${least} to ${most}`,
    unknown: 'usual time not known',
    stops: (span: string) => `phase deadline ${span}`,
  },
  fold: {
    action: 'Fold passed',
    passed: 'passed',
    unfold: 'unfold',
    range: (n: number) => `1–${n}`,
    done: (done: number, of: number) => `${done} of ${of}`,
    cell: (host: string, phases: string, done: string) => `${host}, phases ${phases}: ${done}, unfold them`,
    rows: (n: number) => `${n} nodes done`,
    palette: (all: boolean) => (all ? 'Run: fold the phases that are passed' : 'Run: show every phase'),
  },
  square: {
    name: (first: string, last: string) => `${first} … ${last}`,
    more: (n: number) => `+${n}`,
    done: (done: number, of: number) => `${done}/${of}`,
  },
  report: {
    title: (cluster: string) => `Save the report of the run on ${cluster}`,
    keep: 'Not now',
    formats: { html: 'HTML', markdown: 'Markdown', pdf: 'PDF' },
    forms: {
      html: 'One file for any browser, light and dark; nothing in it is fetched.',
      markdown: 'Plain text for a ticket or a wiki.',
      pdf: 'For paper and the archive.',
    },
    save: (format: string) => `Save report as ${format}`,
  },
  expected: (least: string, most: string) =>
    least === most ? `usually ${least}` : `usually ${least} to ${most}`,
} as const;

/** The body of a system notification about a run that has no error; null if the status needs no notification. */
export const notificationText: Readonly<Record<RunStatus, string | null>> = {
  running: null,
  'rolling-back': null,
  done: 'Every phase is verified.',
  unchanged: 'Everything held already.',
  'rolled-back': 'Everything that existed before this run is kept.',
  cancelled: 'It can be resumed.',
  paused: 'It goes on when you say so.',
  stopped: 'It can be resumed.',
  interrupted: 'It can be carried on.',
  'needs-attention': 'The rollback stopped.',
};
