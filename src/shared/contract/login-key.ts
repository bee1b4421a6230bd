import { z } from 'zod';
import { siteIdSchema } from '../model/ids.ts';
import { loginKeyStatusSchema } from '../model/login-key.ts';
import { command, query } from './entry.ts';

const siteRequest = z.object({ siteId: siteIdSchema });

/** The SSH key that Muster creates for a site, to replace its passwords. A host's failure is part of the result. */
export const loginKeyEntries = {
  /** Contacts no host. */
  'loginKey.status': query(siteRequest, loginKeyStatusSchema),
  'loginKey.install': command(siteRequest, loginKeyStatusSchema),
  'loginKey.remove': command(siteRequest, loginKeyStatusSchema),
} as const;
