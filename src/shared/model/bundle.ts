import { z } from 'zod';
import { distributionSchema } from './cluster.ts';
import { bundleIdSchema } from './ids.ts';

export const bundleFileRoleSchema = z.enum([
  'binary',
  'archive',
  'images',
  'image-list',
  'checksums',
  'install-script',
  'other',
]);
export type BundleFileRole = z.infer<typeof bundleFileRoleSchema>;

export const bundleFileSchema = z.object({
  /** File name in the release and on the nodes, never a path. */
  name: z.string(),
  /** File name in the bundle directory, if the file was renamed there. Not saved: every verification finds it again. */
  localName: z.string().optional(),
  sizeBytes: z.number(),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  role: bundleFileRoleSchema,
  /** Null if the file is the same for all architectures. */
  architecture: z.string().nullable(),
});
export type BundleFile = z.infer<typeof bundleFileSchema>;

/** A verified set of air-gap artifacts for one version. It can cover several architectures. */
export const bundleSchema = z.object({
  id: bundleIdSchema,
  /** Directory on the laptop. */
  path: z.string(),
  distribution: distributionSchema,
  version: z.string(),
  architectures: z.array(z.string()),
  files: z.array(bundleFileSchema),
  /** When all checksums were last verified (ISO 8601, UTC). */
  verifiedAt: z.string(),
});
export type Bundle = z.infer<typeof bundleSchema>;
