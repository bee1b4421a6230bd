import type { DryRunSummary } from '../model/dry-run.ts';
import { count } from './grammar.ts';
import { dryRunStatusText } from './status.ts';

const TIME_FORMATS = '2026-12-24, 2026-12-24T18:30 (UTC), or an age such as 30m, 12h, 7d';
const LIMIT = 'maximum number of rows';

/** The text of `--help`. */
export const help = {
  program: 'Install and manage RKE2 and K3s clusters on Linux hosts over SSH, without internet access.',
  home: "data directory (default: MUSTER_HOME, or the user's data directory)",
  json: 'print one JSON object per line instead of text',
  verbose: 'show every task, and stack traces of internal errors',
  footer: `Exit codes:
  0  done, paused or no change       5  cannot reach or log in to a host
  1  internal error                  6  cannot use the database
  2  invalid options or site file    7  invalid bundle
  3  preflight found a blocker     130  cancelled
  4  the run failed (to continue, run \`muster resume\`)

To start, run \`muster check site.yaml\`, then \`muster up site.yaml\`.
For the options of a command, run \`muster COMMAND --help\`.`,

  /** Options that several commands have. */
  options: {
    cluster: 'cluster to use, if the site file has more than one',
    accept:
      'accept new or changed settings in the site file without a prompt (repeatable); <kind> is hosts, host-keys, logins or clusters. To print the exact options, run `echo | muster check site.yaml`',
    pauseBefore:
      'pause before this phase, such as preflight (repeatable); if the name is invalid, the error lists the valid phases',
    pauseBetween: 'pause after each batch that changed hosts',
    skip: 'skip an optional phase; the reason is saved with the run (repeatable)',
    limit:
      'change only these hosts (comma-separated names, "servers" or "agents"); all hosts are still checked',
    dryRun: 'show the changes with diffs, but do not make them',
    without: 'continue without this unreachable host (repeatable)',
    newCluster:
      "create a new cluster even if one might already exist, for example on a host skipped with --without. The existing cluster's data can be lost. <name> is the cluster's name, as confirmation",
    yes: "the cluster's name, to confirm without a prompt",
    remove:
      'allow Muster to drain and remove these nodes (comma-separated); also needed to change the role of a node',
    force:
      'when draining, delete local data, and delete pods that have no controller; after the drain timeout, ignore PodDisruptionBudgets',
    fix: 'install open-iscsi and the NFS client, and start iscsid, on new hosts where Longhorn needs them',
    drainTimeout: 'time limit for draining one node (default: 600)',
    etcdMember: 'remove the named etcd members; they must have no node and must not be in the site file',
    overrideQuorum: 'restart servers even if etcd would lose quorum; your reason is saved in the report',
    watchJoin: 'wait while cloud-init or other tooling joins the new agents, then take them over',
    savedCluster: 'cluster to use, if there is more than one',
  },

  remove:
    'drain nodes, remove them from the cluster and clean their hosts; they stay in the site as spare hosts',
  replace: {
    command: 'replace a node with a spare host, or reinstall it',
    with: "the spare host that takes over the node's role, labels and taints (default: reinstall the node)",
  },
  restart: 'restart RKE2 or K3s on these nodes (default: all), servers one at a time; pods keep running',

  open: 'open the desktop app, or the browser if the desktop app cannot run; downloads Electron once if it is missing',
  plan: 'show the plan and the preflight findings; saves the site on this laptop, but changes no hosts',
  check: {
    command:
      'run the preflight checks and write a report; saves the site on this laptop, but changes no hosts',
    report: 'path of the report, without the file extension',
  },
  resume: {
    command: 'resume a run (default: the latest run of the cluster); first shows why it stopped',
    accept: (changes: readonly string[]) =>
      `resume with the old plan even if the site file, the Muster version or the laptop has changed; one of: ${changes.join(', ')} (repeatable)`,
    yes: "the cluster's name, to resume an uninstall without a prompt",
  },
  rollback: {
    command: 'roll back the changes of a run; lists them and asks for confirmation',
    onlyFailed: 'roll back only the hosts that failed',
    to: 'roll back only the phases after this one, such as join-servers',
    force:
      'remove joined nodes even if that deletes their local volumes, emptyDir data or pods without a controller',
    dryRun: 'check the hosts and show what would be rolled back; changes nothing',
  },

  status: 'show the saved status of all clusters; connects to hosts only with --live',
  kubeconfig: {
    command: 'print or save the admin kubeconfig of a cluster',
    out: 'save it to a new file that only you can read',
    merge:
      'add it as a context to ~/.kube/config (or KUBECONFIG, or the file in --out); other entries are kept',
    context: "name of the context (default: the cluster's name)",
  },
  inventory: 'print the Ansible inventory of a cluster, without secrets',
  import: {
    command:
      'print a site file made from an Ansible inventory, /etc/hosts, DHCP leases, k0sctl.yaml or CSV; lists what was skipped',
    out: 'save the site file to this new file',
    site: "name of the site (default: the cluster's name)",
    cluster: 'name of the cluster (default: from the files, or "main")',
    version: 'RKE2 or K3s release of the cluster (default: from the files)',
    user: 'SSH user for hosts that have none',
    key: 'private key for hosts that have no key or password (default: ssh-agent)',
  },
  export: 'print a site as a site file, without secrets',
  unlock: 'show who has locked a cluster, and release a stale lock; asks for confirmation',

  runs: { command: 'list runs and their results, newest first', limit: LIMIT },
  show: 'show the phases and steps of a run (default: the latest run)',
  logs: {
    command:
      'print the log of a run (default: the latest run), or a log of a host (default: its system journal)',
    follow: 'keep printing new lines; for a run, until it ends, even if another process started it',
    unit: 'for a host, show the journal of this systemd unit, or the log of kubelet or containerd',
    pod: 'for a host, show the logs of all containers of this pod; works without the Kubernetes API',
    boot: 'for a host, show the messages of the kernel and systemd since the last boot',
    previousBoot: 'for a host, show the end of the journal before the last boot',
    list: 'for a host, list the units and pods that have a log',
    lines: 'for a host, the number of lines (default: 200, or 5000 with --boot); for a pod, per container',
    node: 'for a run, show only lines for this node',
    phase: 'for a run, show only lines for this phase, such as join-servers',
    level: 'for a run, the lowest log level to show',
  },
  supportBundle: {
    command: "save a cluster's settings, latest runs and host logs in a ZIP file, without secrets",
    out: 'path of the new ZIP file',
    offline: 'do not connect to the hosts',
  },
  report: {
    command: 'write the report of a run (default: the latest run)',
    format: 'file format',
    out: 'output file; an existing file is overwritten',
  },
  audit: {
    command: 'show the audit trail, newest first; [name] is a cluster, host, run or site',
    timeFormats: TIME_FORMATS,
    since: `start time: ${TIME_FORMATS}`,
    until: 'end time; a date includes that whole day',
    action: 'show only actions that contain this text, such as "terminal"',
    result: 'show only entries with this result',
    limit: LIMIT,
  },

  bundle: {
    group: 'verify RKE2 and K3s bundles',
    verify: 'check every file in a bundle directory',
    version: 'the release, such as v1.36.4+rke2r1, if it cannot be read from the files',
    trust: 'trust the checksums in a file; get the file from a different source than the bundle',
    remove: 'stop trusting these checksums',
  },
  secret: {
    group: 'save or delete secrets in the database',
    set: 'encrypt and save a secret that the site file marks as "stored", or a registry password; reads it from a prompt or stdin',
    delete: 'delete a stored secret',
    kind: 'type of secret',
    name: '[<site>/]<login>, as named under "credentials" in the site file; for a registry or a setting, [<site>/]<cluster>/<name>',
  },
  vault: {
    group: 'show or change how stored secrets are protected',
    status: 'show what can decrypt the stored secrets',
    passphrase: 'set or remove the passphrase for stored secrets',
    set: 'set or change the passphrase (from a prompt or stdin), and delete vault.key',
    keepKeyFile: 'keep vault.key, so that scripts can run without the passphrase',
    remove: 'remove the passphrase and use a key file (vault.key) instead',
  },
  db: {
    group: 'back up or verify the database',
    backup:
      'write a complete copy of the database; copying muster.db by hand misses the data in muster.db-wal',
    verify: 'check the integrity, references and saved JSON of the database',
  },
  serve: {
    command: 'serve the app to a browser on this laptop',
    port: 'loopback port; 0 picks a free port',
    readOnly: 'refuse every change to the database and the hosts, and open no terminals',
  },
} as const;

