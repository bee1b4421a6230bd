import type { LoginMethod } from '../../../shared/contract/hosts.ts';
import type { SiteId } from '../../../shared/model/ids.ts';

/** The input in the Add hosts dialog. */
export interface HostsDraft {
  readonly text: string;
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
