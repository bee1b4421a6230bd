import type { HostChange, RoleChange, TopologyDraft } from '../../../shared/contract/topology.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { NodeId, SiteId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isBusy } from '../../../shared/model/run.ts';
import {
  type HostPlacement,
  isMoved,
  type PlacedHost,
  type PlacementCluster,
  placedHosts,
} from '../../../shared/rules/placement/placement.ts';
import { type Refusal, saveRefusal } from '../../../shared/rules/placement/refusal.ts';
import {
  effectiveEdit,
  type HostEdit,
  isSameSetting,
  settingRefusal,
  withSettings,
} from '../../../shared/rules/placement/settings.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { markSiteSaved } from './site-file-state.ts';
import { clusterById } from './sites.ts';

type SaveDeps = Pick<AppDeps, 'stores' | 'siteFile' | 'clock'>;

/**
 * The desired state of a site.
 * @throws MusterError `not-found`.
 */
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
  const saved = deps.stores.descriptions.apply(checkedSite(deps, edited));
  markSiteSaved(deps, saved.site.id);
  return saved;
}

/** @returns the site in its normalized form. @throws MusterError `bad-input` with the first problem. */
export function checkedSite(deps: Pick<AppDeps, 'siteFile'>, edited: SiteDescription): SiteDescription {
  const checked = deps.siteFile.check(edited);
  if (!checked.ok) {
    const [first] = checked.problems;
    throw new MusterError(
      'bad-input',
      first?.message ?? 'The site is not valid.',
      first && { fix: first.fix },
    );
  }
  return checked.description;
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
  const savedNodes = deps.stores.nodes.ofSite(cluster.siteId);
  const edits = editsIn(savedNodes, draft.hosts ?? []);
  const nodes = savedNodes.map((node) => withSettings(node, edits.get(node.id) ?? {}));
  const placing: PlacementCluster = { ...cluster, busy: deps.journal.runsOf(cluster.id).some(isBusy) };
  const hosts = placedHosts(nodes, placing, desiredRoles(draft.changes));
  checkRoles(cluster, hosts, draft.changes);
  const refusal = saveRefusal(placing, hosts) ?? firstSettingRefusal(savedNodes, edits);
  if (refusal !== null) {
    throw new MusterError(placing.busy ? 'run-locked' : 'bad-input', `${refusal.message} ${refusal.why}`, {
      fix: refusal.fix,
    });
  }
  const description = descriptionOf(deps, cluster.siteId);
  const edited = {
    ...description,
    nodes: description.nodes.map((node) => withSettings(node, edits.get(node.id) ?? {})),
  };
  saveSite(deps, withRoles(edited, { cluster, hosts, nodes }));
  const changed = new Set([...draft.changes, ...(draft.hosts ?? [])].map(({ nodeId }) => nodeId));
  const names = nodes.filter(({ id }) => changed.has(id)).map(({ hostname }) => hostname);
  addAuditEntry(deps, { what: 'save topology', subject: cluster.name, names });
  return deps.stores.sites.revision(cluster.siteId);
}

function desiredRoles(changes: readonly RoleChange[]): ReadonlyMap<NodeId, HostPlacement> {
  return new Map(changes.map(({ nodeId, desired }) => [nodeId, desired]));
}

/** Returns the settings that differ from the saved ones, by host. @throws MusterError `bad-input` if a host's variables were changed elsewhere. */
function editsIn(nodes: readonly Node[], changes: readonly HostChange[]): ReadonlyMap<NodeId, HostEdit> {
  return new Map(
    changes.map(({ nodeId, desired, previousVariables }) => {
      const node = nodes.find(({ id }) => id === nodeId);
      if (node === undefined) {
        throw new MusterError('bad-input', 'A host in the draft is no longer in this site.', {
          fix: 'Reload the window and make the change again.',
        });
      }
      if (desired.variables !== undefined && !isSameSetting(node.variables, previousVariables)) {
        throw new MusterError(
          'bad-input',
          `The variables of ${node.hostname} have changed since you edited them.`,
          {
            fix: 'Discard the draft, then edit the variables again.',
          },
        );
      }
      return [nodeId, effectiveEdit(node, desired)];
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

function checkRoles(cluster: Cluster, hosts: readonly PlacedHost[], changes: readonly RoleChange[]): void {
  for (const { nodeId, desired } of changes) {
    const host = hosts.find(({ node }) => node.id === nodeId);
    if (host === undefined) {
      throw new MusterError('bad-input', `A host in the draft cannot be given a role in ${cluster.name}.`, {
        fix: 'Reload the window and make the change again.',
      });
    }
    if (desired.isInitial && desired.role !== 'server') {
      throw new MusterError(
        'bad-input',
        `${host.node.hostname} cannot be the initial server, because it would not be a server.`,
      );
    }
  }
}

interface Placement {
  readonly cluster: Cluster;
  readonly hosts: readonly PlacedHost<Node>[];
  readonly nodes: readonly Node[];
}

/** Applies the new roles. A removed node that gets a role is added again, with its jump hosts. */
function withRoles(description: SiteDescription, { cluster, hosts, nodes }: Placement): SiteDescription {
  const moved = hosts.filter(isMoved);
  const roles = new Map(moved.map((host) => [host.node.id, host.desired]));
  const known = new Set(description.nodes.map(({ id }) => id));
  const returning = withJumpHosts(
    nodes,
    moved.map(({ node }) => node.id),
  ).filter(({ id }) => !known.has(id));
  const spare: readonly Node[] = returning.map((node) =>
    withRole(node, { role: null, isInitial: false }, cluster),
  );
  const all = [...description.nodes, ...spare].map((node) => {
    const place = roles.get(node.id);
    return place === undefined ? node : withRole(node, place, cluster);
  });
  return { ...description, nodes: all };
}

function withJumpHosts(nodes: readonly Node[], ids: readonly NodeId[]): readonly Node[] {
  const included = new Set(ids);
  for (const id of included) {
    const jump = nodes.find((node) => node.id === id)?.jumpHostId ?? null;
    if (jump !== null) included.add(jump);
  }
  return nodes.filter(({ id }) => included.has(id));
}

/** A host that leaves a cluster keeps the cluster's login. Without one, the site would be invalid. */
function withRole(node: Node, { role, isInitial }: HostPlacement, cluster: Cluster): Node {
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