export const interruptText = {
  stopSoon: 'Cancelling after the current steps. Press Ctrl-C again to cancel them now.',
  stopNow: 'Cancelling now. Press Ctrl-C again to exit immediately.',
  shutdown: 'Shutdown requested. Cancelling now.',
} as const;

export const confirmText = {
  prompt: 'Type the cluster name to confirm: ',
  noTerminal: 'Cannot ask for confirmation without a terminal.',
  addYes: (cluster: string) => `To confirm, add \`--yes ${cluster}\`.`,
  wrongName: 'The name does not match. Nothing was changed.',
  newCluster:
    'If you are sure that no earlier cluster with this name still exists, type the name to create a new one. To cancel, press Enter: ',
  irreversible: 'This cannot be rolled back.',
  notInstalledHere: 'not installed from this laptop: make sure that this is the right host',
  skippedEarlier: 'skipped by an earlier run; will be uninstalled too if it is reachable',
  skipped: (hosts: readonly string[]) =>
    `Skipped: ${hosts.join(', ')}. Nothing is removed from these hosts. If they are still up, RKE2 or K3s keeps running on them.`,
} as const;

/** `site` is the site file and its options, as they are typed. */
export const preflightText = {
  heading: (cluster: string, summary: string) => `Preflight for ${cluster}: ${summary}`,
  findings: 'Findings:',
  blocked: (site: string) => `Fix the blockers above, then run \`muster check ${site}\`.`,
  passed: (site: string) => `To apply the site file, run \`muster up ${site}\`.`,
} as const;

