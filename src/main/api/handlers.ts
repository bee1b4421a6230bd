import type { About } from '../../shared/contract/app.ts';
import { toWireError } from '../../shared/model/error.ts';
import { isoNow } from '../platform/clock.ts';
import { createListeners, type Listeners } from '../platform/listeners.ts';
import { readLicences } from '../platform/resource-paths.ts';
import type { VaultKeyControl } from '../ports/secrets.ts';
import type { TerminalServices } from '../ports/terminals.ts';
import type { ActiveRuns } from '../use-cases/active-runs.ts';
import { addCluster, addHosts, loginChoices } from '../use-cases/add-hosts.ts';
import { editCluster, removeCluster, removeHosts } from '../use-cases/change-recorded.ts';
import type { AppDeps } from '../use-cases/deps.ts';
import { dryRun } from '../use-cases/dry-run.ts';
import { saveTopology } from '../use-cases/edit-site.ts';
import type { FirstContact } from '../use-cases/first-contact.ts';
import { readNodeJournal } from '../use-cases/node-journal.ts';
import { reportOfRun } from '../use-cases/reports.ts';
import { lookAtResume, resumePreview } from '../use-cases/resume.ts';
import { readRollback } from '../use-cases/rollback.ts';
import { runSpans } from '../use-cases/run-spans.ts';
import { previewRun, requireTypedName, skippablePhases, startRequest } from '../use-cases/runs.ts';
import { oneScanAtATime, scanForSsh } from '../use-cases/scan.ts';
import { siteFileName } from '../use-cases/site-file-read.ts';
import type { OfferedSiteFile } from '../use-cases/site-file-text.ts';
import { previewSite, recordSite } from '../use-cases/site-import.ts';
import { exportSite } from '../use-cases/sites.ts';
import { dropTemplate, keepTemplate, keptTemplates } from '../use-cases/templates.ts';
import { giveSecret, wantedSecrets } from '../use-cases/wanted-secrets.ts';
import { createBell } from './bell.ts';
import { fleetSnapshot, hostDetails, type SnapshotSources } from './fleet-snapshot.ts';
import { followAllRuns, followRun } from './follow-events.ts';
import { eventsAt, followMatches, followNews } from './follow-log.ts';
import { followLook } from './follow-look.ts';
import type { Handlers } from './router.ts';
import { listRuns, runSnapshot } from './run-snapshot.ts';

/** The dependencies of the use cases, and the objects that live as long as the app. */
export interface HandlerDeps {
  readonly deps: AppDeps;
  readonly about: About;
  readonly activeRuns: ActiveRuns;
  readonly contact: FirstContact;
  readonly offered: OfferedSiteFile;
  readonly terminals: TerminalServices;
  readonly vaultKey: VaultKeyControl;
}

/** Creates a handler for every entry of the contract. Call it once: all windows share the result. */
export function createHandlers(app: HandlerDeps): Handlers {
  const { deps, contact } = app;
  const saves = createListeners<string>();
  const notify = () => saves.tell(isoNow(deps.clock));
  return {
    'app.about': () => app.about,
    'app.licences': async () => ({ text: await readLicences() }),
    'topology.recorded': ({ ctx }) => followSaves(saves, ctx.signal),
    ...readHandlers({ ...deps, meetings: contact.meetings }),
    ...siteHandlers(app, notify),
    ...contactHandlers(app, notify),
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
      followNews(journal, { runId, after: afterSequence }, ctx.signal),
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
    'sites.record': ({ input }) => ({ siteId: notifyAfter(notify, () => recordSite(deps, input)) }),
    'sites.secrets': ({ input }) => [...wantedSecrets(deps, input.siteId)],
    'sites.giveSecret': ({ input }) => noOutput(() => giveSecret(deps, input)),
    'hosts.add': ({ input }) => ({ siteId: notifyAfter(notify, () => addHosts(deps, input)) }),
    'hosts.logins': ({ input }) => [...loginChoices(deps, input.siteId)],
    'hosts.remove': ({ input }) =>
      notifyAfter(notify, () => noOutput(() => removeHosts(deps, input.nodeIds))),
    'clusters.add': ({ input }) => notifyAfter(notify, () => addCluster(deps, input)),
    'clusters.edit': ({ input }) => notifyAfter(notify, () => noOutput(() => editCluster(deps, input))),
    'clusters.remove': ({ input }) =>
      notifyAfter(notify, () => noOutput(() => removeCluster(deps, input.clusterId))),
    'topology.save': ({ input }) => ({ revision: notifyAfter(notify, () => saveTopology(deps, input)) }),
    'topology.siteFile': ({ input: { siteId } }) => ({
      fileName: siteFileName(deps, siteId),
      text: exportSite(deps, siteId),
    }),
    'topology.templates': () => ({ templates: [...keptTemplates(deps)] }),
    'topology.keepTemplate': ({ input }) => noOutput(() => keepTemplate(deps, input)),
    'topology.dropTemplate': ({ input }) => noOutput(() => dropTemplate(deps, input.name)),
  } satisfies Partial<Handlers>;
}

