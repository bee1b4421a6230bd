import { z } from 'zod';
import { wireErrorSchema } from '../model/error.ts';
import { siteIdSchema } from '../model/ids.ts';
import { revisionSchema } from '../model/site.ts';
import { command, query } from './entry.ts';

/** The largest site file that can be sent. The parser has its own limit, with a helpful error. */
export const SITE_FILE_LIMIT_BYTES = 1024 * 1024;

export const siteFileTextSchema = z.object({
  /** Without a directory. */
  fileName: z
    .string()
    .min(1)
    .max(255)
    .regex(/^(?!\.{1,2}$)[^/\\\p{Cc}]+$/u),
  text: z.string().max(SITE_FILE_LIMIT_BYTES),
  /** The base for relative paths, on the machine that runs Muster; null if unknown. */
  directory: z.string().min(1).max(1024).nullable(),
});
export type SiteFileText = z.infer<typeof siteFileTextSchema>;

/** An error or a warning in a site file. */
export const siteProblemSchema = z.object({
  line: z.number().int(),
  column: z.number().int(),
  message: z.string(),
  fix: z.string(),
});
export type SiteProblem = z.infer<typeof siteProblemSchema>;

/** The effect of an import on one saved item. */
export const siteChangeSchema = z.object({
  /**
   * `stays`: no longer in the file, but kept because it is installed. `trusts`: an address, host key, login or secret source is
   * accepted.
   */
  kind: z.enum(['adds', 'changes', 'leaves', 'stays', 'trusts']),
  what: z.enum(['site', 'host', 'cluster', 'credential', 'host-key']),
  name: z.string(),
  /** One phrase for each difference. */
  details: z.array(z.string()),
});
export type SiteChange = z.infer<typeof siteChangeSchema>;

export const sitePreviewSchema = z.discriminatedUnion('read', [
  z.object({ read: z.literal(false), problems: z.array(siteProblemSchema) }),
  z.object({
    read: z.literal(true),
    siteName: z.string(),
    isNew: z.boolean(),
    hosts: z.number().int(),
    clusters: z.array(z.string()),
    changes: z.array(siteChangeSchema),
    notes: z.array(siteProblemSchema),
    relativePaths: z.array(z.string()),
    /** The directory of the site's file at the last import. */
    directory: z.string().nullable(),
    /** Why the file cannot be imported now. */
    refused: wireErrorSchema.nullable(),
    revision: revisionSchema,
  }),
]);
export type SitePreview = z.infer<typeof sitePreviewSchema>;

/** A site file to import, with the revision and the changes that its preview showed. */
export const confirmedImportSchema = siteFileTextSchema.extend({
  revision: revisionSchema,
  changes: z.array(siteChangeSchema),
});
export type ConfirmedImport = z.infer<typeof confirmedImportSchema>;

/** The secrets that the user can enter in the app. */
export const givenSecretKindSchema = z.enum([
  'credential-key',
  'credential-passphrase',
  'credential-password',
  'credential-sudo',
  'registry-password',
  'setting-secret',
]);

/** A secret that the user must enter for a site. Never includes the value. */
export const requiredSecretSchema = z.object({
  kind: givenSecretKindSchema,
  /** The id in the vault. */
  id: z.string().min(1).max(400),
  /** The name of the login, registry or secret. */
  of: z.string(),
  /** Whether it is stored encrypted in the database. Otherwise it is forgotten when Muster exits. */
  isStored: z.boolean(),
  isGiven: z.boolean(),
  /** Set for a password if all hosts of its login have the login key. */
  isOptional: z.literal(true).optional(),
});
export type RequiredSecret = z.infer<typeof requiredSecretSchema>;

/** Secrets only go into the vault. No entry returns one. */
export const givenSecretSchema = z.object({
  siteId: siteIdSchema,
  kind: givenSecretKindSchema,
  id: z.string().min(1).max(400),
  value: z
    .string()
    .min(1)
    .max(64 * 1024),
});
export type GivenSecret = z.infer<typeof givenSecretSchema>;

export const sitesEntries = {
  /** The current content of the site file that the operating system asked Muster to open; null if there is none. */
  'sites.offered': query(z.object({}), siteFileTextSchema.nullable()),
  /** Validates a site file and reports what an import would change. Changes nothing. */
  'sites.preview': query(siteFileTextSchema, sitePreviewSchema),
  /** Imports exactly what the preview showed. Fails and saves nothing if the preview is stale. */
  'sites.import': command(confirmedImportSchema, z.object({ siteId: siteIdSchema })),
  /** The secrets that the user must enter, including those already entered. */
  'sites.secrets': query(z.object({ siteId: siteIdSchema }), z.array(requiredSecretSchema)),
  'sites.setSecret': command(givenSecretSchema, z.object({})),
} as const;
