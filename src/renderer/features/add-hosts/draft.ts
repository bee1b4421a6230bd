import type { AddHosts, LoginMethod } from '../../../shared/contract/hosts.ts';
import type { ExistingHost, HostLine } from '../../../shared/rules/hosts/host-lines.ts';
import { detectFormat, type HostImport, importHosts } from '../../../shared/rules/import/import-hosts.ts';
import { distributionOf } from '../../../shared/rules/import/settings.ts';
import { needsUser, toRequest } from '../../../shared/rules/import/to-request.ts';
import { isFullPath } from '../../../shared/rules/text/laptop-paths.ts';
import { text } from '../../../shared/words/text.ts';
import type { HostsDraft } from '../../stores/view/hosts-draft.ts';

export type Missing = keyof typeof text.addHosts.missing;

/** Null for Muster's own lines and for CSV. */
export function importOf(
  typed: string,
  files: HostsDraft['files'],
  existing: readonly ExistingHost[],
): HostImport | null {
  if (files.length > 0) return importHosts(files, existing);
  const format = detectFormat(typed);
  return format === null || format === 'list'
    ? null
    : importHosts([{ name: text.hostImport.pasted, text: typed }], existing);
}

export function clusterChoices(draft: HostsDraft, { cluster }: HostImport) {
  return {
    clusterName: draft.clusterName ?? cluster?.name ?? text.hostImport.defaultClusterName,
    version: draft.version ?? cluster?.version ?? '',
  };
}

/** The first missing input, or null. */
export function missingIn(
  draft: HostsDraft,
  lines: readonly HostLine[],
  imported: HostImport | null = null,
): Missing | null {
  if ((imported?.hosts ?? lines).length === 0) return 'hosts';
  if (lines.some(({ host }) => host === null)) return 'problems';
  if (draft.siteId === null && draft.newSite.trim() === '') return 'site';
  const missing = imported === null ? loginMissing(draft) : importMissing(draft, imported);
  return missing ?? (portOf(draft.port) === null ? 'port' : null);
}

function importMissing(draft: HostsDraft, imported: HostImport): Missing | null {
  const { clusterName, version } = clusterChoices(draft, imported);
  if (imported.cluster !== null && version.trim() !== '') {
    if (distributionOf(version.trim()) === null) return 'version';
    if (clusterName.trim() === '') return 'cluster';
  }
  return loginMissing(needsUser(imported) ? draft : { ...draft, user: UNUSED });
}

/** Stands for the user of the dialog's login if every imported host has its own. That login is then not saved. */
const UNUSED = 'unused';

function loginMissing({ credential, newCredential, user, method, keyPath }: HostsDraft): Missing | null {
  if (credential !== null) return null;
  if (newCredential.trim() === '') return 'loginName';
  if (user.trim() === '') return 'user';
  return method === 'key-file' && !isFullPath(keyPath.trim()) ? 'path' : null;
}

function portOf(text: string): number | null {
  const port = /^\d{1,5}$/.test(text.trim()) ? Number(text) : 0;
  return port >= 1 && port <= 65535 ? port : null;
}

/** Null while an input is missing. */
export function requestOf(
  draft: HostsDraft,
  lines: readonly HostLine[],
  imported: HostImport | null = null,
): AddHosts | null {
  const port = portOf(draft.port);
  if (missingIn(draft, lines, imported) !== null || port === null) return null;
  const site = draft.siteId === null ? { newSite: draft.newSite.trim() } : { siteId: draft.siteId };
  if (imported !== null) return { site, ...importRequest(draft, imported, port) };
  return {
    site,
    login: loginOf(draft),
    hosts: lines.flatMap(({ host }) =>
      host === null
        ? []
        : {
            hostname: host.hostname,
            address: host.address,
            port: host.port ?? port,
            // The jump host itself is reached directly.
            jump: host.jump ?? (draft.jump === host.hostname ? null : draft.jump),
          },
    ),
  };
}

function importRequest(draft: HostsDraft, imported: HostImport, port: number): Omit<AddHosts, 'site'> {
  const { clusterName, version } = clusterChoices(draft, imported);
  const user = draft.user.trim() || UNUSED;
  const isNew = draft.credential === null;
  const choices = {
    user,
    method: isNew ? methodOf(draft) : ({ method: 'agent' } as const),
    sudoNeedsPassword: isNew && draft.sudoAsks,
    port,
    jump: draft.jump,
    clusterName: clusterName.trim(),
    version: version.trim(),
  };
  const request = toRequest(imported, choices);
  // Hosts for which the files name only the user of the chosen login get that login.
  const hosts = request.hosts.map(({ login, ...host }) => {
    const isChosen =
      !isNew && login?.user === user && login.login === choices.method && !login.sudoNeedsPassword;
    return login === undefined || isChosen ? host : { ...host, login };
  });
  return { ...request, hosts, login: loginOf({ ...draft, user }) };
}

function methodOf({ method, keyPath }: HostsDraft): LoginMethod {
  return method === 'key-file' ? { method, path: keyPath.trim() } : { method };
}

function loginOf(draft: HostsDraft): AddHosts['login'] {
  const { credential, newCredential, user, sudoAsks } = draft;
  if (credential !== null) return { credential };
  return {
    newCredential: newCredential.trim(),
    user: user.trim(),
    login: methodOf(draft),
    sudoNeedsPassword: sudoAsks,
  };
}

/** Appends a line. Separators within a field are replaced, so that it stays one field. */
export function withLine(
  typed: string,
  { address, name }: { readonly address: string; readonly name: string },
): string {
  const line = [address, name]
    .map((word) => word.trim().replace(/[\s,;]+/g, '_'))
    .filter((word) => word !== '')
    .join(' ');
  return typed === '' || typed.endsWith('\n') ? `${typed}${line}\n` : `${typed}\n${line}\n`;
}
