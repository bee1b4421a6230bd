import fc from 'fast-check';
import { createCaseDatabases } from './case-database.ts';
import { runScenario, type ScenarioResult } from './model.ts';
import { describeScenario, type Moment, type Scenario } from './scenario.ts';
import { installFakeTimers, restoreTimers } from './time.ts';

export interface PropertyOptions {
  /** The default; `MUSTER_PROPERTY_CASES` overrides it. */
  readonly cases: number;
}

const DEFAULT_SEED = 7;

/**
 * Runs many scenarios. `MUSTER_PROPERTY_SEED` reproduces a run.
 * @throws Error with the shortest scenario that breaks a rule, and its trace.
 */
export async function checkProperty(
  scenarios: fc.Arbitrary<Scenario>,
  { cases }: PropertyOptions,
): Promise<void> {
  const { MUSTER_PROPERTY_CASES: caseCount, MUSTER_PROPERTY_SEED: seed } = process.env;
  await withDatabases(async (runOne) => {
    const property = fc.asyncProperty(scenarios, async (scenario) => throwViolations(await runOne(scenario)));
    // A fixed seed makes everyday failures point to a recent change. A soak test uses a random seed to find new ones.
    const given = seed ?? (caseCount === undefined ? DEFAULT_SEED : undefined);
    const parameters = {
      numRuns: Number(caseCount ?? cases),
      ...(given !== undefined && { seed: Number(given) }),
    };
    await fc.assert(property, parameters);
  });
}

/** @throws Error with the scenario and its trace if it breaks a rule. */
export async function checkScenario(scenario: Scenario): Promise<void> {
  await withDatabases(async (runOne) => throwViolations(await runOne(scenario), scenario));
}

/**
 * Runs a scenario once for each moment in it.
 * @returns where processes died. @throws Error with the scenario and its trace if it breaks a rule.
 */
export async function checkEveryMoment(scenarioWith: (at: Moment) => Scenario): Promise<readonly string[]> {
  const deaths: string[] = [];
  await withDatabases(async (runOne) => {
    for (let moment = 1; ; moment += 1) {
      const scenario = scenarioWith({ moment });
      const result = await runOne(scenario);
      throwViolations(result, scenario);
      deaths.push(...result.deaths);
      if (result.deaths.length === 0) return;
    }
  });
  return deaths;
}

async function withDatabases<T>(
  work: (runOne: (scenario: Scenario) => Promise<ScenarioResult>) => Promise<T>,
): Promise<T> {
  const databases = createCaseDatabases();
  installFakeTimers();
  try {
    return await work(async (scenario) => {
      const database = databases.next();
      try {
        return await runScenario(scenario, database);
      } finally {
        databases.forget(database);
      }
    });
  } finally {
    restoreTimers();
    databases.close();
  }
}

function throwViolations({ trace }: ScenarioResult, scenario?: Scenario): void {
  if (trace.violations.length === 0) return;
  throw new Error(
    [...(scenario === undefined ? [] : [describeScenario(scenario)]), ...trace.lines].join('\n'),
  );
}
