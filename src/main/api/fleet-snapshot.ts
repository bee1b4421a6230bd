import {
  type ConnectionStatus,
  type FleetRun,
  type FleetSnapshot,
  fleetSnapshotSchema,
  isNotableStep,
} from '../../shared/contract/fleet.ts';
import { type HostDetails, hostDetailsSchema } from '../../shared/contract/topology.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { Finding } from '../../shared/model/finding.ts';
import type { ClusterId, NodeId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Cleanup, Run } from '../../shared/model/run.ts';
import { registryHosts } from '../../shared/rules/cluster/registry-hosts.ts';
import { knownVoters, votersAtStart } from '../../shared/rules/cluster/voters.ts';
import { withCommand } from '../../shared/rules/runs/cleanup.ts';
import { type Clock, isoNow } from '../platform/clock.ts';
import type { Journal } from '../ports/journal.ts';
import type { Stores } from '../ports/stores.ts';

/** The read-only parts of the app from which snapshots and streams are made. */
export interface SnapshotSources {
  readonly stores: {
    readonly sites: Pick<Stores['sites'], 'list' | 'revision'>;
    readonly clusters: Pick<Stores['clusters'], 'list' | 'byId'>;
    readonly nodes: Pick<Stores['nodes'], 'ofSite' | 'ofCluster' | 'byId'>;
    readonly findings: Pick<Stores['findings'], 'ofRun'>;
    readonly audit: Pick<Stores['audit'], 'list'>;
    readonly cleanups: Pick<Stores['cleanups'], 'list'>;
  };
  readonly journal: ReadJournal;
  readonly clock: Clock;
  /** Returns a lookup for the current connection status of each host. */
  readonly connectionStatuses: () => (node: Node) => ConnectionStatus;
}

export type ReadJournal = Pick<
  Journal,
  'run' | 'runsOf' | 'headers' | 'currentRun' | 'phases' | 'steps' | 'events' | 'lastSequence' | 'onDidAppend'
>;

/** The whole fleet, or one cluster with its nodes. Parsing drops fields that the contract does not name, so they cannot leak. */
export function fleetSnapshot(sources: SnapshotSources, clusterId: ClusterId | null): FleetSnapshot {
  const { stores, journal, clock } = sources;
  const sites = stores.sites.list().map((site) => ({ ...site, revision: stores.sites.revision(site.id) }));
  const clusters = stores.clusters
    .list()
    .filter(({ id }) => clusterId === null || id === clusterId)
    .map((cluster) => ({ ...cluster, registries: registryHosts(cluster.registry) }));
  const nodes = sites
    .flatMap((site) => stores.nodes.ofSite(site.id))
    .filter((node) => clusterId === null || node.clusterId === clusterId);
  const connectionOf = sources.connectionStatuses();
  const runs = clusters.flatMap((cluster) => {
    const shown = journal.currentRun(cluster.id);
    return shown === null ? [] : [fleetRun(sources, shown)];
  });
  return fleetSnapshotSchema.parse({
    takenAt: isoNow(clock),
    sites,
    clusters,
    nodes: nodes.map((node) => ({ ...node, connection: connectionOf(node) })),
    runs,
    cleanups: clusterId === null ? cleanups(sources) : [],
  });
}

function cleanups({ stores, journal }: SnapshotSources): readonly Cleanup[] {
  return stores.cleanups.list().map((saved) => {
    const siteId = stores.nodes.byId(saved.nodeId)?.siteId;
    const cluster = stores.clusters
      .list()
      .find((each) => each.siteId === siteId && each.name === saved.clusterName);
    return withCommand(saved, { cluster: cluster ?? null, run: journal.run(saved.runId) });
  });
}

function fleetRun({ journal, stores }: SnapshotSources, run: Run): FleetRun {
  const titles = new Map(run.plan.phases.map((phase) => [phase.id, phase.title]));
  const steps = journal.steps(run.id);
  const votes = knownVoters(steps, votersAtStart(run.plan, stores.nodes.ofCluster(run.clusterId)));
  return {
    run,
    phases: journal
      .phases(run.id)
      .map((phase) => ({ ...phase, title: titles.get(phase.phaseId) ?? phase.phaseId })),
    steps: steps.filter(isNotableStep),
    votes: votes === null ? null : { ...votes, nodeIds: [...votes.nodeIds] },
    lastSequence: journal.lastSequence(run.id),
  };
}

/**
 * Parsing drops fields that the contract does not name.
 * @throws MusterError `not-found`.
 */
export function hostDetails(sources: SnapshotSources, nodeId: NodeId): HostDetails {
  const node = sources.stores.nodes.byId(nodeId);
  if (node === null) throw new MusterError('not-found', 'There is no such host in the database.');
  return hostDetailsSchema.parse({
    variables: node.variables,
    facts: node.facts,
    findings: findingsOf(sources, node),
  });
}

function findingsOf({ stores, journal }: SnapshotSources, node: Node): readonly Finding[] {
  const run = node.clusterId === null ? null : journal.currentRun(node.clusterId);
  if (run === null) return [];
  return stores.findings
    .ofRun(run.id)
    .filter(
      ({ subject, severity }) =>
        severity !== 'ok' && subject.kind === 'node' && subject.name === node.hostname,
    );
}