export const runEndText = {
  without: (hosts: readonly string[]) =>
    `Continuing without ${hosts.join(', ')}: all steps on ${hosts.length === 1 ? 'this host' : 'these hosts'} are skipped.`,
  continueWithout: (hosts: readonly string[], command: string) =>
    `To continue without ${hosts.join(', ')}, run \`${command}${hosts.map((host) => ` --without ${host}`).join('')}\`.`,
  skipPhase: (title: string, phaseId: string, command: string) =>
    `To skip "${title}", run \`${command} --skip ${phaseId}=REASON\`.`,
  report: (path: string) => `Report: ${path}`,
  /** `where` is a phrase such as `before "Join servers"`. */
  paused: (where: string) => `Paused ${where}, as requested.`,
  resume: (command: string) => `To continue, run \`${command}\`. Completed steps are not repeated.`,
  noChangesOnReachable: 'No changes on the reachable hosts.',
  skipped: (hosts: readonly string[]) => `Skipped unreachable hosts: ${hosts.join(', ')}.`,
} as const;

export const resumeText = {
  accepted: (name: string, change: string) => `Accepted (${name}): ${change}`,
  status: (status: string, reason: string) => `Status: ${status}. ${reason}`,
  paused: 'The pause was requested.',
  interrupted: (pid: number, host: string) => `Process ${pid} on ${host} exited before the run finished.`,
  partlyRolledBack: 'Some of its steps were rolled back.',
  allDone: 'All steps are done. Resuming only saves the result of the run.',
  progress: (done: number, total: number) =>
    `${done} of ${total} steps are done and will not be repeated. Hosts are checked again.`,
  position: (phase: string, step: string) => `Resuming at ${phase}: ${step}.`,
  uninstalls: (cluster: string) => `This run uninstalls cluster ${cluster}.`,
  uninstallWarning: (cluster: string) =>
    `Resuming UNINSTALLS cluster ${cluster} and deletes its data. Remaining hosts:`,
} as const;

