import { defineConfig } from '@playwright/test';

export default defineConfig({
  testMatch: '*.spec.ts',
  globalSetup: './setup.ts',
  outputDir: '../../test-results/desktop',
  // Each worker has its own display. One of them mostly waits, for the idle minute of the connection trace.
  workers: 2,
  fullyParallel: true,
  forbidOnly: true,
  // Both timeouts only guard against hangs.
  timeout: 240_000,
  expect: { timeout: 60_000 },
  reporter: 'list',
});
