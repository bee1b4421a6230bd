import type { AdoptionChange } from '../../model/adoption.ts';
import type { ClusterId } from '../../model/ids.ts';
import type { Node } from '../../model/node.ts';
import { isOccupied } from '../cluster/lifecycle.ts';
import { type SiteParts, siteChanges } from '../site/site-changes.ts';
import { oneLine } from '../text/plain-text.ts';

/** The differences between two readings of a cluster, given as the saved site before and after the second one. Pure. */
export function compareReadings(
  before: SiteParts,
  after: SiteParts,
  id: ClusterId,
): readonly AdoptionChange[] {
  const membersOf = ({ nodes }: SiteParts) =>
    new Map(
      nodes
        .filter((node) => node.clusterId === id && isOccupied(node.status))
        .map((node) => [node.hostname, node]),
    );
  const [old, current] = [membersOf(before), membersOf(after)];
  const edits = siteChanges(before, after, after);
  const editsOf = (kind: 'host' | 'cluster', name: string) =>
    edits
      .filter((edit) => edit.what === kind && edit.name === name)
      .flatMap(({ details }) => details.map(oneLine));
  const changed = (name: string, details: string[]): AdoptionChange[] =>
    details.length === 0 ? [] : [{ kind: 'changed', name, details }];
  const compare = ({ hostname: name, status }: Node): AdoptionChange[] => {
    const was = old.get(name)?.status;
    if (was === undefined) return [{ kind: 'added', name, details: [] }];
    return changed(name, [
      ...(was === status ? [] : [`status: ${was} → ${status}`]),
      ...editsOf('host', name),
    ]);
  };
  const clusterName = after.clusters.find((cluster) => cluster.id === id)?.name ?? '';
  return [
    ...changed(`cluster ${clusterName}`, editsOf('cluster', clusterName)),
    ...[...current.values()].flatMap(compare),
    ...[...old.keys()]
      .filter((name) => !current.has(name))
      .map((name): AdoptionChange => ({ kind: 'missing', name, details: [] })),
  ];
}