export const rollbackText = {
  heading: (runId: string, about: string, cluster: string) =>
    `Rollback plan for run ${runId} (${about}) of cluster ${cluster}:`,
  forced: 'The drain is forced: local volumes and other data on the nodes that leave are deleted.',
  unchanged: (runId: string) => `Nothing to roll back: run ${runId} changed nothing.`,
  nothingLeft: (runId: string) =>
    `Nothing to roll back: run ${runId} has no changes that can be rolled back.`,
  earlierRun: 'To roll back an earlier run, find its id with `muster runs`, then run `muster rollback RUN`.',
  deletesCluster: (cluster: string) =>
    `This run created cluster ${cluster}. Rolling it back DELETES THE CLUSTER with all its data.`,
  confirm: (steps: number) =>
    `Steps to roll back: ${steps}. Everything that existed before this run is kept.`,
  dryRunSummary: (n: { wouldRollBack: number; unchanged: number; unknown: number }) =>
    `Steps: ${n.wouldRollBack} to roll back, ${n.unchanged} no change, ${n.unknown} unknown. Nothing was changed.`,
  afterDryRun: 'To roll back, run the same command without `--dry-run`.',
  done: (runId: string) => `Run ${runId} is rolled back.`,
  partlyDone: (runId: string, cluster: string) =>
    `Run ${runId} is partly rolled back. To apply its changes again, run \`muster resume ${cluster}\`. To roll back the rest, run \`muster rollback ${runId}\`.`,
} as const;

export const dryRunText = {
  status: dryRunStatusText,
  heading: (operation: string, cluster: string) =>
    `Dry run: ${operation} ${cluster}. Nothing will be changed.`,
  sameDiff: (host: string) => `(same diff as on ${host})`,
  mayDiffer:
    'Nothing to apply. The findings above list differences that Muster cannot fix or could not check.',
  nothingToDo: (steps: number) => `Nothing to do: no change in ${count(steps, 'step', 'steps')}.`,
  summary: ({ wouldChange, unknown, unchanged }: DryRunSummary) => {
    const parts = [
      wouldChange > 0 && `${wouldChange} ${dryRunStatusText['would-change']}`,
      unknown > 0 && `${unknown} ${dryRunStatusText.unknown}`,
      unchanged > 0 && `${unchanged} ${dryRunStatusText.unchanged}`,
    ];
    return `${count(wouldChange + unknown + unchanged, 'step', 'steps')}: ${parts.filter(Boolean).join(', ')}.`;
  },
  hostKeysNotSaved: 'A dry run does not save host keys. The next command asks you to verify them again.',
  apply: 'To apply the changes, run the same command without `--dry-run`.',
} as const;

export const vaultText = {
  doNotForget: 'If you forget the passphrase, the stored secrets are lost and have to be entered again.\n',
  newPassphrase: 'New passphrase: ',
  repeatPassphrase: 'Repeat the passphrase: ',
  passphrase:
    'Passphrase: requested when a command needs a secret. It also decrypts a backup on another laptop.',
  keychain: 'System keychain: used by the desktop app.',
  keyFile: (path: string) => `Key file ${path}: anyone who can read this file can read the secrets.`,
  noSecrets: 'No secrets are stored yet.',
  heading: 'The stored secrets can be decrypted with:',
  oldKeyFile: (path: string) =>
    `The old key file ${path} could not be deleted. Delete it yourself: it can decrypt older copies of the database.`,
  setPassphrase: 'To set a passphrase, run `muster vault passphrase set`.',
  enterSecret: (kind: string, name: string) => `Enter the secret for ${name} (${kind}): `,
  saved: (kind: string, name: string) => `Encrypted and saved the secret for ${name} (${kind}).`,
  deleted: (kind: string, name: string) => `Deleted the secret for ${name} (${kind}).`,
  keyFileWarning: (path: string) =>
    `The stored secrets are encrypted with the key file ${path}. Anyone who can read this file can read the secrets.\n`,
  protect: 'To protect them with a passphrase, run `muster vault passphrase set`.\n',
} as const;

