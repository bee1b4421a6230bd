import type { About } from '../../shared/contract/app.ts';
import { toWireError } from '../../shared/model/error.ts';
import { isoNow } from '../platform/clock.ts';
import { createListeners, type Listeners } from '../platform/listeners.ts';
import { readLicenses } from '../platform/resource-paths.ts';
import type { VaultKeyControl } from '../ports/secrets.ts';
import type { TerminalServices } from '../ports/terminals.ts';
import { adoptCluster } from '../use-cases/clusters/adopt.ts';
import { forgetCluster } from '../use-cases/clusters/forget.ts';
import { type LoginTurns, refreshLiveState } from '../use-cases/clusters/refresh-live-state.ts';
import { editProfile, editTimeouts, savedProfile } from '../use-cases/clusters/run-settings.ts';
import type { AppDeps } from '../use-cases/deps.ts';
import { addCluster, addHosts, loginChoices } from '../use-cases/hosts/add-hosts.ts';
import { openLogHost, readHostLog } from '../use-cases/hosts/host-logs.ts';
import type { HostVerifier } from '../use-cases/hosts/host-verifier.ts';
import { createLoginKeys, loginKeyStatus } from '../use-cases/hosts/login-key.ts';
import { readNodeJournal } from '../use-cases/hosts/node-journal.ts';
import { oneScanAtATime, scanForSsh } from '../use-cases/hosts/scan.ts';
import type { ActiveRuns } from '../use-cases/runs/active-runs.ts';
import { dryRun } from '../use-cases/runs/dry-run.ts';
import { reportOfRun } from '../use-cases/runs/reports.ts';
import { inspectResume, resumePreview } from '../use-cases/runs/resume.ts';
import { readRollback } from '../use-cases/runs/rollback.ts';
import { runDurations } from '../use-cases/runs/run-history.ts';
import { previewRun, requireTypedName, skippablePhases, startRequest } from '../use-cases/runs/runs.ts';
import { requiredSecrets, setSecret } from '../use-cases/secrets/required-secrets.ts';
import { editCluster, removeCluster, removeHosts } from '../use-cases/sites/edit-saved.ts';
import { saveTopology } from '../use-cases/sites/edit-site.ts';
import { siteFileName } from '../use-cases/sites/site-file-state.ts';
import type { OfferedSiteFile } from '../use-cases/sites/site-file-text.ts';
import { importPreviewedSite, previewSite } from '../use-cases/sites/site-import.ts';
import { exportSite } from '../use-cases/sites/sites.ts';
import { deleteTemplate, savedTemplates, saveTemplate } from '../use-cases/sites/templates.ts';
import { fleetSnapshot, hostDetails, type SnapshotSources } from './fleet-snapshot.ts';
import type { Handlers } from './router.ts';
import { listRuns, runSnapshot } from './run-snapshot.ts';
import {
  createNotifier,
  eventsAt,
  followAllRuns,
  followDryRun,
  followMatches,
  followRun,
  followUpdates,
} from './streams.ts';

/** The dependencies of the use cases, and the objects that live as long as the app. */
export interface HandlerDeps {
  readonly deps: AppDeps;
  readonly about: About;
  readonly activeRuns: ActiveRuns;
  readonly hostVerifier: HostVerifier;
  readonly offered: OfferedSiteFile;
  readonly terminals: TerminalServices;
  readonly vaultKey: VaultKeyControl;
}

/** Creates a handler for every entry of the contract. Call it once: all windows share the result. */
export function createHandlers(app: HandlerDeps): Handlers {
  const { deps, hostVerifier } = app;
  const saves = createListeners<string>();
  const notify = () => saves.emit(isoNow(deps.clock));
  return {
    'app.about': () => app.about,
    'app.licenses': async () => ({ text: await readLicenses() }),
    'sites.saved': ({ ctx }) => followSaves(saves, ctx.signal),
    ...readHandlers({ ...deps, connectionStatuses: hostVerifier.connectionStatuses }),
    ...siteHandlers(app, notify),
    ...hostHandlers(app, notify),
    ...runHandlers(app),
    ...terminalHandlers(app.terminals),
    ...vaultHandlers(app.vaultKey),
  };
}

/** Handlers that only read the stores and the journal. */
export function readHandlers(sources: SnapshotSources) {
  const { stores, journal } = sources;
  return {
    'app.audit': ({ input: { search, limit } }) => {
      const entries = stores.audit.list(limit + 1, { search });
      return { entries: entries.slice(0, limit), more: entries.length > limit };
    },
    'fleet.snapshot': ({ input }) => fleetSnapshot(sources, input.clusterId ?? null),
    'topology.host': ({ input }) => hostDetails(sources, input.nodeId),
    'runs.list': ({ input }) => listRuns(sources, input.clusterId, input.limit),
    'runs.snapshot': ({ input }) => runSnapshot(sources, input.runId),
    'runs.follow': ({ ctx, input: { runId, afterSequence } }) =>
      followUpdates(journal, { runId, after: afterSequence }, ctx.signal),
    'runs.events': ({ ctx, input: { runId, afterSequence } }) =>
      runId === null
        ? followAllRuns(journal, ctx.signal)
        : followRun(journal, { runId, after: afterSequence }, ctx.signal),
    'log.matches': ({ ctx, input }) => followMatches(sources, input, ctx.signal),
    'log.lines': ({ input }) => [...eventsAt(journal, input.runId, input.ranges)],
  } satisfies Partial<Handlers>;
}

