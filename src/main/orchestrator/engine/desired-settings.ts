import { stayingNodes } from '../../../shared/model/node.ts';
import type { Desired } from './phase.ts';

/** Ids, facts and progress are not settings: they change without the user editing anything. A timeout may be edited before a resume. */
const ignoredFields: ReadonlySet<string> = new Set([
  'id',
  'siteId',
  'clusterId',
  'status',
  'reassignment',
  'facts',
  'installationStartedAt',
  'installationFinishedAt',
  'installationError',
  'installStage',
  'isManaged',
  'timeouts',
]);

/** The desired state as a flat map, as it is saved in a plan. It contains no secrets. */
export function desiredSettings({ cluster, nodes }: Desired): Readonly<Record<string, string>> {
  const entries = [
    ...settingsOf('cluster', cluster),
    ...stayingNodes(nodes).flatMap((node) => settingsOf(`nodes.${node.hostname}`, node)),
  ];
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function settingsOf(prefix: string, row: object): [string, string][] {
  return Object.entries(row).flatMap(([name, value]): [string, string][] =>
    ignoredFields.has(name) || value === null || value === undefined
      ? []
      : [[`${prefix}.${name}`, textOf(value)]],
  );
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export interface SettingChange {
  readonly setting: string;
  /** Null if the setting was added. */
  readonly was: string | null;
  /** Null if the setting was removed. */
  readonly is: string | null;
}

export function diffSettings(
  was: Readonly<Record<string, string>>,
  is: Readonly<Record<string, string>>,
): readonly SettingChange[] {
  const settings = [...new Set([...Object.keys(was), ...Object.keys(is)])].toSorted();
  return settings.flatMap((setting) => {
    const [before, after] = [was[setting] ?? null, is[setting] ?? null];
    return before === after ? [] : [{ setting, was: before, is: after }];
  });
}
