import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ReadRunner } from '../../../src/main/ports/hosts.ts';
import { hostNamed } from '../../../src/main/use-cases/hosts/host-logs.ts';
import type { NodeId } from '../../../src/shared/model/ids.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { connectClient } from '../../support/app/scripted-client.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';

const text = `muster: 1
site: { name: Mill }
credentials: { field: { user: field, agent: true } }
hosts: { spare: { address: 10.0.0.1, credential: field } }
`;

let opened: TestApp;
let nodeId: NodeId;
beforeEach(async () => {
  opened = await openTestApp();
  importAccepted(opened.app.deps, { text, fileName: 'site.yaml', directory: null });
  nodeId = hostNamed(opened.app.deps, 'Mill/spare').id;
});
afterEach(() => opened.close());

/** A client of an app whose host answers every command with these chunks. */
function clientWith(chunks: readonly string[]) {
  opened.app.deps.hosts.reader = async (_ctx, target): Promise<ReadRunner> => ({
    target,
    read: async (_limited, { onStdout }) => {
      for (const chunk of chunks) onStdout?.(Buffer.from(chunk));
      return { exitCode: 0, stdout: chunks.slice(0, 2).join(''), stderr: '' };
    },
  });
  return connectClient(opened.app.handlers);
}

function linesOf(chunks: readonly string[]): Promise<readonly string[]> {
  const lines: string[] = [];
  return new Promise((resolve, reject) => {
    clientWith(chunks).stream(
      'log.host',
      { nodeId, source: { kind: 'system' }, lines: 10, follow: false },
      {
        onItem: (batch) => void lines.push(...batch),
        onEnd: (error) => (error === null ? resolve(lines) : reject(error)),
      },
    );
  });
}

describe('logs of a hostile host', () => {
  it('lists only valid names of units and pods', async () => {
    const client = clientWith(['ssh.service loaded\n\u001b[2Jx\n$(id)\n\0a_web_1\n*_*_1\n.._.._1\n\0']);
    expect(await client.call('log.hostSources', { nodeId })).toEqual({ units: ['ssh'], pods: ['a/web'] });
  });

  it('hides a secret that is split by a chunk or a colour, and passes on no control characters', async () => {
    opened.app.deps.vault.protect('swordfish');
    const [line, last] = await linesOf(['a sword', 'fish sword\u001b[31mfish \u0008\u202e\n', 'no newline']);
    expect(line).toMatch(/^a .* \[U\+0008\]\[U\+202E\]$/);
    expect(line).not.toMatch(/sword|fish/);
    expect(last).toBe('no newline');
  });

  it('truncates an endless line', async () => {
    const lines = await linesOf([...Array.from({ length: 100 }, () => 'x'.repeat(32_000)), '\nnext\n']);
    expect(lines).toEqual([`${'x'.repeat(8193)} [line truncated]`, 'next']);
  });

  it('skips the oldest lines of a flood, and says how many', async () => {
    const lines = await linesOf([...Array.from({ length: 2200 }, () => `${'-'.repeat(8000)}\n`), 'last\n']);
    const skipped = Number(/^\[([\d,]+) lines skipped/.exec(lines[0] ?? '')?.[1]?.replace(',', ''));
    expect(skipped + lines.length - 1).toBe(2201);
    expect(lines.at(-1)).toBe('last');
  });
});
