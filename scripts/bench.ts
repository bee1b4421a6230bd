import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type CallContext, rootContext } from '../src/main/platform/call-context.ts';
import { defaultVersions, packDistribution } from '../test/lab/distribution/pack.ts';
import { installAnsible, prepareMachine } from '../test/lab/machine.ts';
import { describeMachine, loadText } from './bench/describe-machine.ts';
import { isMet, type Metric, metricTable } from './bench/metrics.ts';
import { buildMuster } from './bench/muster.ts';
import type { BenchOptions, Section } from './bench/section.ts';
import { canvas } from './bench/sections/canvas.ts';
import { changes } from './bench/sections/changes.ts';
import { desktop } from './bench/sections/desktop.ts';
import { fleet } from './bench/sections/fleet.ts';
import { install } from './bench/sections/install.ts';
import { journal } from './bench/sections/journal.ts';
import { k3sAnsible } from './bench/sections/k3s-ansible.ts';
import { logView } from './bench/sections/log-view.ts';
import { playbooks } from './bench/sections/playbooks.ts';
import { preflight } from './bench/sections/preflight.ts';
import { terminals } from './bench/sections/terminals.ts';
import { ui } from './bench/sections/ui.ts';

const sections: readonly Section[] = [
  preflight,
  playbooks,
  install,
  k3sAnsible,
  changes,
  fleet,
  journal,
  logView,
  canvas,
  ui,
  desktop,
  terminals,
];
const usage = `npm run bench [-- [--repeat N] [--patience S] section …]   (metrics on standard output, progress on standard error)
  --repeat N     measure everything N times (default: short measurements 5 times, installs 3 times)
  --patience S   wait up to S seconds each time for the machine to become idle (default 180)
  --baseline DIR compare the install with another built checkout of Muster, instead of the shell script
  --k3s-ansible DIR  a checkout of k3s-ansible to compare the install with
${sections.map(({ name, title }) => `  ${name.padEnd(14)} ${title}`).join('\n')}
Exits with 0 if every target is met, 1 if one is missed, and 2 if something could not be measured.`;

const startedAt = Date.now();
const stop = new AbortController();
const onSignal = () => {
  log('Stopping. Removing everything the benchmark created.');
  stop.abort(new Error('stopped'));
};
process.once('SIGINT', onSignal);
process.once('SIGTERM', onSignal);

function log(text: string): void {
  console.error(`${((Date.now() - startedAt) / 1000).toFixed(0).padStart(5)} s  ${text}`);
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      repeat: { type: 'string' },
      patience: { type: 'string', default: '180' },
      baseline: { type: 'string' },
      'k3s-ansible': { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  const chosen =
    positionals.length === 0 ? sections : sections.filter(({ name }) => positionals.includes(name));
  const unknown = positionals.find((word) => !sections.some(({ name }) => name === word));
  const repeat = values.repeat === undefined ? undefined : Number(values.repeat);
  const maxWaitSeconds = Number(values.patience);
  const wrong = unknown !== undefined || !(maxWaitSeconds >= 0) || (repeat !== undefined && !(repeat >= 1));
  if (values.help || wrong) {
    console.log(usage);
    return values.help ? 0 : 2;
  }
  const ctx = rootContext({ signal: stop.signal, progress: ({ text }) => log(text) });
  return measureAll(ctx, chosen, {
    shortRepeats: repeat ?? 5,
    longRepeats: repeat ?? 3,
    maxWaitSeconds,
    baseline: values.baseline,
    k3sAnsible: values['k3s-ansible'],
  });
}

async function measureAll(
  ctx: CallContext,
  chosen: readonly Section[],
  options: BenchOptions,
): Promise<number> {
  // The path is short, because sockets are created in it.
  const directory = await mkdtemp(join(tmpdir(), 'mb-'));
  const metrics: Metric[] = [];
  try {
    await prepareMachine(ctx);
    await installAnsible(ctx);
    ctx.progress({ text: 'building Muster' });
    await buildMuster(ctx);
    const bundle = await packDistribution(ctx, { distribution: 'rke2', version: defaultVersions.rke2 });
    console.log(await describeMachine());
    for (const section of chosen) {
      ctx.progress({ text: section.title });
      metrics.push(...(await section.measure(ctx, { directory, bundle, distribution: 'rke2' }, options)));
    }
  } finally {
    if (metrics.length > 0) console.log(`\n${metricTable(metrics)}\n\nload at the end: ${loadText()}`);
    await rm(directory, { recursive: true, force: true });
  }
  return metrics.every((metric) => isMet(metric) !== false) ? 0 : 1;
}

try {
  process.exitCode = await main();
} catch (error) {
  const message = error instanceof Error ? error.message : String(error);
  log(stop.signal.aborted ? 'stopped' : `Not everything could be measured: ${message}`);
  process.exitCode = stop.signal.aborted ? 130 : 2;
}
