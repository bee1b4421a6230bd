import type { Taint } from '../../model/node.ts';
import { formatTaint } from '../hosts/names.ts';
import { type HostSettings, isSameSetting } from './settings.ts';

/** Settings that can be edited on several hosts at once. */
export type SharedSettings = Pick<HostSettings, 'labels' | 'taints' | 'variables'>;

/** A setting that is not the same on all hosts. */
export interface MixedSetting {
  readonly name: string;
  /** The distinct values on the hosts that have it. Empty for taints. */
  readonly values: readonly string[];
  /** How many hosts do not have it. */
  readonly without: number;
}

export interface SettingsComparison {
  readonly common: SharedSettings;
  readonly mixed: Readonly<Record<keyof SharedSettings, readonly MixedSetting[]>>;
}

export function compareSettings(hosts: readonly SharedSettings[]): SettingsComparison {
  const labels = partition(hosts.map((host) => host.labels));
  const variables = partition(hosts.map((host) => host.variables));
  const taints = partition(
    hosts.map((host) => Object.fromEntries(host.taints.map((one) => [formatTaint(one), one]))),
  );
  return {
    common: {
      labels: Object.fromEntries(labels.common),
      taints: taints.common.map(([, taint]) => taint),
      variables: Object.fromEntries(variables.common),
    },
    mixed: {
      labels: labels.mixed,
      taints: taints.mixed.map((one) => ({ ...one, values: [] })),
      variables: variables.mixed,
    },
  };
}

/**
 * Applies a multi-host edit to one host. Desired entries are set, common entries that are no longer desired are removed, and mixed
 * entries that the edit does not mention are kept.
 */
export function applySharedSettings(
  host: SharedSettings,
  common: SharedSettings,
  desired: SharedSettings,
): SharedSettings {
  return {
    labels: mergeEntries(host.labels, common.labels, desired.labels),
    taints: mergeTaints(host.taints, common.taints, desired.taints),
    variables: mergeEntries(host.variables, common.variables, desired.variables),
  };
}

function mergeEntries<T>(
  current: Readonly<Record<string, T>>,
  common: Readonly<Record<string, T>>,
  desired: Readonly<Record<string, T>>,
): Record<string, T> {
  const remaining = Object.entries(current).filter(([name]) => !Object.hasOwn(common, name));
  return { ...Object.fromEntries(remaining), ...desired };
}

function mergeTaints(
  current: readonly Taint[],
  common: readonly Taint[],
  desired: readonly Taint[],
): Taint[] {
  const named = (taints: readonly Taint[]) => new Set(taints.map(formatTaint));
  const [before, old, now] = [named(current), named(common), named(desired)];
  // Keep the existing order, because a different order would count as a change.
  const remaining = current.filter((taint) => now.has(formatTaint(taint)) || !old.has(formatTaint(taint)));
  return [...remaining, ...desired.filter((taint) => !before.has(formatTaint(taint)))];
}

interface Partition<T> {
  readonly common: readonly (readonly [string, T])[];
  readonly mixed: readonly MixedSetting[];
}

function partition<T>(hosts: readonly Readonly<Record<string, T>>[]): Partition<T> {
  const names = new Set(hosts.flatMap((host) => Object.keys(host)));
  const common: (readonly [string, T])[] = [];
  const mixed: MixedSetting[] = [];
  for (const name of names) {
    const having = hosts.filter((host) => Object.hasOwn(host, name));
    const [first] = having;
    const value = first?.[name];
    const same = having.length === hosts.length && having.every((host) => isSameSetting(host[name], value));
    if (same && value !== undefined) common.push([name, value]);
    else
      mixed.push({
        name,
        values: distinct(having.map((host) => host[name])),
        without: hosts.length - having.length,
      });
  }
  return { common, mixed };
}

function distinct(values: readonly unknown[]): readonly string[] {
  return [...new Set(values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value))))];
}
