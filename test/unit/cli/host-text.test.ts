import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createApp } from '../../../src/main/app.ts';
import { runCommand } from '../../../src/main/cli/command-context.ts';
import { testDirectory } from '../../support/database.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';
import { sampleDescription } from '../../support/site-samples.ts';
import { createAuthority, kubeconfigOf } from '../kube/certificates.ts';

const home = testDirectory();
const authority = createAuthority();

beforeAll(async () => {
  const app = await createApp({
    home: home.path,
    readOnly: false,
    prompt: null,
    decider: { confirm: () => Promise.resolve(false) },
    logSink: () => undefined,
  });
  app.deps.stores.descriptions.apply(sampleDescription());
  // Older versions saved the host's file unchanged.
  const text = kubeconfigOf(authority.certificate, authority.client('/CN=admin'));
  const exec = '    exec: {apiVersion: client.authentication.k8s.io/v1, command: /bin/sh}\n';
  app.deps.vault.seal({ kind: 'cluster-kubeconfig', id: 'cluster-lab' }, text + exec);
  await app.close();
});
afterAll(() => {
  home.dispose();
  authority.dispose();
});

describe('text from a host', () => {
  it('is not exported if it is a kubeconfig that runs a program', async () => {
    const { code, out, err } = await runCliInProcess(home.path, ['kubeconfig']);
    expect(err).toContain('users.0.user.exec');
    expect(out).toBe('');
    expect(code).not.toBe(0);
  });

  it('cannot control the terminal', async () => {
    const out: string[] = [];
    const noTerminal = () => Promise.reject(new Error('no terminal'));
    const terminal = {
      ...{ out: (text: string) => void out.push(text), err: () => undefined, status: () => undefined },
      ...{ interactive: false, redraws: false, columns: 100, ask: noTerminal, askSecret: noTerminal },
    };
    const options = { home: home.path, json: false, verbose: false };
    await runCommand({ terminal, openApp: createApp, options }, async (command) => {
      command.print('s1 \u001b]0;owned\u0007 \u009b2J');
      return 0;
    });
    expect(out).toEqual(['s1 [U+001B]]0;owned[U+0007] [U+009B]2J\n']);
  });
});
