import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');

build();
follow(process.execPath, [join(root, 'out/main/cli.js'), 'open', ...process.argv.slice(2)]);

/** Builds quietly; what the build says is shown only when it fails. */
function build(): void {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, 'node_modules/electron-vite/bin/electron-vite.js'), 'build'],
    {
      cwd: root,
      encoding: 'utf8',
    },
  );
  if (status === 0) return;
  process.stderr.write(`${stdout}${stderr}\nThe build failed; nothing was started.\n`);
  process.exit(status ?? 1);
}

/** Runs a program and exits with its code. The terminal sends Ctrl-C to it directly. */
function follow(command: string, args: readonly string[]): void {
  process.on('SIGINT', () => undefined);
  const child = spawn(command, [...args], { cwd: process.cwd(), stdio: 'inherit' });
  process.on('SIGTERM', () => child.kill('SIGTERM'));
  child.on('error', (error) => {
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 1;
  });
  child.on('exit', (code, signal) => {
    process.exitCode = code ?? (signal === 'SIGINT' ? 130 : 1);
  });
}
