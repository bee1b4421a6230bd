import { Document, isMap, isScalar, type Pair, visit, type YAMLMap } from 'yaml';
import { isoNow, systemClock } from '../platform/clock.ts';
import type { SiteFileCodec, SiteFileProblem, SiteFileReading } from '../ports/site-file.ts';
import type { SiteDescription } from '../ports/stores.ts';
import { checkSite } from './check-site.ts';
import { checkDescription, fromDescription, toDescription } from './convert.ts';
import { MAX_PROBLEMS, quoted } from './site-problem.ts';
import { expandSshAliases } from './ssh-aliases.ts';
import { locateProblem, problemAt, type YamlFile } from './yaml/positions.ts';
import { checkNodes, readDocument } from './yaml/read-document.ts';

export const siteFileCodec: SiteFileCodec = {
  parse: (file) => parseSiteFile({ ...file, now: isoNow(systemClock) }),
  check: (description) => checkDescription(description, isoNow(systemClock)),
  render: renderSiteFile,
};

export interface SiteFileText {
  readonly text: string;
  readonly fileName: string;
  /** The confirmation time of the file's host keys (ISO 8601). */
  readonly now: string;
}

/** Sorts by position, removes duplicates and keeps at most `MAX_PROBLEMS`. */
function sortProblems(problems: readonly SiteFileProblem[]): readonly SiteFileProblem[] {
  const once = new Map(
    problems.map((problem) => [`${problem.line}:${problem.column}:${problem.message}`, problem]),
  );
  const sorted = [...once.values()].toSorted((a, b) => a.line - b.line || a.column - b.column);
  return sorted.slice(0, MAX_PROBLEMS);
}

/**
 * Checks YAML syntax, then the schema, then names and references. Returns the problems of the first stage that fails, with their
 * positions. Never throws for an invalid file.
 */
export function parseSiteFile({ text, fileName, now }: SiteFileText): SiteFileReading {
  const reading = readDocument(text, fileName);
  if (!reading.ok) return reading;
  const { file } = reading;
  const nodeProblems = checkNodes(file);
  if (nodeProblems.length > 0) return { ok: false, problems: sortProblems(nodeProblems) };
  const notes = renameOldKeys(file);
  readLabelsAsText(file);
  const expanded = expandSshAliases(file.document.toJS({ maxAliasCount: 0 }));
  const checked = expanded.ok ? checkSite(expanded.site) : expanded;
  return checked.ok
    ? { ok: true, description: toDescription(checked.site, now), notes }
    : { ok: false, problems: sortProblems(checked.problems.map((problem) => locateProblem(file, problem))) };
}

/** Terms from other tools and older documentation, in lowercase and without hyphens or underscores. */
const oldClusterKeys: Readonly<Record<string, string>> = {
  master: 'servers',
  masters: 'servers',
  controlplane: 'servers',
  controlplanes: 'servers',
  worker: 'agents',
  workers: 'agents',
};

const oldServerKeys: Readonly<Record<string, string>> = {
  initialmaster: 'initial',
  initialserver: 'initial',
  bootstrap: 'initial',
  clusterinit: 'initial',
};

function currentKey(oldKeys: Readonly<Record<string, string>>, key: string): string | null {
  const plain = key.toLowerCase().replace(/[-_]/g, '');
  return Object.hasOwn(oldKeys, plain) ? (oldKeys[plain] ?? null) : null;
}

function mapAt(map: YAMLMap, key: string): YAMLMap | null {
  const value = map.items.find((pair) => isScalar(pair.key) && pair.key.value === key)?.value;
  return isMap(value) ? value : null;
}

function mapsBelow(map: YAMLMap | null): readonly YAMLMap[] {
  return map === null ? [] : map.items.map(({ value }) => value).filter((value) => isMap(value));
}

function renameKey(file: YamlFile, pair: Pair, to: string): SiteFileProblem | null {
  const { key } = pair;
  if (!isScalar(key)) return null;
  const message = `${quoted(String(key.value))} is an old term and is treated as "${to}".`;
  key.value = to;
  return problemAt(file, key.range?.[0] ?? 0, { message, fix: `Use ${to}.` });
}

function renameIn(
  file: YamlFile,
  map: YAMLMap,
  oldKeys: Readonly<Record<string, string>>,
): readonly SiteFileProblem[] {
  const notes: SiteFileProblem[] = [];
  for (const pair of map.items) {
    const to = isScalar(pair.key) ? currentKey(oldKeys, String(pair.key.value)) : null;
    if (to === null || map.items.some(({ key }) => isScalar(key) && key.value === to)) continue;
    const note = renameKey(file, pair, to);
    if (note !== null) notes.push(note);
  }
  return notes;
}

/**
 * Accepts terms such as master, control-plane and worker, and returns a note for each. Muster itself always writes server and
 * agent.
 */
function renameOldKeys(file: YamlFile): readonly SiteFileProblem[] {
  const top = file.document.contents;
  const clusters = isMap(top) ? mapsBelow(mapAt(top, 'clusters')) : [];
  return clusters.flatMap((cluster) => {
    const renamed = renameIn(file, cluster, oldClusterKeys);
    const servers = mapsBelow(mapAt(cluster, 'servers'));
    return [...renamed, ...servers.flatMap((server) => renameIn(file, server, oldServerKeys))];
  });
}

/** Kubernetes label values are strings, even if they look like `true` or `1`. */
function readLabelsAsText(file: YamlFile): void {
  const top = file.document.contents;
  const hosts = isMap(top) ? mapsBelow(mapAt(top, 'hosts')) : [];
  for (const labels of hosts.map((host) => mapAt(host, 'labels'))) {
    for (const { value } of labels?.items ?? []) {
      if (isScalar(value) && typeof value.value !== 'string') value.value = value.source ?? '';
    }
  }
}

/** Adds an empty line before each top-level key except the first two. */
function separateSections(document: Document): void {
  if (!isMap(document.contents)) return;
  for (const [index, pair] of document.contents.items.entries()) {
    if (index > 1 && isScalar(pair.key)) pair.key.spaceBefore = true;
  }
}

/** YAML can write empty maps and lists only in flow style. */
function flowEmpty(document: Document): void {
  visit(document, {
    Collection: (_key, node) => {
      node.flow = node.items.length === 0;
    },
  });
}

/** Writes the canonical form: parsing the result and rendering it again gives the same text. */
export function renderSiteFile(description: SiteDescription): string {
  const document = new Document(fromDescription(description), {
    version: '1.2',
    schema: 'core',
    keepUndefined: false,
    aliasDuplicateObjects: false,
  });
  flowEmpty(document);
  separateSections(document);
  return document.toString({ lineWidth: 0, indent: 2, indentSeq: true, singleQuote: false });
}
