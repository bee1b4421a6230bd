import type { NodeStatus } from '../model/node.ts';
import type { RunStatus } from '../model/run.ts';

export const nodeStatusText: Readonly<Record<NodeStatus, string>> = {
  pending: 'pending',
  installing: 'installing',
  active: 'active',
  failed: 'failed',
  draining: 'draining',
  removed: 'removed',
};

export const runStatusText: Readonly<Record<RunStatus, string>> = {
  running: 'running',
  interrupted: 'interrupted',
  cancelled: 'cancelled',
  stopped: 'stopped',
  done: 'done',
  unchanged: 'nothing changed',
  paused: 'paused',
  'rolling-back': 'rolling back',
  'needs-attention': 'needs you',
  'rolled-back': 'rolled back',
};

export const markText = {
  pending: 'pending',
  queued: 'queued',
  unseen: 'not seen yet',
  active: 'active',
  verified: 'verified',
  unchanged: 'already held',
  running: 'running',
  installing: 'installing',
  draining: 'draining',
  interrupted: 'interrupted',
  waiting: 'waiting',
  failed: 'failed',
  removed: 'removed',
  skipped: 'left out',
  'rolling-back': 'rolling back',
  'rolled-back': 'rolled back',
  warns: 'needs you',
  blocks: 'blocks',
  adds: 'draft: add',
  leaves: 'draft: out',
} as const;
