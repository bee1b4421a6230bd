import { createDecipheriv } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Snapshot } from '../../../src/main/orchestrator/engine/phase.ts';
import type { SecretName } from '../../../src/main/ports/secrets.ts';
import { saveSnapshotFile, snapshotPath } from '../../../src/main/use-cases/run-files/snapshot-file.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { clusterIdSchema, runIdSchema } from '../../../src/shared/model/ids.ts';
import { testDirectory } from '../../support/database.ts';
import { memoryVault } from '../../support/remote-harness.ts';

let directory: ReturnType<typeof testDirectory>;
const secrets = new Map<string, string>();
beforeEach(() => {
  directory = testDirectory();
  secrets.clear();
});
afterEach(() => directory.dispose());

const run = { id: runIdSchema.parse('run-1'), clusterId: clusterIdSchema.parse('c') };
const vault = {
  ...memoryVault(secrets),
  seal: ({ kind, id }: SecretName, value: string) => void secrets.set(`${kind}/${id}`, value),
};
const deps = () => ({ runsDirectory: directory.path, vault });
const path = () => snapshotPath(deps(), run.id);
const save = (read: Snapshot['read']) =>
  saveSnapshotFile(deps(), run, { name: 'before', token: 'S3CRET', read });
const content: Snapshot['read'] = async (write) => {
  for (const chunk of ['etcd ', 'DATA']) write(Buffer.from(chunk));
};
const plainText = '{"name":"before","token":"S3CRET"}\netcd DATA';

function decrypt(file: Buffer): string {
  const key = Buffer.from(secrets.get('cluster-snapshot-key/c') ?? '', 'hex');
  const decipher = createDecipheriv('aes-256-gcm', key, file.subarray(1, 13)).setAuthTag(file.subarray(-16));
  return Buffer.concat([decipher.update(file.subarray(13, -16)), decipher.final()]).toString();
}

it('saves the snapshot with its token, readable only with the key in the vault', async () => {
  await save(content);
  const file = readFileSync(path());
  expect(file.toString('latin1')).not.toMatch(/S3CRET|DATA/);
  expect(statSync(path()).mode & 0o777).toBe(0o600);
  expect(decrypt(file)).toBe(plainText);
  expect(() => decrypt(file.subarray(0, -1))).toThrow(/authenticate/);
});

it('keeps the key, so that earlier snapshots stay readable, and never reuses a nonce', async () => {
  await save(content);
  const first = readFileSync(path());
  await save(content);
  expect(decrypt(first)).toBe(plainText);
  expect(readFileSync(path()).subarray(1, 13)).not.toEqual(first.subarray(1, 13));
});

it('keeps the snapshot of the run when a rollback saves its own', async () => {
  await save(content);
  await saveSnapshotFile(
    deps(),
    run,
    { name: 'later', token: 'x', read: content },
    '2026-03-08T08:00:00.000Z',
  );
  expect(decrypt(readFileSync(path()))).toBe(plainText);
  expect(readdirSync(dirname(path()))).toContain('etcd-snapshot-rollback-20260308T080000000Z.sealed');
});

it('leaves no file if the download fails halfway', async () => {
  const lost = new MusterError('host-unreachable', 's1 went away.');
  await expect(save((write) => content(write).then(() => Promise.reject(lost)))).rejects.toBe(lost);
  expect(readdirSync(dirname(path()))).toEqual([]);
});

it('names the directory if it cannot be written', async () => {
  writeFileSync(dirname(path()), '');
  await expect(save(content)).rejects.toMatchObject({
    code: 'disk-full',
    message: expect.stringContaining(dirname(path())),
  });
});