function contactHandlers({ deps, contact }: HandlerDeps, notify: () => void) {
  const scan = oneScanAtATime(scanForSsh);
  async function* notifyAtEnd<T>(items: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* items;
    } finally {
      notify();
    }
  }
  return {
    'hosts.scan': ({ ctx, input }) => scan(ctx, deps, input),
    'hosts.keys': ({ ctx, input }) => notifyAtEnd(contact.keys(ctx, input.nodeIds)),
    'hosts.test': ({ ctx, input }) => notifyAtEnd(contact.test(ctx, input.nodeIds)),
    'hosts.confirmKey': ({ input }) => ({ fingerprint: notifyAfter(notify, () => contact.confirm(input)) }),
    'hosts.replaceKey': ({ input }) => ({ fingerprint: notifyAfter(notify, () => contact.replace(input)) }),
    'hosts.confirmList': ({ input }) =>
      notifyAfter(notify, () => [...contact.confirmList(input.nodeIds, input.text)]),
  } satisfies Partial<Handlers>;
}

function runHandlers({ deps, activeRuns }: HandlerDeps) {
  return {
    'runs.plan': ({ ctx, input }) => previewRun(ctx, deps, startRequest(input)),
    'runs.skippable': ({ input }) => [...skippablePhases(input.operation)],
    'runs.spans': ({ input }) => runSpans(deps, input.clusterId, input.operation),
    'runs.dryRun': ({ ctx, input }) =>
      followLook(ctx, async (onLine) => {
        const { summary, findings, error } = await dryRun(ctx, deps, startRequest(input), onLine);
        return { summary, findings: [...findings], error: error === null ? null : toWireError(error) };
      }),
    'runs.start': async ({ ctx, input: { typedName, shown, ...request } }) => {
      requireTypedName(deps, request, typedName);
      return { runId: await activeRuns.start(ctx, { ...startRequest(request), shown }) };
    },
    'runs.cancel': ({ input }) => noOutput(() => activeRuns.cancel(input.runId, input.mode)),
    'runs.resumePlan': async ({ ctx, input }) => resumePreview(await lookAtResume(ctx, deps, input.runId)),
    'runs.resume': async ({ ctx, input: { runId, ...confirmed } }) => ({
      runId: await activeRuns.resume(ctx, { what: runId, ...confirmed }),
    }),
    'runs.rollbackPlan': ({ input }) => readRollback(deps, { what: input.runId, limit: input.limit }),
    'runs.rollback': async ({ ctx, input: { runId, ...confirmed } }) => ({
      runId: await activeRuns.rollback(ctx, { what: runId, ...confirmed }),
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
    'terminals.sendPiece': ({ input }) =>
      noOutput(() => terminals.sendPiece(input.id, input.at, decode(input.data))),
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
  const bell = createBell(signal);
  let latest: string | null = null;
  const stop = saves.add((at) => {
    latest = at;
    bell.ring();
  });
  try {
    while (!signal.aborted) {
      await bell.heard();
      if (latest !== null) yield { at: latest };
      latest = null;
    }
  } finally {
    stop();
  }
}
