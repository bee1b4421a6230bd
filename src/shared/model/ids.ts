import { z } from 'zod';

/** IDs are branded strings, so that a node ID cannot be passed as a run ID. */
export const siteIdSchema = z.string().min(1).brand<'SiteId'>();
export const clusterIdSchema = z.string().min(1).brand<'ClusterId'>();
export const nodeIdSchema = z.string().min(1).brand<'NodeId'>();
export const credentialIdSchema = z.string().min(1).brand<'CredentialId'>();
export const runIdSchema = z.string().min(1).brand<'RunId'>();
export const stepIdSchema = z.string().min(1).brand<'StepId'>();
export const bundleIdSchema = z.string().min(1).brand<'BundleId'>();
export const terminalIdSchema = z.string().min(1).max(100).brand<'TerminalId'>();
export const uploadIdSchema = z.string().min(1).max(100).brand<'SendingId'>();

export type SiteId = z.infer<typeof siteIdSchema>;
export type ClusterId = z.infer<typeof clusterIdSchema>;
export type NodeId = z.infer<typeof nodeIdSchema>;
export type CredentialId = z.infer<typeof credentialIdSchema>;
export type RunId = z.infer<typeof runIdSchema>;
/** `<phase id>` for a cluster step, `<phase id>/<hostname>` for a node step. Stays the same when the run is resumed. */
export type StepId = z.infer<typeof stepIdSchema>;
export type BundleId = z.infer<typeof bundleIdSchema>;
/** One terminal on one host. It stays the same across reconnects. */
export type TerminalId = z.infer<typeof terminalIdSchema>;
/** One file upload to a host. */
export type UploadId = z.infer<typeof uploadIdSchema>;
