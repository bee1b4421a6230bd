import { rootContext } from '../src/main/platform/call-context.ts';
import { prepareDesktop } from '../test/desktop/machine.ts';
import { prepareMachine } from '../test/lab/machine.ts';
import { checkSteps } from './check-steps.ts';
import { ensureBrowser } from './ensure-browser.ts';
import { printStep, runStep, type StepDefinition, type StepResult, summary } from './steps.ts';

/** Checks without hosts run two at a time. Tests on hosts run after them. */
const PARALLEL_CHECKS = 2;

const results: StepResult[] = [];
const ctx = rootContext({ progress: ({ text }) => console.log(`        ${text}`) });

async function runAll(steps: readonly StepDefinition[], parallel: number): Promise<void> {
  const queue = steps.values();
  const worker = async () => {
    for (const step of queue) {
      const result = await runStep(step);
      printStep(step, result);
      results.push(result);
    }
  };
  await Promise.all(Array.from({ length: parallel }, worker));
}

/** Why hosts cannot run here, or undefined when they can. Installs what is missing where that is possible. */
async function whyNoHosts(): Promise<string | undefined> {
  try {
    await prepareMachine(ctx);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

const noHosts = await whyNoHosts();
// The first build takes minutes, and uses the time that the tests before the clusters leave idle.
const kubernetes: StepDefinition = {
  name: 'building Kubernetes',
  argv: ['node', 'test/lab/kubernetes/build.ts'],
  live: true,
  skip: noHosts,
};
const building = runAll([kubernetes], 1);
const noBrowser = await ensureBrowser(ctx);
const noDesktop = await prepareDesktop(ctx).catch(
  (error: unknown) => `cannot prepare the desktop: ${String(error)}`,
);
const endToEnd = (project: string): StepDefinition => ({
  name: `end to end: ${project}`,
  argv: ['playwright', 'test', '--project', project],
  report: 'playwright',
  live: true,
  skip: noBrowser ?? noHosts,
});
await runAll([{ name: 'Ansible packages', argv: ['node', 'scripts/pack-ansible.ts'] }], 1);
await runAll(checkSteps(), PARALLEL_CHECKS);
await runAll(
  [
    { name: 'build', argv: ['electron-vite', 'build'] },
    { name: 'slow unit tests', argv: ['vitest', 'run', '--project', 'slow'], report: 'vitest' },
    { name: 'properties', argv: ['vitest', 'run', '--project', 'properties'], report: 'vitest' },
    {
      name: 'desktop',
      argv: ['playwright', 'test', '-c', 'test/desktop'],
      report: 'playwright',
      skip: noDesktop,
    },
    endToEnd('browser'),
  ],
  1,
);
await building;
if (!results.some(({ name, failed }) => name === kubernetes.name && failed > 0)) {
  const argv = ['vitest', 'run', '--project', 'integration'];
  await runAll(
    [{ name: 'integration', argv, report: 'vitest', live: true, skip: noHosts }, endToEnd('cluster')],
    1,
  );
}
const { line, ok } = summary(results);
console.log(line);
process.exitCode = ok ? 0 : 1;
