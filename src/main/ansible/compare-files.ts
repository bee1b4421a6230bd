import { createHash } from 'node:crypto';
import { stayingNodes } from '../../shared/model/node.ts';
import { managedFiles, renderFile, settingOfPath } from '../../shared/rules/cluster/managed-files.ts';
import { NOT_SET, type SettingDifference } from '../../shared/rules/preflight/installed.ts';
import { hasReference } from '../../shared/rules/site/secret-references.ts';
import type { DesiredSettings } from '../ports/installed-settings.ts';

/** Compares the checksums of a node's managed files, which are lines of sha256sum(1) in `configuration`, with the site file. */
export function compareFiles(
  configuration: string,
  { cluster, node, nodes, secrets }: DesiredSettings,
): readonly SettingDifference[] {
  const sums = new Map(
    [...configuration.matchAll(/^([0-9a-f]{64}) {2}(\/.*)$/gm)].map(([, sum, path = '']) => [path, sum]),
  );
  const desired = managedFiles(cluster, node, stayingNodes(nodes));
  const changed = desired.flatMap((file): SettingDifference[] => {
    const { path, setting } = file;
    if (secrets === undefined && hasReference(file.content)) return [];
    const { content } = renderFile(file, secrets ?? new Map());
    if (sums.get(path) === createHash('sha256').update(content).digest('hex')) {
      const isExposed = hasReference(file.content) && configuration.includes(`\npublic ${path}\n`);
      return isExposed
        ? [{ setting, actual: 'readable by all users', desired: 'readable by root', kind: 'file' }]
        : [];
    }
    return [
      {
        setting,
        actual: sums.has(path) ? 'other content' : NOT_SET,
        desired: 'as in the site file',
        kind: 'file',
      },
    ];
  });
  const removed = [...sums.keys()].flatMap((path): SettingDifference[] => {
    const setting = desired.some((file) => file.path === path) ? null : settingOfPath(path, cluster, node);
    return setting === null ? [] : [{ setting, actual: 'on the host', desired: NOT_SET, kind: 'file' }];
  });
  // The proxy can have two files.
  return [...new Map([...removed, ...changed].map((each) => [each.setting, each])).values()];
}
