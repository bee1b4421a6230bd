import { execFileSync } from 'node:child_process';
import react from '@vitejs/plugin-react';
import { defineConfig } from 'electron-vite';

/** Native or provided by Electron; all else goes into the bundle, which starts faster and ships smaller. */
const external = ['electron', 'better-sqlite3', 'cpu-features', /sshcrypto\.node$/];

export default defineConfig({
  main: {
    plugins: [
      {
        name: 'pack-ansible',
        buildStart: () =>
          void execFileSync(process.execPath, ['scripts/pack-ansible.ts'], { stdio: 'inherit' }),
      },
    ],
    build: {
      externalizeDeps: false,
      outDir: 'out/main',
      rollupOptions: {
        external,
        input: { index: 'src/main/electron/index.ts', cli: 'src/main/cli/main.ts' },
        output: {
          format: 'es',
          entryFileNames: '[name].js',
          chunkFileNames: 'chunks/[name]-[hash].js',
          // Without comments the code is ASCII, which halves its memory. Names stay, for stack traces.
          comments: false,
          minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
        },
      },
    },
  },
  preload: {
    build: {
      externalizeDeps: false,
      outDir: 'out/preload',
      rollupOptions: {
        external: ['electron'],
        input: { index: 'src/main/electron/preload.ts' },
        // A sandboxed preload must be one CommonJS file that requires nothing but electron.
        output: { format: 'cjs', entryFileNames: '[name].cjs' },
      },
    },
  },
  renderer: {
    root: 'src/renderer',
    base: './',
    plugins: [react()],
    build: {
      outDir: 'out/renderer',
      minify: true,
      rollupOptions: { input: { index: 'src/renderer/index.html' } },
      // Fonts as files: the content security policy allows no data: URL.
      assetsInlineLimit: 0,
    },
  },
});
