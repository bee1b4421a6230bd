import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { type CallContext, rootContext } from '../../../src/main/platform/call-context.ts';
import { download } from '../download.ts';
import { withLock } from '../lock.ts';
import { cacheRoot } from '../paths.ts';
import { run } from '../run-command.ts';
import { throttleProgress } from '../throttle-progress.ts';

const GO_VERSION = '1.26.8';
/** The Go project publishes its toolchains as modules, so the proxy that has Kubernetes has them too. */
const toolchains: Partial<Record<NodeJS.Architecture, { name: string; sha256: string }>> = {
  x64: { name: 'amd64', sha256: '30c2b1bf7dcc88d3eb0a1364e47ddd9128edb3110a30e8a0ef61cd5856b31de7' },
  arm64: { name: 'arm64', sha256: '02b36b6787b3ac767668f630e2998df45a3b1f9ffee08d1bf3ef6487cd658d99' },
};
const packages = ['./cmd/kubernetes', './cmd/workload', 'sigs.k8s.io/cri-tools/cmd/crictl'];
export const flags = ['-trimpath', '-buildvcs=false', '-gcflags=all=-dwarf=false', '-ldflags=-s -w'];
const PROGRESS_MS = 10_000;

/** The directory with the programs `kubernetes`, `crictl` and `workload`. It exists only when they are complete. */
export async function kubernetesPath(): Promise<string> {
  const hash = createHash('sha256').update(JSON.stringify([GO_VERSION, packages, flags]));
  const names = await readdir(import.meta.dirname, { recursive: true });
  for (const name of names.filter((name) => /(\.go|go\.mod|go\.sum)$/.test(name)).sort())
    hash.update(name).update(await readFile(join(import.meta.dirname, name)));
  return join(cacheRoot(), `kubernetes-${hash.digest('hex').slice(0, 16)}`);
}

/**
 * Returns {@link kubernetesPath}, and builds the programs first if they are missing. That takes minutes.
 * @throws Error if a download or the build fails.
 */
export async function ensureKubernetes(ctx: CallContext): Promise<string> {
  const path = await kubernetesPath();
  if (existsSync(path)) return path;
  await withLock(
    ctx,
    { file: join(cacheRoot(), 'locks', 'kubernetes.lock'), what: 'the Kubernetes build' },
    async () => {
      if (existsSync(path)) return;
      // An interrupted build would leave its files in /tmp.
      const scratch = `${path}.scratch`;
      await mkdir(scratch, { recursive: true });
      await build(ctx, path, scratch).finally(() =>
        rm(scratch, { recursive: true, force: true, maxRetries: 10 }),
      );
    },
  );
  return path;
}

/** Returns a function that runs `go` in a module, with the lab's toolchain and caches. */
export async function goIn(ctx: CallContext, module: string, scratch: string) {
  const home = join(cacheRoot(), 'go');
  const program = await ensureGo(ctx, home);
  const env = {
    ...process.env,
    // With cgo the programs would need glibc, which the container images do not have.
    CGO_ENABLED: '0',
    GOCACHE: join(home, 'cache'),
    GOMODCACHE: join(home, 'modules'),
    GOFLAGS: '-modcacherw',
    GOROOT: '',
    GOTOOLCHAIN: 'local',
    GOTMPDIR: scratch,
    GOWORK: 'off',
    // Makes the compiler faster, at the cost of memory.
    GOGC: '400',
  };
  return (args: readonly string[], onLine: (line: string) => void) =>
    // Tests or the app may be running meanwhile.
    run('nice', ['-n', '19', program, '-C', module, ...args], {
      env,
      signal: ctx.signal,
      onLine,
    });
}

async function build(ctx: CallContext, path: string, scratch: string): Promise<void> {
  const go = await goIn(ctx, import.meta.dirname, scratch);
  let modules = 0;
  const report = throttleProgress(ctx, PROGRESS_MS);
  const stale = await go(
    ['list', ...flags, '-deps', '-f', '{{if .Stale}}{{.ImportPath}}{{end}}', ...packages],
    (line) => {
      if (line.startsWith('go: downloading'))
        report(`Kubernetes: downloading module ${++modules} of about 240`);
    },
  );
  const total = stale.split('\n').filter((line) => line !== '').length;
  ctx.progress({
    text: `Kubernetes: compiling ${total} packages on ${availableParallelism()} cores, only once`,
  });
  const startedAt = Date.now();
  let done = 0;
  const unfinished = join(scratch, 'programs');
  await go(['build', ...flags, '-v', '-o', `${unfinished}/`, ...packages], () => {
    done = Math.min(done + 1, total);
    // The first packages are too few to estimate from.
    const minutesLeft =
      done < total / 10 ? null : Math.ceil((((Date.now() - startedAt) / done) * (total - done)) / 60_000);
    report(
      `Kubernetes: compiled ${done} of ${total} packages${minutesLeft === null ? '' : `, about ${Math.max(1, minutesLeft)} min left`}`,
    );
  });
  await rename(unfinished, path);
  ctx.progress({ text: `Kubernetes: built in ${Math.round((Date.now() - startedAt) / 1000)} s` });
}

/** @returns the path of the `go` program. An installed Go is not used, because its version would change the result. */
async function ensureGo(ctx: CallContext, home: string): Promise<string> {
  const toolchain = toolchains[process.arch];
  if (toolchain === undefined) throw new Error(`The lab cannot build Kubernetes on ${process.arch}.`);
  const release = `v0.0.1-go${GO_VERSION}.linux-${toolchain.name}`;
  const root = join(home, release);
  if (!existsSync(root)) {
    const [proxy = 'https://proxy.golang.org'] = /https?:[^,|]+/.exec(process.env.GOPROXY ?? '') ?? [];
    const archive = join(home, `go${GO_VERSION}.zip`);
    await download(ctx, {
      url: `${proxy}/golang.org/toolchain/@v/${release}.zip`,
      sha256: toolchain.sha256,
      path: archive,
    });
    const unpacked = join(home, 'golang.org', `toolchain@${release}`);
    await run('python3', ['-m', 'zipfile', '--extract', archive, home], ctx);
    await run('chmod', ['-R', 'a+x', join(unpacked, 'bin'), join(unpacked, 'pkg/tool')]);
    await rename(unpacked, root);
    await rm(archive);
  }
  return join(root, 'bin/go');
}

if (import.meta.main)
  console.log(await ensureKubernetes(rootContext({ progress: ({ text }) => console.error(text) })));
