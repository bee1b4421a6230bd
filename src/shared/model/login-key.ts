import { z } from 'zod';
import { wireErrorSchema } from './error.ts';

const loginKeyHostSchema = z.object({
  host: z.string(),
  user: z.string(),
  /**
   * As of the last install or removal. `unknown`: it was interrupted. `left`: the host or its user is no longer in the site, but
   * still has the key.
   */
  state: z.enum(['installed', 'absent', 'unknown', 'left']),
  /** The outcome of the install or removal that returned this status. */
  result: z.enum(['done', 'unchanged', 'failed']).nullable(),
  error: wireErrorSchema.nullable(),
});
export type LoginKeyHost = z.infer<typeof loginKeyHostSchema>;

export const loginKeyStatusSchema = z.object({
  isAllowed: z.boolean(),
  /** Whether the private key is in the vault. */
  hasKey: z.boolean(),
  /** The hosts that have a password login or the key. */
  hosts: z.array(loginKeyHostSchema),
  /** Names of the logins that ask for a sudo password, which a key cannot replace. */
  sudoLogins: z.array(z.string()),
});
export type LoginKeyStatus = z.infer<typeof loginKeyStatusSchema>;

/** The most that was created for the key: a line, authorized_keys, or ~/.ssh. */
export const createdSchema = z.enum(['nothing', 'line', 'file', 'directory']);
export type Created = z.infer<typeof createdSchema>;

/** An account that has the key, or may have it. It is saved before the host is changed. */
export const accountSchema = z.object({
  host: z.string(),
  user: z.string(),
  state: z.enum(['installed', 'unknown']),
  created: createdSchema,
});
export type Account = z.infer<typeof accountSchema>;
