import { existsSync, statfsSync } from 'node:fs';
import { defineConfig } from 'vitest/config';

/** Unit tests keep their files in memory if 512 MiB are free. The journal syncs at every step, which would dominate on a slow disk. */
function inMemory(): Record<string, string> {
  const dir = '/dev/shm';
  if (!existsSync(dir)) return {};
  const { bavail, bsize } = statfsSync(dir);
  return bavail * bsize > 512 * 1024 * 1024 ? { TMPDIR: dir } : {};
}

/** These timeouts only guard against hangs. Vitest's default of 1 s is too short for a slow machine. */
const patient = { poll: { timeout: 120_000 } };

/** Slow tests on hosts that `npm test` leaves to `npm run test:extended`. */
const extended = [
  'adopt-rke2',
  'ansible-by-hand',
  'ansible-playbooks',
  'ansible-pythons',
  'cancel',
  'data-directory',
  'distribution-*',
  'limit',
  'onboard',
  'onboard-addons',
  'onboard-adopted',
  'onboard-gitops',
  'onboard-watch',
  'quorum-gate',
  'rollback-continue',
  'rollback-hosts',
].map((name) => `test/integration/${name}.test.ts`);

/** Unit tests that spend seconds on databases, key derivation, fonts, fuzzing or processes. `npm test` runs them; `npm run check` does not. */
const slow = [
  'ansible/hostile-facts',
  'api/adopt',
  'bench/timed-program',
  'bundles/verify',
  'cli/*',
  'git/*',
  'orchestrator/scenarios',
  'platform/electron-binary',
  'remote/lock',
  'remote/ssh',
  'reports/pdf',
  'rules/import/hostile',
  'secrets/vault-key',
  'serve/*',
  'site-file/{fuzz,hostile,round-trip}',
  'store/**/*',
  'use-cases/**/*',
].map((name) => `test/unit/${name}.test.ts`);

const withoutHosts = {
  testTimeout: 240_000,
  expect: patient,
  // By default Vitest leaves one core free, which is half of a small laptop.
  maxWorkers: '100%',
  // Loading the modules again for every file takes longer than most tests.
  isolate: false,
  fsModuleCache: true,
  env: inMemory(),
};

/** Real hosts share one machine: two files at a time. Each has a lab of its own name. */
const onHosts = {
  testTimeout: 900_000,
  hookTimeout: 900_000,
  expect: { poll: { timeout: 300_000 } },
  maxWorkers: 2,
};

export default defineConfig({
  test: {
    globalSetup: 'scripts/pack-ansible.ts',
    projects: [
      {
        test: { name: 'arch', include: ['test/arch/**/*.test.ts'], testTimeout: 60_000 },
      },
      { test: { name: 'unit', include: ['test/unit/**/*.test.{ts,tsx}'], exclude: slow, ...withoutHosts } },
      { test: { name: 'slow', include: slow, ...withoutHosts } },
      {
        // Checks the engine's invariants on generated scenarios. Too slow for `npm run check`.
        test: {
          name: 'properties',
          include: ['test/properties/**/*.test.ts'],
          testTimeout: 600_000,
          maxWorkers: '100%',
        },
      },
      {
        test: {
          name: 'integration',
          include: ['test/integration/**/*.test.ts'],
          exclude: ['test/integration/survival-*.test.ts', ...extended],
          ...onHosts,
        },
      },
      { test: { name: 'extended', include: extended, ...onHosts } },
      {
        // These take minutes each, and need the machine for themselves.
        test: {
          name: 'survival',
          include: ['test/integration/survival-*.test.ts'],
          testTimeout: 900_000,
          hookTimeout: 600_000,
          expect: patient,
          fileParallelism: false,
        },
      },
    ],
  },
});
