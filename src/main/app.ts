import { userInfo } from 'node:os';
import { join } from 'node:path';
import type { Run } from '../shared/model/run.ts';
import { exportInventory } from './ansible/inventory.ts';
import { createPlaybookRunner } from './ansible/playbook-runner.ts';
import { installedSettings } from './ansible/rewrite-settings.ts';
import { createHandlers } from './api/handlers.ts';
import { withoutChanges } from './api/read-only-mode.ts';
import type { Handlers } from './api/router.ts';
import { createBundleLibrary } from './bundles/bundle-library.ts';
import { createGit } from './git/create-git.ts';
import { createClusterAccess } from './kube/cluster-access.ts';
import { rewriteKubeconfig } from './kube/kubeconfig.ts';
import { mergeKubeconfig } from './kube/merge-kubeconfig.ts';
import { type CrashHook, noCrash } from './orchestrator/engine/crash-points.ts';
import type { CallContext } from './platform/call-context.ts';
import { systemClock } from './platform/clock.ts';
import { createLogger, type LogSink } from './platform/log.ts';
import { defaultDataDirectory, installDirectory, shippedDirectory } from './platform/resource-paths.ts';
import { appVersion } from './platform/version.ts';
import type { HostKeyDecider } from './ports/hosts.ts';
import type { SecretPrompt, SecretVault, VaultKeyControl } from './ports/secrets.ts';
import type { Stores } from './ports/stores.ts';
import { createHosts } from './remote/create-hosts.ts';
import { createClusterLocks } from './remote/lock/cluster-locks.ts';
import { createReportRenderer } from './reports/report-renderer.ts';
import { createVault } from './secrets/create-vault.ts';
import type { Keychain } from './secrets/key-storage.ts';
import { createRedactor } from './secrets/redactor.ts';
import { createVaultKey } from './secrets/vault-key.ts';
import { siteFileCodec } from './site-file/site-file-codec.ts';
import { backupDatabase } from './store/backup.ts';
import { createStores } from './store/create-stores.ts';
import type { MusterDatabase } from './store/database.ts';
import { createJournal } from './store/journal/create-journal.ts';
import { currentHolder, ownerState } from './store/lock.ts';
import { openDatabase } from './store/open-database.ts';
import { createSealedSecretStore } from './store/repositories/sealed-secret-store.ts';
import { verifyDatabase } from './store/verify.ts';
import { createTerminals, type Terminals } from './terminals/terminals.ts';
import { auditedShells, auditedVaultKey } from './use-cases/audit.ts';
import { targetsOf } from './use-cases/clusters/desired.ts';
import type { AppDeps } from './use-cases/deps.ts';
import { auditedDecider, createHostVerifier } from './use-cases/hosts/host-verifier.ts';
import { recordingDirectoryOf, targetOfNode } from './use-cases/hosts/terminal-hosts.ts';
import { missingEvents } from './use-cases/run-files/outdated-database.ts';
import { syncRunFiles } from './use-cases/run-files/run-files.ts';
import { createActiveRuns } from './use-cases/runs/active-runs.ts';
import { offeredSiteFile } from './use-cases/sites/site-file-text.ts';

export interface AppOptions {
  /** The data directory; null for the default. */
  readonly home: string | null;
  /** Opens the database without owning it, so that another process can keep writing. */
  readonly readOnly: boolean;
  /** Works on an in-memory copy of the database, so that nothing is saved. For dry runs. */
  readonly copy?: boolean;
  /** Read-only mode: the app refuses every request that could change something, and works on a copy of the database. */
  readonly refusesChanges?: boolean;
  /** Null if there is no user to ask. */
  readonly prompt: SecretPrompt | null;
  readonly decider: HostKeyDecider;
  readonly logSink: LogSink;
  /** Protects the key of the stored secrets. Only the desktop app has one. */
  readonly keychain?: Keychain | null;
  /** Called at each named crash point. Only the test entry point passes one. */
  readonly crash?: CrashHook;
}

export interface App {
  readonly deps: AppDeps;
  /** Implements the contract for the desktop and browser windows. */
  readonly handlers: Handlers;
  readonly terminals: Terminals;
  readonly vaultKey: VaultKeyControl;
  readonly database: {
    backup(ctx: CallContext, path: string): Promise<void>;
    /** One sentence for each problem. */
    verify(): Promise<readonly string[]>;
  };
  readonly rendererDirectory: string;
  /** Called when the operating system asks Muster to open a site file. The app reads it at the route `#/open`. */
  offerSiteFile(path: string): void;
  /** Stops the runs of this process, then closes the connections and the database. */
  close(): Promise<void>;
}

/** @throws MusterError from opening the database. Nothing is left open then. */
export async function createApp(requested: AppOptions): Promise<App> {
  const options = requested.refusesChanges === true ? { ...requested, copy: true } : requested;
  const home = options.home ?? defaultDataDirectory(process.env);
  const database = openDatabase({
    directory: home,
    readOnly: options.readOnly,
    copy: options.copy ?? false,
  });
  try {
    return assemble(options, home, database);
  } catch (error) {
    database.close();
    throw error;
  }
}

