import { checkSteps } from './check-steps.ts';
import { printStep, runStep, type StepResult, summary } from './steps.ts';

/** More steps would only compete for the cores. */
const PARALLEL = 2;

const queue = checkSteps().values();
const results: StepResult[] = [];

async function worker(): Promise<void> {
  for (const step of queue) {
    const result = await runStep(step);
    printStep(step, result);
    results.push(result);
  }
}

await Promise.all(Array.from({ length: PARALLEL }, worker));
const { line, ok } = summary(results);
console.log(line);
process.exitCode = ok ? 0 : 1;
