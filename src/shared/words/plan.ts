import { count } from './grammar.ts';
import { dryRunStatusText } from './status.ts';

export const planText = {
  title: 'Plan',
  heading: (operation: string, cluster: string) => `${operation}: cluster ${cluster}`,
  operationList: 'Operation',
  planned: (at: string) => `plan created ${at}`,
  creating: 'Creating the plan and verifying the bundle…',
  comparing: 'Comparing the hosts with the desired state, and verifying the bundle…',
  summary: (phases: number, steps: number) =>
    `${count(phases, 'phase', 'phases')} · ${count(steps, 'step', 'steps')}`,
  phases: 'Phases',
  where: (n: number) => (n === 0 ? 'cluster' : count(n, 'node', 'nodes')),
  oneByOne: 'one at a time',
  batches: (n: number) => `${n} batches`,
  reversal: {
    reversible: 'can be rolled back',
    nothing: 'changes nothing',
    irreversible: 'cannot be rolled back',
  },
  rollback: 'Rollback',
  noReturn: (title: string) =>
    `No rollback from here on: "${title}" and later phases delete data permanently.`,
  skipped: 'skipped',
  pauses: 'pauses before this phase',
  pauseBefore: 'Pause before this phase',
  skip: 'Skip this phase',
  reason: 'Reason (saved with the run and in the report)',
  onboardHint: 'To also check the network, storage and monitoring of the new nodes, use Onboard.',
  switchToOnboard: 'Plan onboarding',
  pauseBetween: 'Pause after each batch',
  fix: 'Fix missing prerequisites',
  fixHint:
    'On the new hosts, installs open-iscsi and the NFS client, and starts iscsid, if Longhorn needs them.',
  restart: 'Restart the services',
  restartHint: (isLimited: boolean) =>
    `On ${isLimited ? 'the selected hosts' : 'all hosts'}, one server at a time. Pods keep running.`,
  quorum: {
    reason: 'Reason for overriding the quorum check',
    hint: 'The API is down while a server restarts. The reason is saved in the report.',
    warning: 'etcd will lose quorum while the server restarts.',
  },
  drain: {
    force: 'Force the drain',
    forceHint:
      'Deletes emptyDir data, local volumes and pods that have no controller. After the timeout, ignores PodDisruptionBudgets and deletes the remaining pods.',
    timeout: 'Drain timeout per node',
  },
  changes: {
    nodes: (n: number) => count(n, 'node', 'nodes'),
    none: 'No changes',
    noneBody: 'The hosts, their configuration and the cluster match the desired state.',
    noneInLimit: 'The selected hosts match the desired state. The others may differ.',
    blocked: 'Nothing can be applied until the blockers are fixed. See the findings.',
    mayDiffer: 'Nothing to apply. The findings list differences that Muster cannot fix or could not check.',
    more: (n: number) => `and ${n} more`,
    moreRows: (n: number) => `Show ${count(n, 'more change', 'more changes')}`,
    fewer: 'Show fewer',
  },
  /** A longer list would push the Start button out of view. Each removal has its own row under "Changes". */
  removes: (nodes: readonly string[], cluster: string) =>
    `This removes ${nodes.length > 6 ? `the ${nodes.length} nodes listed under "Changes"` : nodes.join(', ')} from ${cluster}. Data on a removed node is lost.`,
  limit: {
    enable: 'Change only selected hosts',
    hosts: 'Hosts to change',
    select: { server: 'Select servers', agent: 'Select agents' },
    clear: 'Clear',
    others: 'Preflight still runs on all hosts.',
  },

  findings: 'Findings',
  findingCount: (blocks: number, warns: number) =>
    `${count(blocks, 'blocker', 'blockers')} · ${count(warns, 'warning', 'warnings')}`,
  noFindings:
    'No problems found so far. Hosts have not been checked yet: start a dry run, or let preflight check them.',
  noFindingsAfterCheck: 'No problems found.',
  votes: {
    title: 'Quorum during the run',
    columns: { when: 'when', votes: 'voters', quorum: 'quorum', mayFail: 'can fail' },
    now: 'now',
    joins: (host: string) => `${host} joins`,
    leaves: (host: string) => `${host} leaves`,
    danger: 'needs every voter',
    noTolerance: (when: string) =>
      `After ${when}, every healthy voter must stay up. If one fails, etcd loses quorum.`,
    dangerBody: (host: string) =>
      `After ${host} joins, both servers must stay up until a third server is a voter. If either fails, etcd loses quorum.`,
  },
  time: {
    title: 'Estimated time',
    unknown: 'Unknown: no similar run has finished on this laptop yet.',
    range: (range: string, runs: number) =>
      `${range}, based on ${count(runs, 'earlier run', 'earlier runs')}.`,
    takes: (range: string) => `takes ${range}`,
    between: (min: string, max: string) => `${min} to ${max}`,
  },

  dryRun: {
    title: 'Dry run',
    start: 'Start dry run',
    again: 'Repeat dry run',
    stop: 'Stop dry run',
    none: 'A dry run logs in to the hosts and shows what each step would change. It changes nothing.',
    phase: (number: number, title: string) => `Phase ${number}: ${title}`,
    stamp: (at: string) => `checked ${at}, read-only`,
    incomplete: (at: string) => `incomplete ${at}`,
    stopped: (at: string) => `stopped ${at}`,
    wouldFail: (steps: number, findings: number) =>
      steps === 0 ? count(findings, 'blocker', 'blockers') : `${count(steps, 'step', 'steps')} would fail`,
    running: (duration: string) => `checking, ${duration}`,
    summary: (n: { unchanged: number; wouldChange: number; unknown: number }) =>
      `${n.wouldChange} would change · ${n.unchanged} no change · ${n.unknown} unknown`,
    statuses: dryRunStatusText,
    cluster: 'cluster',
  },

  start: 'Start',
  starting: 'Checking the plan again and starting the run…',
  dryRunFailed:
    'The dry run found a problem that would stop this run. If you start anyway, hosts may be changed before the run fails.',
  safe: 'Muster changes only what is needed.',
  noPlan: 'No plan could be created. Fix the error above.',
  busy: 'Another run is in progress on this cluster. Wait for it to finish.',
  blocked: 'Fix the blockers before you start.',
  updating: 'Updating the plan…',
  reasonMissing: 'Enter a reason for skipping the phase before you start.',
  typeName: (warning: string) => `${warning} To confirm, type the cluster name:`,
  cancel: 'Cancel',
  save: 'Save as text',
  noCluster: 'This cluster was not found on this laptop.',
  refusedTitle: (cluster: string) => `The run on ${cluster} did not start`,
  backToPlan: 'Back to the plan',
} as const;
