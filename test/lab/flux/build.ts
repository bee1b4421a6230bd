import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type CallContext, rootContext } from '../../../src/main/platform/call-context.ts';
import { flags, goIn } from '../kubernetes/build.ts';
import { withLock } from '../lock.ts';
import { cacheRoot } from '../paths.ts';
import { throttleProgress } from '../throttle-progress.ts';

/** Each is a Go module of its own, because they need different versions of Flux's libraries. */
export const controllers = ['source-controller', 'kustomize-controller'] as const;
const PROGRESS_MS = 10_000;

/**
 * Returns the directory with the real Flux controllers and their CRDs (`crds/`). The first call builds them, which takes minutes.
 * @throws Error if a download or the build fails.
 */
export async function ensureFlux(ctx: CallContext): Promise<string> {
  const hash = createHash('sha256');
  for (const name of controllers) hash.update(await readFile(join(import.meta.dirname, name, 'go.mod')));
  const path = join(cacheRoot(), `flux-${hash.digest('hex').slice(0, 16)}`);
  await withLock(ctx, { file: join(cacheRoot(), 'locks', 'flux.lock'), what: 'the Flux build' }, async () => {
    if (existsSync(path)) return;
    const scratch = `${path}.scratch`;
    await mkdir(scratch, { recursive: true });
    await build(ctx, path, scratch).finally(() =>
      rm(scratch, { recursive: true, force: true, maxRetries: 10 }),
    );
  });
  return path;
}

async function build(ctx: CallContext, path: string, scratch: string): Promise<void> {
  const report = throttleProgress(ctx, PROGRESS_MS);
  const onLine = (line: string) => report(`Flux: building, only once (${line})`);
  const unfinished = join(scratch, 'programs');
  for (const name of controllers) {
    const go = await goIn(ctx, join(import.meta.dirname, name), scratch);
    await go(['build', ...flags, '-v', '-o', `${unfinished}/`, 'tool'], onLine);
    const source = await go(['list', '-m', '-f', '{{.Dir}}', `github.com/fluxcd/${name}`], onLine);
    await cp(join(source.trim(), 'config/crd/bases'), join(unfinished, 'crds'), { recursive: true });
  }
  await rename(unfinished, path);
}

if (import.meta.main)
  console.log(await ensureFlux(rootContext({ progress: ({ text }) => console.error(text) })));
