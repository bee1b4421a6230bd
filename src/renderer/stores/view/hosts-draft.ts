import type { LoginMethod } from '../../../shared/contract/hosts.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import { detectFormat } from '../../../shared/rules/import/import-hosts.ts';
import type { SourceFile } from '../../../shared/rules/import/source.ts';

/** The input in the Add hosts dialog. */
export interface HostsDraft {
  readonly text: string;
  /** Imported files. While there are any, they replace the text. */
  readonly files: readonly SourceFile[];
  /** For imported hosts with roles. Null until the user replaces the value from the files. */
  readonly clusterName: string | null;
  readonly version: string | null;
  /** Null for a new site. */
  readonly siteId: SiteId | null;
  readonly newSite: string;
  /** The name of an existing login, or null for a new one. */
  readonly credential: string | null;
  /** Until the user chooses a login, the site's first one is shown. */
  readonly isLoginChosen: boolean;
  readonly newCredential: string;
  readonly user: string;
  readonly method: LoginMethod['method'];
  readonly keyPath: string;
  readonly sudoAsks: boolean;
  readonly port: string;
  /** The jump host for lines that do not name one. */
  readonly jump: string | null;
}

export const emptyDraft: HostsDraft = {
  text: '',
  files: [],
  clusterName: null,
  version: null,
  siteId: null,
  newSite: '',
  credential: null,
  isLoginChosen: false,
  newCredential: 'field',
  user: '',
  method: 'agent',
  keyPath: '~/.ssh/id_ed25519',
  sudoAsks: false,
  port: '22',
  jump: null,
};

/** A plain list is appended to the text, where the user can edit it. */
export function withFiles(draft: HostsDraft, files: readonly SourceFile[]): HostsDraft {
  const [only, second] = files;
  const format = only === undefined || second !== undefined ? undefined : detectFormat(only.text);
  if (only === undefined || (format !== 'list' && format !== null))
    return { ...draft, files, clusterName: null, version: null };
  const separator = draft.text === '' || draft.text.endsWith('\n') ? '' : '\n';
  return { ...draft, files: [], text: draft.text + separator + only.text };
}
