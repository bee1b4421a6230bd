import type { HostChange, PlaceChange, TopologyDraft } from '../../shared/contract/topology.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { NodeId, SiteId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import { isBusy } from '../../shared/model/run.ts';
import {
  isMoved,
  type Place,
  type Placed,
  type PlacingCluster,
  placedHosts,
} from '../../shared/rules/placing/place.ts';
import { type Refusal, saveRefusal } from '../../shared/rules/placing/refusal.ts';
import {
  type HostEdit,
  realEdit,
  sameSetting,
  settingRefusal,
  withSettings,
} from '../../shared/rules/placing/settings.ts';
import type { SiteDescription } from '../ports/stores.ts';
import { recordAct } from './audit.ts';
import type { AppDeps } from './deps.ts';
import { rememberDescribed } from './site-file-read.ts';
import { clusterById } from './sites.ts';

type SaveDeps = Pick<AppDeps, 'stores' | 'siteFile' | 'clock'>;

/** What is wanted of a site now. @throws MusterError `not-found`. */
export function descriptionOf({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId): SiteDescription {
  const description = stores.descriptions.load(siteId);
  if (description !== null) return description;
  throw new MusterError('not-found', `There is no site ${siteId} in the database.`);
}

/**
 * Validates and saves an edited site. The rules are those of the site file, so the editor cannot save anything that
 * `muster up site.yaml` would refuse. No host is touched.
 * @returns the saved rows. @throws MusterError `bad-input` with the first problem.
 */
export function saveSite(deps: SaveDeps, edited: SiteDescription): SiteDescription {
  const checked = deps.siteFile.check(edited);
  if (!checked.ok) {
    const [first] = checked.problems;
    throw new MusterError(
      'bad-input',
      first?.message ?? 'The site is not valid.',
      first && { fix: first.fix },
    );
  }
  const saved = deps.stores.descriptions.apply(checked.description);
  rememberDescribed(deps, saved.site.id);
  return saved;
}

/** @throws MusterError `bad-input` if the site has been saved since that revision. */
export function requireRevision({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId, revision: number): void {
  if (stores.sites.revision(siteId) === revision) return;
  throw new MusterError('bad-input', 'The site has changed since this window loaded it. Nothing was saved.', {
    fix: 'Review the current settings, then make your change again.',
  });
}

type TopologyDeps = Pick<AppDeps, 'stores' | 'journal' | 'siteFile' | 'clock'>;

/**
 * Saves a draft of a cluster's topology. No host is touched.
 * @returns the new revision of the site.
 * @throws MusterError `not-found`; `run-locked` during a run; `bad-input` for an invalid draft or a stale revision.
 */
export function saveTopology(deps: TopologyDeps, draft: TopologyDraft): number {
  const cluster = clusterById(deps, draft.clusterId);
  requireRevision(deps, cluster.siteId, draft.revision);
  const recorded = deps.stores.nodes.ofSite(cluster.siteId);
  const edits = editsIn(recorded, draft.hosts ?? []);
  const nodes = recorded.map((node) => withSettings(node, edits.get(node.id) ?? {}));
  const placing: PlacingCluster = { ...cluster, busy: deps.journal.runsOf(cluster.id).some(isBusy) };
  const hosts = placedHosts(nodes, placing, wishesIn(draft.changes));
  checkRoles(cluster, hosts, draft.changes);
  const refusal = saveRefusal(placing, hosts) ?? firstSettingRefusal(recorded, edits);
  if (refusal !== null) {
    throw new MusterError(placing.busy ? 'run-locked' : 'bad-input', `${refusal.says} ${refusal.why}`, {
      fix: refusal.fix,
    });
  }
  const description = descriptionOf(deps, cluster.siteId);
  const edited = {
    ...description,
    nodes: description.nodes.map((node) => withSettings(node, edits.get(node.id) ?? {})),
  };
  saveSite(deps, withPlaces(edited, { cluster, hosts, nodes }));
  const changed = new Set([...draft.changes, ...(draft.hosts ?? [])].map(({ nodeId }) => nodeId));
  const names = nodes.filter(({ id }) => changed.has(id)).map(({ hostname }) => hostname);
  recordAct(deps, { what: 'save topology', subject: cluster.name, names });
  return deps.stores.sites.revision(cluster.siteId);
}

function wishesIn(changes: readonly PlaceChange[]): ReadonlyMap<NodeId, Place> {
  return new Map(changes.map(({ nodeId, wanted }) => [nodeId, wanted]));
}

/** Returns the settings that differ from the saved ones, by host. @throws MusterError `bad-input` if a host's variables were changed elsewhere. */
function editsIn(nodes: readonly Node[], changes: readonly HostChange[]): ReadonlyMap<NodeId, HostEdit> {
  return new Map(
    changes.map(({ nodeId, wanted, previousVariables }) => {
      const node = nodes.find(({ id }) => id === nodeId);
      if (node === undefined) {
        throw new MusterError('bad-input', 'A host of the draft is not recorded in this site any more.', {
          fix: 'Reload the window and draw the change again.',
        });
      }
      if (wanted.variables !== undefined && !sameSetting(node.variables, previousVariables)) {
        throw new MusterError(
          'bad-input',
          `The variables of ${node.hostname} have changed since you edited them.`,
          {
            fix: 'Discard the draft, then edit the variables again.',
          },
        );
      }
      return [nodeId, realEdit(node, wanted)];
    }),
  );
}

function firstSettingRefusal(nodes: readonly Node[], edits: ReadonlyMap<NodeId, HostEdit>): Refusal | null {
  for (const node of nodes) {
    const refusal = settingRefusal(node, edits.get(node.id) ?? {});
    if (refusal !== null) return refusal;
  }
  return null;
}

function checkRoles(cluster: Cluster, hosts: readonly Placed[], changes: readonly PlaceChange[]): void {
  for (const { nodeId, wanted } of changes) {
    const host = hosts.find(({ node }) => node.id === nodeId);
    if (host === undefined) {
      throw new MusterError('bad-input', `A host of the draft cannot be given a place in ${cluster.name}.`, {
        fix: 'Reload the window and draw the change again.',
      });
    }
    if (wanted.isInitial && wanted.role !== 'server') {
      throw new MusterError('bad-input', `${host.node.hostname} cannot be initial: it would be no server.`);
    }
  }
}

interface Placement {
  readonly cluster: Cluster;
  readonly hosts: readonly Placed<Node>[];
  readonly nodes: readonly Node[];
}

/** The description with the wanted places in it. Removed hosts that are wanted come back, with the hosts on the way to them. */
function withPlaces(description: SiteDescription, { cluster, hosts, nodes }: Placement): SiteDescription {
  const moved = hosts.filter(isMoved);
  const places = new Map(moved.map(({ node, wanted }) => [node.id, wanted]));
  const known = new Set(description.nodes.map(({ id }) => id));
  const back = wayBack(
    nodes,
    moved.map(({ node }) => node.id),
  ).filter(({ id }) => !known.has(id));
  const outside: readonly Node[] = back.map((node) => at(node, { role: null, isInitial: false }, cluster));
  const all = [...description.nodes, ...outside].map((node) => {
    const place = places.get(node.id);
    return place === undefined ? node : at(node, place, cluster);
  });
  return { ...description, nodes: all };
}

/** These hosts and all that are on the way to them. */
function wayBack(nodes: readonly Node[], ids: readonly NodeId[]): readonly Node[] {
  const wanted = new Set(ids);
  for (const id of wanted) {
    const jump = nodes.find((node) => node.id === id)?.jumpHostId ?? null;
    if (jump !== null) wanted.add(jump);
  }
  return nodes.filter(({ id }) => wanted.has(id));
}

/** Whoever leaves a cluster keeps the login it had there: without one, a site file would not know how to reach it. */
function at(node: Node, { role, isInitial }: Place, cluster: Cluster): Node {
  return role === null
    ? {
        ...node,
        clusterId: null,
        role,
        isInitial: false,
        credentialId: node.credentialId ?? cluster.credentialId,
      }
    : { ...node, clusterId: cluster.id, role, isInitial };
}