function siteHandlers({ deps, offered }: HandlerDeps, notify: () => void) {
  return {
    'sites.offered': () => offered.read(),
    'sites.preview': ({ input }) => previewSite(deps, input),
    'sites.import': ({ input }) => ({ siteId: notifyAfter(notify, () => importPreviewedSite(deps, input)) }),
    'sites.secrets': ({ input }) => [...requiredSecrets(deps, input.siteId)],
    'sites.setSecret': ({ input }) => noOutput(() => setSecret(deps, input)),
    'hosts.add': ({ input }) => ({ siteId: notifyAfter(notify, () => addHosts(deps, input)) }),
    'hosts.logins': ({ input }) => [...loginChoices(deps, input.siteId)],
    'hosts.remove': ({ input }) =>
      notifyAfter(notify, () => noOutput(() => removeHosts(deps, input.nodeIds))),
    'clusters.add': ({ input }) => notifyAfter(notify, () => addCluster(deps, input)),
    async *'clusters.adopt'({ ctx, input }) {
      const adoption = await adoptCluster(ctx, deps, input);
      notify();
      yield adoption;
    },
    'clusters.forget': ({ input: { clusterId, force = false } }) =>
      notifyAfter(notify, () => noOutput(() => void forgetCluster(deps, clusterId, { force }))),
    'clusters.edit': ({ input }) => notifyAfter(notify, () => noOutput(() => editCluster(deps, input))),
    'clusters.editTimeouts': ({ input }) =>
      notifyAfter(notify, () => noOutput(() => editTimeouts(deps, input.clusterId, input.timeouts))),
    'clusters.profile': ({ input }) => savedProfile(deps, input.clusterId),
    'clusters.editProfile': ({ input }) =>
      notifyAfter(notify, () => noOutput(() => editProfile(deps, input))),
    'clusters.remove': ({ input }) =>
      notifyAfter(notify, () => noOutput(() => removeCluster(deps, input.clusterId))),
    'topology.save': ({ input }) => ({ revision: notifyAfter(notify, () => saveTopology(deps, input)) }),
    'topology.siteFile': ({ input: { siteId } }) => ({
      fileName: siteFileName(deps, siteId),
      text: exportSite(deps, siteId),
    }),
    'topology.templates': () => ({ templates: [...savedTemplates(deps)] }),
    'topology.saveTemplate': ({ input }) => noOutput(() => saveTemplate(deps, input)),
    'topology.deleteTemplate': ({ input }) => noOutput(() => deleteTemplate(deps, input.name)),
  } satisfies Partial<Handlers>;
}

function hostHandlers({ deps, hostVerifier }: HandlerDeps, notify: () => void) {
  const loginTurns: LoginTurns = new Map();
  const scan = oneScanAtATime(scanForSsh);
  const loginKeys = createLoginKeys(deps, { canPrompt: false });
  async function* notifyAtEnd<T>(items: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* items;
    } finally {
      notify();
    }
  }
  return {
    'clusters.live': ({ ctx, input }) => refreshLiveState(ctx, deps, loginTurns, input),
    'log.hostSources': async ({ ctx, input }) => (await openLogHost(ctx, deps, input.nodeId)).sources,
    'log.host': ({ ctx, input }) => readHostLog(ctx, deps, input),
    'loginKey.status': ({ input }) => loginKeyStatus(deps, input.siteId),
    'loginKey.install': ({ ctx, input }) => loginKeys.install(ctx, input.siteId),
    'loginKey.remove': ({ ctx, input }) => loginKeys.remove(ctx, input.siteId),
    'hosts.scan': ({ ctx, input }) => scan(ctx, deps, input),
    'hosts.keys': ({ ctx, input }) => notifyAtEnd(hostVerifier.keys(ctx, input.nodeIds)),
    'hosts.test': ({ ctx, input }) => notifyAtEnd(hostVerifier.test(ctx, input.nodeIds)),
    'hosts.confirmKey': ({ input }) => ({
      fingerprint: notifyAfter(notify, () => hostVerifier.confirm(input)),
    }),
    'hosts.replaceKey': ({ input }) => ({
      fingerprint: notifyAfter(notify, () => hostVerifier.replace(input)),
    }),
    'hosts.confirmList': ({ input }) =>
      notifyAfter(notify, () => [...hostVerifier.confirmList(input.nodeIds, input.text)]),
  } satisfies Partial<Handlers>;
}