export const dbText = {
  backedUp: (path: string) =>
    `Backed up to ${path}. To use it on another laptop, copy it into Muster's data directory there as muster.db.`,
  noSecrets: 'It contains no stored secrets.',
  needsPassphrase: 'Your passphrase decrypts its stored secrets.',
  needsKeyFile: (path: string) =>
    `Its stored secrets need the key file. To restore them, copy ${path} into that data directory too. Until then, keep the key file and the backup in different places.`,
  needsKeychain:
    'Its stored secrets can be decrypted only on this laptop. To change that, set a passphrase in the desktop app ("Secrets" at the bottom of the window), then back up again.',
  noProblems: 'No problems found in the database.',
  problems: (problems: string) => `The database has ${problems}:`,
  restore:
    '  -> Unreadable rows are kept unchanged. If you need their data, restore a backup made with `muster db backup`.',
} as const;

export const clusterText = {
  none: 'No clusters yet. Write a site file, then run `muster up site.yaml`.',
  cleanup: (what: string) => `  To clean up: ${what}`,
  kubeconfigMerged: (context: string, path: string) => `Saved context ${context} in ${path}.`,
  switchContext: (context: string, path: string | null) =>
    `To use it, run \`kubectl ${path === null ? '' : `--kubeconfig "${path}" `}config use-context ${context}\`.`,
  kubeconfigSaved: (path: string) => `Saved to ${path}. Only you can read it.`,
} as const;

export const lockText = {
  unknown: (servers: string) => `Lock status unknown on unreachable servers: ${servers}.`,
  notLocked: (cluster: string) => `Cluster ${cluster} is not locked.`,
  unlocked: (cluster: string) => `Cluster ${cluster} is unlocked.`,
  changed: (servers: string, cluster: string) =>
    `The lock changed while Muster was releasing it. Released on: ${servers}. To see the current lock, run \`muster unlock ${cluster}\`.`,
  lockedBy: (cluster: string, owner: string) => `Cluster ${cluster} is locked by ${owner}.`,
  servers: (servers: string) => `Locked servers: ${servers}.`,
  stale:
    'The lock is stale: its run has probably ended. Release it only after you have made sure that no run is active on that laptop.',
  active: 'The lock is being renewed: a run is active. Releasing the lock stops that run.',
} as const;

export const serveText = {
  open: (url: string) => `Open ${url}`,
  hint: 'The link works only once. Press Ctrl-C to stop the server.',
} as const;

export const bundleText = {
  removed: (checksums: number) => `Checksums removed: ${checksums}.`,
  trusted: (files: string) =>
    `Trusted: ${files}. A bundle is rejected if one of these files has a different checksum.`,
  verify: 'To check a bundle, run `muster bundle verify DIRECTORY`.',
} as const;

export const hostKeyText = {
  heading: (host: string, address: string, port: number) =>
    `Verify the host key of ${host} (${address}:${port}).`,
  key: (type: string, fingerprint: string) => `  The host presents the ${type} key ${fingerprint}`,
  onConsole: (command: string) => `  On the host's console, run: ${command}`,
  instruction: (length: number) =>
    `  Type the first ${length} characters after "SHA256:". Spaces and case are ignored; 0 matches O, and 1 matches l and I.`,
  prompt: (host: string) => `  Fingerprint of ${host} (press Enter to reject): `,
  tooShort: (length: number) => `  Too short: type at least ${length} characters.\n`,
  mismatch: (host: string) =>
    `  The fingerprint does not match the host key of ${host}. If you typed it correctly, another machine is answering at this address.\n`,
} as const;

export const trustText = {
  heading: (file: string, site: string) =>
    `${file} has new or changed settings for ${site}. If you accept them, Muster will connect to these addresses with these logins:`,
  prompt: 'Type "yes" to accept all of the above, or press Enter to reject: ',
} as const;

export const historyText = {
  noRuns: 'No runs yet. To start one, run `muster up site.yaml`.',
  processExited: 'The process for this run has exited. To continue, run `muster resume`.',
  noResults: 'No results.',
  truncated: (limit: number) => `Showing the newest ${limit} entries. To see more, increase \`--limit\`.`,
  unreadableRows:
    'These database rows cannot be read, so they are not listed above. They are kept unchanged:',
} as const;
