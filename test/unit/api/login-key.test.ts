import { afterEach, beforeEach, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { Hosts } from '../../../src/main/ports/hosts.ts';
import { createLoginKeys, loginKeyStatus } from '../../../src/main/use-cases/hosts/login-key.ts';
import { requiredSecrets } from '../../../src/main/use-cases/secrets/required-secrets.ts';
import { descriptionOf, saveSite } from '../../../src/main/use-cases/sites/edit-site.ts';
import { exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { connectClient } from '../../support/app/scripted-client.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';

let opened: TestApp;
beforeEach(async () => {
  opened = await openTestApp();
});
afterEach(() => opened.close());

function importHosts(names: readonly string[], setting = '') {
  const hosts = names.map((name, index) => `${name}: { address: 10.0.0.${index + 1}, credential: ops }`);
  const text = `muster: 1
site: { name: Mill, ${setting} }
credentials: { ops: { user: ops, password: ask, sudoPassword: ask } }
hosts: { ${hosts.join(', ')} }
`;
  return importAccepted(opened.app.deps, { text, fileName: 'site.yaml', directory: null }).description.site
    .id;
}

/** Hosts that accept the line. `test` is the login with the key. */
function keysWith(test: () => Promise<void> = () => Promise.resolve()) {
  const added = { exitCode: 0, stdout: 'line\n', stderr: '' };
  const hosts = {
    writer: async (_: unknown, target: unknown) => ({ target, exec: async () => added }),
    execInNewLogin: test,
  } as unknown as Hosts;
  return createLoginKeys({ ...opened.app.deps, hosts }, { canPrompt: false });
}

it('keeps the login key turned off after an edit and in an export', () => {
  const { deps } = opened.app;
  const siteId = importHosts(['a'], 'loginKey: false');
  saveSite(deps, descriptionOf(deps, siteId));
  expect(exportSite(deps, siteId)).toContain('loginKey: false');
  expect(loginKeyStatus(deps, importHosts(['a'])).isAllowed).toBe(true);
});

it('requires the password again when a host is added, and the sudo password always', async () => {
  const siteId = importHosts(['a']);
  const required = () =>
    requiredSecrets(opened.app.deps, siteId).flatMap(({ kind, isOptional }) => (isOptional ? [] : [kind]));
  expect((await keysWith().install(rootContext(), siteId)).sudoLogins).toEqual(['ops']);
  expect(required()).toEqual(['credential-sudo']);
  importHosts(['a', 'b']);
  expect(required()).toEqual(['credential-password', 'credential-sudo']);
});

it('remembers a host after a crash before the test, also when the host leaves the site', async () => {
  const siteId = importHosts(['a']);
  const crashing = keysWith(() => Promise.reject(new Error('crash')));
  await expect(crashing.install(rootContext(), siteId)).rejects.toThrow('crash');
  expect(loginKeyStatus(opened.app.deps, siteId)).toMatchObject({
    hasKey: true,
    hosts: [{ state: 'unknown' }],
  });
  importHosts(['b']);
  expect(loginKeyStatus(opened.app.deps, siteId).hosts).toMatchObject([
    { state: 'absent' },
    { host: 'a', state: 'left' },
  ]);
});

it('refuses a removal during an install, and keeps no key if no host was reached', async () => {
  const siteId = importHosts(['a']);
  const reached = Promise.withResolvers<void>();
  const connecting = Promise.withResolvers<never>();
  opened.app.deps.hosts.writer = () => {
    reached.resolve();
    return connecting.promise;
  };
  const client = connectClient(opened.app.handlers);
  const installing = client.call('loginKey.install', { siteId });
  await reached.promise;
  await expect(client.call('loginKey.remove', { siteId })).rejects.toMatchObject({ code: 'run-locked' });
  connecting.reject(new MusterError('host-unreachable', 'a is down.'));
  expect((await installing).hosts).toMatchObject([{ result: 'failed', state: 'absent' }]);
  expect((await client.call('loginKey.status', { siteId })).hasKey).toBe(false);
});
