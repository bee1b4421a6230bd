import { z } from 'zod';
import { type Taint, type Variables, variablesSchema } from '../../model/node.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import { formatTaint, labelKeyProblem, labelValueProblem, parseTaint } from '../hosts/names.ts';
import type { HostSettings } from './settings.ts';

/** The parsed value, or the first problem in the input. */
export type ParseResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly problem: string };

const linesOf = (text: string) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

/** One `key=value` per line. */
export function formatLabels(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join('\n');
}

export function parseLabels(text: string): ParseResult<Record<string, string>> {
  const labels = new Map<string, string>();
  for (const line of linesOf(text)) {
    const [key = '', ...rest] = line.split('=');
    const value = rest.join('=');
    const problem = rest.length === 0 ? 'it has no "="' : (labelKeyProblem(key) ?? labelValueProblem(value));
    if (problem !== null) return bad(line, problem);
    if (labels.has(key)) return bad(line, 'its key is used twice');
    labels.set(key, value);
  }
  return { ok: true, value: Object.fromEntries(labels) };
}

/** One `key=value:Effect` per line. */
export function formatTaints(taints: readonly Taint[]): string {
  return taints.map(formatTaint).join('\n');
}

export function parseTaints(text: string): ParseResult<Taint[]> {
  const taints: Taint[] = [];
  for (const line of linesOf(text)) {
    const taint = parseTaint(line);
    if (typeof taint === 'string') return bad(line, taint);
    taints.push(taint);
  }
  return { ok: true, value: taints };
}

/** One `key: value` per line, with the value as JSON. */
export function formatVariables(variables: Variables): string {
  return Object.entries(variables)
    .map(([key, value]) => `${key}: ${JSON.stringify(value)}`)
    .join('\n');
}

/** A value that is not valid JSON is treated as a string. */
export function parseVariables(text: string): ParseResult<Variables> {
  const found = new Map<string, unknown>();
  for (const line of linesOf(text)) {
    const colon = line.indexOf(':');
    if (colon < 1) return bad(line, 'it has no ":" after a name');
    const key = line.slice(0, colon).trim();
    if (found.has(key)) return bad(line, 'its name is used twice');
    found.set(key, parseValue(line.slice(colon + 1).trim()));
  }
  return { ok: true, value: variablesSchema.parse(Object.fromEntries(found)) };
}

function parseValue(text: string): unknown {
  try {
    return z.json().parse(JSON.parse(text));
  } catch {
    // A user who writes `cni: canal` means a string.
    return text;
  }
}

function bad(line: string, problem: string): { readonly ok: false; readonly problem: string } {
  return { ok: false, problem: `"${line}": ${problem}.` };
}

/** A host's settings as entered in the form. */
export interface SettingTexts {
  readonly internalIp: string;
  readonly externalIp: string;
  readonly useExternalIp: boolean;
  readonly sshPort: string;
  readonly labels: string;
  readonly taints: string;
  readonly variables: string;
}

export function parseSettings(texts: SettingTexts): ParseResult<HostSettings> {
  const problem = addressProblem(texts);
  if (problem !== null) return { ok: false, problem };
  const lists = parseLists(texts);
  if (!lists.ok) return lists;
  const { internalIp, externalIp, useExternalIp, sshPort } = texts;
  const addresses = { internalIp, externalIp: externalIp === '' ? null : externalIp, useExternalIp };
  return { ok: true, value: { ...addresses, sshPort: Number(sshPort), ...lists.value } };
}

/** Settings with one entry per line. They can be edited on several hosts at once. */
export type ListName = 'labels' | 'taints' | 'variables';

export function parseLists(texts: Pick<SettingTexts, ListName>): ParseResult<Pick<HostSettings, ListName>> {
  const labels = parseLabels(texts.labels);
  if (!labels.ok) return labels;
  const taints = parseTaints(texts.taints);
  if (!taints.ok) return taints;
  const variables = parseVariables(texts.variables);
  if (!variables.ok) return variables;
  return { ok: true, value: { labels: labels.value, taints: taints.value, variables: variables.value } };
}

function addressProblem({ internalIp, externalIp, useExternalIp, sshPort }: SettingTexts): string | null {
  const given = externalIp === '' ? [internalIp] : [internalIp, externalIp];
  const bad = given.find((ip) => normalizeAddress(ip) === null);
  if (bad !== undefined) return `"${bad}" is not an IP address.`;
  if (useExternalIp && externalIp === '')
    return 'Enter an external address, or use the internal address for SSH.';
  const port = /^\d{1,5}$/.test(sshPort) ? Number(sshPort) : 0;
  return port >= 1 && port <= 65_535 ? null : 'The port must be a number from 1 to 65535.';
}
