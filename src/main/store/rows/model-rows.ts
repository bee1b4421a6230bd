import type { z } from 'zod';
import { type Bundle, bundleFileSchema, bundleSchema } from '../../../shared/model/bundle.ts';
import { type Cluster, clusterSchema } from '../../../shared/model/cluster.ts';
import { type Credential, credentialSchema } from '../../../shared/model/credential.ts';
import { runEventSchema } from '../../../shared/model/event.ts';
import { findingSchema } from '../../../shared/model/finding.ts';
import { type HostKey, hostKeySchema } from '../../../shared/model/host-key.ts';
import { type Node, nodeSchema } from '../../../shared/model/node.ts';
import { runPhaseSchema, runSchema, savedCleanupSchema, savedStepSchema } from '../../../shared/model/run.ts';
import { siteSchema } from '../../../shared/model/site.ts';
import {
  bundleFiles,
  bundles,
  cleanups,
  clusters,
  credentials,
  findings,
  hostKeys,
  nodes,
  runEvents,
  runPhases,
  runSteps,
  runs,
  sites,
} from '../tables.ts';
import { type RowReader, rowReader } from './row-reader.ts';

export const siteReader = rowReader({
  table: sites,
  schema: siteSchema,
  key: ['id'],
  absentWhenNull: ['loginKey'],
});

export const credentialReader = rowReader({
  table: credentials,
  schema: credentialSchema,
  key: ['id'],
  json: ['auth', 'sudoPassword'],
  absentWhenNull: ['sudoPassword'],
});

const optionalClusterColumns = [
  'isManaged',
  'files',
  'proxy',
  'secrets',
  'packages',
  'keepSwap',
  'timeouts',
  'onboarding',
] as const;

export const clusterReader = rowReader({
  table: clusters,
  schema: clusterSchema,
  key: ['id'],
  json: ['tlsSans', 'registry', 'imageOverrides', 'variables', 'bundleChecksums', ...optionalClusterColumns],
  absentWhenNull: optionalClusterColumns,
});

export const nodeReader = rowReader({
  table: nodes,
  schema: nodeSchema,
  key: ['id'],
  json: ['labels', 'taints', 'variables', 'facts'],
});

export const hostKeyReader = rowReader({
  table: hostKeys,
  schema: hostKeySchema,
  key: ['endpoint', 'algorithm'],
});

export const cleanupReader = rowReader({ table: cleanups, schema: savedCleanupSchema, key: ['nodeId'] });

/** The files are in a separate table. */
export const bundleReader = rowReader({
  table: bundles,
  schema: bundleSchema.omit({ files: true }),
  key: ['id'],
  json: ['architectures'],
});

export const bundleFileReader = rowReader({
  table: bundleFiles,
  schema: bundleFileSchema,
  key: ['bundleId', 'name'],
});

export const runReader = rowReader({
  table: runs,
  schema: runSchema,
  key: ['id'],
  json: ['plan', 'owner', 'error'],
});

export const runPhaseReader = rowReader({
  table: runPhases,
  schema: runPhaseSchema,
  key: ['runId', 'phaseId'],
});

export const runStepReader = rowReader({
  table: runSteps,
  schema: savedStepSchema,
  key: ['runId', 'stepId'],
  json: ['before', 'error'],
});

export const runEventReader = rowReader({
  table: runEvents,
  schema: runEventSchema,
  key: ['runId', 'sequence'],
  json: ['body'],
});

export const findingReader = rowReader({
  table: findings,
  schema: findingSchema,
  key: ['runId', 'position'],
  json: ['subject', 'fix', 'matrix'],
  absentWhenNull: ['matrix'],
});

/** `muster db verify` reads all of these tables. */
export const allReaders: readonly RowReader<unknown>[] = [
  siteReader,
  credentialReader,
  clusterReader,
  nodeReader,
  hostKeyReader,
  cleanupReader,
  bundleReader,
  bundleFileReader,
  runReader,
  runPhaseReader,
  runStepReader,
  runEventReader,
  findingReader,
];

/* Model to row. Each value is validated first, so that every saved row can be read again. */

export function credentialRow(credential: Credential, position: number): typeof credentials.$inferInsert {
  const { auth, sudoPassword, ...columns } = credentialSchema.parse(credential);
  return {
    ...columns,
    position,
    auth: JSON.stringify(auth),
    sudoPassword: sudoPassword === undefined ? null : JSON.stringify(sudoPassword),
  };
}

export function clusterRow(cluster: Cluster, position: number): typeof clusters.$inferInsert {
  const row = clusterSchema.parse(cluster);
  const optional = (value: unknown) => (value === undefined ? null : JSON.stringify(value));
  return {
    ...row,
    position,
    tlsSans: JSON.stringify(row.tlsSans),
    registry: JSON.stringify(row.registry),
    imageOverrides: JSON.stringify(row.imageOverrides),
    variables: JSON.stringify(row.variables),
    bundleChecksums: JSON.stringify(row.bundleChecksums),
    isManaged: optional(row.isManaged),
    files: optional(row.files),
    proxy: optional(row.proxy),
    secrets: optional(row.secrets),
    packages: optional(row.packages),
    keepSwap: optional(row.keepSwap),
    timeouts: optional(row.timeouts),
    onboarding: optional(row.onboarding),
  };
}

export function nodeRow(node: Node, position: number): typeof nodes.$inferInsert {
  const { labels, taints, variables, facts, ...columns } = nodeSchema.parse(node);
  return {
    ...columns,
    position,
    labels: JSON.stringify(labels),
    taints: JSON.stringify(taints),
    variables: JSON.stringify(variables),
    facts: facts === null ? null : JSON.stringify(facts),
  };
}

export function hostKeyRow(key: HostKey, position: number): typeof hostKeys.$inferInsert {
  return { ...hostKeySchema.parse(key), position };
}

export function bundleRow(bundle: Bundle): typeof bundles.$inferInsert {
  const { architectures, files: _files, ...columns } = bundleSchema.parse(bundle);
  return { ...columns, architectures: JSON.stringify(architectures) };
}

export function jsonOrNull<T>(schema: z.ZodType<T>, value: T | null): string | null {
  return value === null ? null : JSON.stringify(schema.parse(value));
}
