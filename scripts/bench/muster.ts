import { mkdtemp, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { defaultVersions } from '../../test/lab/distribution/pack.ts';
import type { Lab } from '../../test/lab/lab.ts';
import { acceptOptions } from '../../test/support/accepted-site.ts';
import { labSiteFile } from '../../test/support/lab-site.ts';
import { type Timing, timed } from './timed-program.ts';

const root = join(import.meta.dirname, '..', '..');

/** The benchmark's working directory and bundle. */
export interface Workspace {
  /** Removed at the end. */
  readonly directory: string;
  readonly distribution: 'rke2' | 'k3s';
  /** Artifact directory of its stand-in. */
  readonly bundle: string;
}

/** The built command with a data directory of its own, and a site file for a lab's hosts. */
export interface Muster {
  /** Runs a command and times it, from the start of its process to the end. @throws Error when it fails. */
  run(ctx: CallContext, words: readonly string[], onLine?: (line: string) => void): Promise<Timing>;
  readonly site: string;
  /** Options that accept what the site file says. */
  readonly accept: readonly string[];
  readonly directory: string;
}

/** Muster with an empty data directory. */
export async function newMuster(
  { directory, bundle, distribution }: Workspace,
  lab: Lab,
  checkout = root,
): Promise<Muster> {
  const own = await mkdtemp(join(directory, 'm-'));
  const site = join(own, 'site.yaml');
  const text = labSiteFile(lab, {
    distribution,
    version: defaultVersions[distribution],
    bundle,
    clusterName: 'bench',
  });
  await writeFile(site, text, { mode: 0o600 });
  return { ...musterAt(join(own, 'home'), own, checkout), site, accept: acceptOptions(text), directory: own };
}

/** The built CLI on an existing data directory. */
export function musterAt(home: string, cwd = home, checkout = root): Pick<Muster, 'run'> {
  const start = [process.execPath, resolve(checkout, 'bin', 'muster.js'), '--home', home];
  return {
    run: (ctx, words, onLine) =>
      timed(ctx, { argv: [...start, ...words], cwd, ...(onLine !== undefined && { onLine }) }),
  };
}

/** Builds the command that is measured. */
export async function buildMuster(ctx: CallContext): Promise<void> {
  await timed(ctx, { argv: [join(root, 'node_modules', '.bin', 'electron-vite'), 'build'], cwd: root });
}