function openVault(options: AppOptions, home: string, database: MusterDatabase) {
  const store = createSealedSecretStore(database);
  const redactor = createRedactor();
  const keyFile = join(home, 'vault.key');
  const key = createVaultKey({ store, redactor, keyFile, keychain: options.keychain ?? null });
  const vault = createVault({ store, redactor, key, ...(options.prompt && { prompt: options.prompt }) });
  return { key, vault };
}

function assemble(options: AppOptions, home: string, database: MusterDatabase): App {
  const { key, vault } = openVault(options, home, database);
  const redact = (text: string) => vault.redact(text);
  // With sudo, this is the user who typed the command.
  const user = process.env.SUDO_USER ?? userInfo().username;
  const stores = createStores(database, { redact, user });
  const journal = createJournal(database, systemClock, { redact, user });
  const owner = currentHolder();
  // A read-only or in-memory database must not change this laptop's runs or files.
  const owns = !options.readOnly && options.copy !== true;
  const runsDirectory = join(home, 'runs');
  const runFiles = owns ? syncRunFiles({ journal, stores, vault, runsDirectory }) : null;
  if (owns) key.deleteOldKeyFile();
  if (owns) journal.reap((other) => isSameProcess(other, owner));
  const deps = createDeps({
    options,
    databasePath: database.path,
    runsDirectory,
    stores,
    vault,
    journal,
    owner,
  });
  const activeRuns = createActiveRuns(deps);
  const offered = offeredSiteFile();
  const terminals = createTerminals({
    hosts: auditedShells(deps, deps.hosts),
    clock: systemClock,
    log: createLogger({ sink: options.logSink, redact }),
    createRedactor: () => vault.createStreamRedactor(),
    targetOf: (nodeId) => targetOfNode(deps, nodeId),
    recordingDirectory: (nodeId) => recordingDirectoryOf(deps, nodeId, join(home, 'recordings')),
  });
  const vaultKey = auditedVaultKey(deps, key);
  const hostVerifier = createHostVerifier(deps);
  const about = { version: appVersion, databasePath: database.path, user: userInfo().username };
  const handlers = createHandlers({ deps, about, activeRuns, hostVerifier, offered, terminals, vaultKey });
  return {
    deps,
    handlers: options.refusesChanges === true ? withoutChanges(handlers) : handlers,
    terminals,
    vaultKey,
    offerSiteFile: offered.offer,
    database: {
      backup: (ctx, path) => backupDatabase(ctx, database, path),
      verify: async () => [
        ...verifyDatabase(database).map(({ where, what }) => `${where}: ${what}`),
        ...(await missingEvents(deps)),
      ],
    },
    rendererDirectory: join(installDirectory(), 'out', 'renderer'),
    close: async () => {
      await Promise.all([activeRuns.close(), terminals.closeAll()]);
      await deps.clusterAccess.close();
      await deps.hosts.close();
      await runFiles?.close();
      database.close();
    },
  };
}

interface DepsRequest {
  readonly options: AppOptions;
  readonly databasePath: string;
  readonly runsDirectory: string;
  readonly stores: Stores;
  readonly vault: SecretVault;
  readonly journal: AppDeps['journal'];
  readonly owner: Run['owner'];
}

function createDeps(request: DepsRequest): AppDeps {
  const { options, databasePath, runsDirectory, stores, vault, journal, owner } = request;
  const hosts = createHosts({
    vault,
    hostKeys: stores.hostKeys,
    decider: auditedDecider({ stores, clock: systemClock }, options.decider),
    clock: systemClock,
    mayDownload: options.refusesChanges !== true,
  });
  const bundles = createBundleLibrary({ bundles: stores.bundles, settings: stores.settings });
  const playbooks = createPlaybookRunner({
    packagesDirectory: join(shippedDirectory('resources', 'THIRD-PARTY.txt'), 'ansible'),
    hosts,
    redact: (text) => vault.redact(text),
  });
  return {
    stores,
    journal,
    hosts,
    playbooks,
    bundles,
    clusterAccess: createClusterAccess({ hosts }),
    createGit: (targetOf) => createGit({ hosts, targetOf }),
    locks: createClusterLocks({ hosts }),
    vault,
    siteFile: siteFileCodec,
    reports: createReportRenderer(),
    clock: systemClock,
    owner,
    ownerState: (other) => ownerState(databasePath, other),
    runsDirectory,
    logSink: options.logSink,
    crash: options.crash ?? noCrash,
    installedSettings,
    portableKubeconfig: (text, cluster, address) => rewriteKubeconfig(text, { address, name: cluster.name }),
    mergeKubeconfig,
    inventory: (cluster, nodes) => {
      const targets = targetsOf({ stores }, cluster);
      const targetOf = (node: (typeof nodes)[number]) => {
        const target = targets.get(node.id);
        if (target === undefined) throw new Error(`no route to ${node.hostname} is known`);
        return target;
      };
      const siteName = stores.sites.list().find(({ id }) => id === cluster.siteId)?.name;
      return exportInventory({
        cluster,
        siteName,
        nodes,
        targetOf,
        bundleDirectory: bundles.stagingDirectory,
      });
    },
  };
}

function isSameProcess(a: Run['owner'], b: Run['owner']): boolean {
  return a.pid === b.pid && a.host === b.host && a.startedAt === b.startedAt;
}
