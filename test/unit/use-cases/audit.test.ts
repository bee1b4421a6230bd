import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { HostShells } from '../../../src/main/ports/hosts.ts';
import { auditedShells } from '../../../src/main/use-cases/audit.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { byKey, credentialOf, hostTarget } from '../../support/remote-harness.ts';
import { sampleDescription, sampleRun, sampleRunId } from '../../support/site-samples.ts';
import { fakeShell } from '../terminals/fake-shell.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
  database.stores.descriptions.apply(sampleDescription());
});
afterEach(() => database.dispose());

const size = { columns: 80, rows: 24 };
const entries = (name?: string) =>
  database.stores.audit
    .list(9, name === undefined ? {} : { name })
    .map(({ what, subject, result, detail }) => [what, subject, result, detail]);

describe('terminals in the audit trail', () => {
  const open = async (shell: HostShells['shell']) => {
    const [node] = sampleDescription().nodes;
    if (node === undefined) throw new Error('no node');
    const target = hostTarget(
      { name: node.hostname, address: '10.0.0.1', port: 22 },
      credentialOf({ user: 'ops', auth: byKey }),
    );
    const hosts = auditedShells(database, { shell, startUpload: () => Promise.reject(new Error('unused')) });
    await hosts.shell(rootContext(), { ...target, nodeId: node.id }, size).catch(() => undefined);
  };

  it('are listed with the host, its cluster and the login', async () => {
    await open(async () => fakeShell());
    const opened = ['open terminal', 'server-1', 'done', 'as ops'];
    expect(entries()).toEqual([opened]);
    expect(entries('server-1')).toEqual([opened]);
    expect(entries('lab')).toEqual([opened]);
  });

  it('are listed when the login is refused, but not for each attempt to reach a host that is down', async () => {
    await open(() => Promise.reject(new MusterError('host-unreachable', 'no answer', { retryable: true })));
    await open(() => Promise.reject(new MusterError('host-login', 'Password rejected.')));
    expect(entries()).toEqual([['open terminal', 'server-1', 'failed', 'Password rejected.']]);
  });

  it('open even when the entry cannot be written', async () => {
    const record = () => {
      throw new MusterError('disk-full', "The laptop's disk is full.");
    };
    const stores = { ...database.stores, audit: { ...database.stores.audit, record } };
    const shell = fakeShell();
    const unused = () => Promise.reject(new Error('unused'));
    const hosts = auditedShells({ ...database, stores }, { shell: async () => shell, startUpload: unused });
    const target = hostTarget(
      { name: 'km7', address: '10.0.0.1', port: 22 },
      credentialOf({ user: 'ops', auth: byKey }),
    );
    expect(await hosts.shell(rootContext(), target, size)).toBe(shell);
  });
});

describe('runs in the audit trail', () => {
  it('are listed with their start, their end and their hosts', () => {
    const { journal } = database;
    journal.begin(sampleRun('run-1'));
    const error = { code: 'node-failed', message: 'server-2 broke', retryable: false } as const;
    journal.finishRun(sampleRunId(), 'stopped', error);
    journal.claim(sampleRunId(), 'rolling-back', sampleRun('run-1').owner);
    journal.finishRun(sampleRunId(), 'rolled-back', null);
    const all = [
      ['roll back run', 'lab', 'done', 'run-1'],
      ['install cluster', 'lab', 'failed', 'server-2 broke'],
      ['install cluster', 'lab', 'started', 'run-1'],
    ];
    expect(entries()).toEqual(all);
    for (const name of ['lab', 'server-2', 'run-1']) expect(entries(name), name).toEqual(all);
  });

  it('are listed when their process died', () => {
    database.journal.begin(sampleRun('run-1'));
    database.journal.reap(() => false);
    expect(entries()[0]).toEqual([
      'install cluster',
      'lab',
      'failed',
      'Muster exited before the outcome was known.',
    ]);
  });
});