function runHandlers({ deps, activeRuns }: HandlerDeps) {
  return {
    'runs.plan': ({ ctx, input }) => previewRun(ctx, deps, startRequest(input)),
    'runs.skippable': ({ input }) => [...skippablePhases(input.operation)],
    'runs.durations': ({ input }) => runDurations(deps, input.clusterId, input.operation),
    'runs.dryRun': ({ ctx, input }) =>
      followDryRun(ctx, async (onLine) => {
        const { summary, findings, error } = await dryRun(ctx, deps, startRequest(input), onLine);
        return { summary, findings: [...findings], error: error === null ? null : toWireError(error) };
      }),
    'runs.start': async ({ ctx, input: { typedName, shown, ...request } }) => {
      requireTypedName(deps, request, typedName);
      return { runId: await activeRuns.start(ctx, { ...startRequest(request), shown, typedName }) };
    },
    'runs.cancel': ({ input }) => noOutput(() => activeRuns.cancel(input.runId, input.mode)),
    'runs.resumePlan': async ({ ctx, input }) => resumePreview(await inspectResume(ctx, deps, input.runId)),
    'runs.resume': async ({ ctx, input: { runId, skip, ...confirmed } }) => {
      const reasons = new Map(skip.map(({ phaseId, reason }) => [phaseId, reason]));
      return { runId: await activeRuns.resume(ctx, { target: runId, skip: reasons, ...confirmed }) };
    },
    'runs.rollbackPlan': ({ input }) => readRollback(deps, { target: input.runId, limit: input.limit }),
    'runs.rollback': async ({ ctx, input: { runId, ...confirmed } }) => ({
      runId: await activeRuns.rollback(ctx, { target: runId, ...confirmed }),
    }),
    'runs.report': async ({ input }) => {
      const { content, ...file } = await reportOfRun(deps, input.runId, input.format);
      return { ...file, content: Buffer.from(content).toString('base64') };
    },
    'log.nodeJournal': ({ ctx, input }) => readNodeJournal(ctx, deps, input),
  } satisfies Partial<Handlers>;
}

export function terminalHandlers(terminals: TerminalServices) {
  const decode = (text: string) => Buffer.from(text, 'base64');
  return {
    'terminals.list': () => [...terminals.list()],
    'terminals.open': ({ input }) => terminals.open(input.nodeId, input.size),
    'terminals.output': ({ ctx, input }) => terminals.output(input.id, ctx.signal),
    'terminals.write': async ({ input }) => ({
      refused: await terminals.write(input.ids, decode(input.data)),
    }),
    'terminals.resize': ({ input }) => noOutput(() => terminals.resize(input.id, input.size)),
    'terminals.reconnect': ({ input }) => noOutput(() => terminals.reconnect(input.id)),
    'terminals.close': ({ input }) => noOutput(() => terminals.close(input.id)),
    'terminals.record': ({ input }) => terminals.record(input.id, input.on),
    'terminals.send': ({ ctx, input: { id, ...file } }) => terminals.send(ctx, id, file),
    'terminals.sendChunk': ({ input }) =>
      noOutput(() => terminals.sendChunk(input.id, input.at, decode(input.data))),
    'terminals.sendEnd': ({ input }) => noOutput(() => terminals.sendEnd(input.id)),
    'terminals.sendCancel': ({ input }) => noOutput(() => terminals.sendCancel(input.id)),
  } satisfies Partial<Handlers>;
}

export function vaultHandlers(vaultKey: VaultKeyControl) {
  const statusAfter = (change: () => void) => {
    change();
    return vaultKey.status();
  };
  return {
    'vault.status': () => vaultKey.status(),
    'vault.unlock': ({ input }) => statusAfter(() => vaultKey.unlock(input.passphrase)),
    'vault.setPassphrase': ({ input }) => statusAfter(() => vaultKey.setPassphrase(input)),
    'vault.removePassphrase': () => statusAfter(() => vaultKey.removePassphrase()),
  } satisfies Partial<Handlers>;
}

/** Runs a command that returns nothing. The contract answers such a command with an empty object. */
async function noOutput(command: () => void | Promise<void>): Promise<Record<string, never>> {
  await command();
  return {};
}

/**
 * Runs a synchronous edit, then tells all windows to reload the fleet. A refused edit notifies them too: a window with stale data
 * reloads only when it is notified, and could not save until then.
 */
function notifyAfter<T>(notify: () => void, edit: () => T): T {
  try {
    return edit();
  } finally {
    notify();
  }
}

/** Yields the time of each save until `signal` aborts. A slow reader gets only the latest one. */
export async function* followSaves(
  saves: Pick<Listeners<string>, 'add'>,
  signal: AbortSignal,
): AsyncGenerator<{ at: string }> {
  const notifier = createNotifier(signal);
  let latest: string | null = null;
  const stop = saves.add((at) => {
    latest = at;
    notifier.notify();
  });
  try {
    while (!signal.aborted) {
      await notifier.wait();
      if (latest !== null) yield { at: latest };
      latest = null;
    }
  } finally {
    stop();
  }
}
