import { z } from 'zod';
import { credentialIdSchema, siteIdSchema } from './ids.ts';

/** `stored` secrets are encrypted in the database. The others are read when needed and never saved. */
export const secretSourceSchema = z.discriminatedUnion('from', [
  z.object({ from: z.literal('stored') }),
  z.object({ from: z.literal('env'), name: z.string().min(1) }),
  z.object({ from: z.literal('file'), path: z.string().min(1) }),
  z.object({ from: z.literal('ask') }),
]);
export type SecretSource = z.infer<typeof secretSourceSchema>;

export const authMethodSchema = z.discriminatedUnion('method', [
  z.object({ method: z.literal('key'), key: secretSourceSchema, passphrase: secretSourceSchema.optional() }),
  z.object({ method: z.literal('password'), password: secretSourceSchema }),
  z.object({ method: z.literal('keyboard-interactive'), password: secretSourceSchema }),
  z.object({ method: z.literal('agent') }),
]);
export type AuthMethod = z.infer<typeof authMethodSchema>;

/** An SSH login and how it becomes root. Never contains the secrets themselves. */
export const credentialSchema = z.object({
  id: credentialIdSchema,
  siteId: siteIdSchema,
  name: z.string().min(1),
  user: z.string().min(1),
  auth: authMethodSchema,
  /** Absent if sudo needs no password. */
  sudoPassword: secretSourceSchema.optional(),
});
export type Credential = z.infer<typeof credentialSchema>;

export function usesPassword({ auth }: Credential): boolean {
  return auth.method === 'password' || auth.method === 'keyboard-interactive';
}
