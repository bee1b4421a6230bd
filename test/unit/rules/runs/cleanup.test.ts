import { expect, it } from 'vitest';
import { nodeIdSchema, runIdSchema } from '../../../../src/shared/model/ids.ts';
import type { SavedCleanup } from '../../../../src/shared/model/run.ts';
import { cleanupText, withCommand } from '../../../../src/shared/rules/runs/cleanup.ts';

const saved: SavedCleanup = {
  nodeId: nodeIdSchema.parse('n1'),
  hostname: 's3',
  clusterName: 'edge',
  runId: runIdSchema.parse('run-1'),
  operation: 'uninstall',
  remains: 'K3s (server) with its data in /var/lib/rancher/k3s',
  since: '2026-01-01T00:00:00.000Z',
};
const run = { status: 'rolled-back' } as const;
const cluster = (installStage: 'none' | 'completed') => ({ installStage });

it('describes what remains on a host and how to clean it', () => {
  expect(cleanupText(withCommand(saved, { run, cluster: cluster('none') }))).toBe(
    's3 still has K3s (server) with its data in /var/lib/rancher/k3s of cluster edge. When the host is reachable again, run `muster down edge`.',
  );
});

it('never names the command that removes the cluster once it is installed again', () => {
  const { command } = withCommand(saved, { run, cluster: cluster('completed') });
  expect(command).toBe('muster remove s3');
});

it('names the rollback that skipped the host', () => {
  const rolledBack = { ...saved, operation: 'rollback' } as const;
  expect(withCommand(rolledBack, { run, cluster: cluster('completed') }).command).toBe(
    'muster rollback run-1',
  );
});

it('never names the command that rolls back the whole run after a partial rollback', () => {
  const place = { run: { status: 'stopped' }, cluster: cluster('completed') } as const;
  const { command } = withCommand({ ...saved, operation: 'rollback' }, place);
  expect(command).toBe('muster rollback run-1 --only-failed');
});
