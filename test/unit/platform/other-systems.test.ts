import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { restrictToOwner } from '../../../src/main/platform/own-directory.ts';
import { defaultDataDirectory } from '../../../src/main/platform/resource-paths.ts';

const fakePlatform = (platform: NodeJS.Platform) =>
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

test('the data directory on macOS is in Application Support', () => {
  fakePlatform('darwin');
  expect(defaultDataDirectory({})).toBe(join(homedir(), 'Library', 'Application Support', 'Muster'));
});

/** Wine accepts icacls but does not enforce it, so scripts stand in for the Windows tools. */
describe.skipIf(process.platform === 'win32')('a directory outside the profile on Windows', () => {
  let root: string;
  const tool = (name: string, script: string) =>
    writeFileSync(join(root, 'System32', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

  beforeEach(() => {
    // Not in /dev/shm, which may forbid running programs.
    root = realpathSync(mkdtempSync(join(process.platform === 'linux' ? '/tmp' : tmpdir(), 'muster-acl-')));
    mkdirSync(join(root, 'System32'));
    tool('whoami.exe', 'echo "site/field S-1-5-21-1-2-3-1001"');
    vi.stubEnv('SystemRoot', root);
    fakePlatform('win32');
  });
  afterEach(() => rmSync(root, { recursive: true }));

  test('is open only to the user, the system and administrators', () => {
    tool('icacls.exe', `printf '%s\\n' "$@" >${root}/arguments`);
    restrictToOwner(root);
    expect(readFileSync(join(root, 'arguments'), 'utf8').trim().split('\n')).toEqual([
      root,
      '/inheritance:r',
      '/grant:r',
      '*S-1-5-21-1-2-3-1001:(OI)(CI)F',
      '*S-1-5-18:(OI)(CI)F',
      '*S-1-5-32-544:(OI)(CI)F',
    ]);
  });

  test('is refused if its access list cannot be set', () => {
    tool('icacls.exe', 'exit 5');
    expect(() => restrictToOwner(root)).toThrow(`Cannot protect ${root} from other users.`);
  });
});
