import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { MusterError, toWireError, wireErrorSchema } from '../../../src/shared/model/error.ts';
import { commandStep, type FixStep, RUN_PLACEHOLDER, withCliHint } from '../../../src/shared/model/fix.ts';
import { runIdSchema } from '../../../src/shared/model/ids.ts';
import { redactFix } from '../../../src/shared/rules/runs/redact-event.ts';
import { describeFix, fixLines } from '../../../src/shared/words/fixes.ts';
import { restartStep } from '../../../src/shared/words/limit.ts';

const cases: readonly [step: FixStep, cli: string, app: string][] = [
  ['Plug the cable in.', 'Plug the cable in.', 'Plug the cable in.'],
  [
    { action: 'resume', target: 'edge' },
    'To continue, run `muster resume edge`.',
    'To continue, select "Resume…" on the Run screen.',
  ],
  [
    { action: 'rollback' },
    'To roll back the run, run `muster rollback`.',
    'To roll back the run, select "Roll back…" on the Run screen, then "The whole run" if asked.',
  ],
  [
    { action: 'rollback', target: 'run-1', args: [] },
    'To roll back the run, run `muster rollback run-1`.',
    'To roll back the run, go to the History screen ("Show all runs" on the Run screen), filter by run-1 and open the run. Select "Roll back…", then "The whole run" if asked.',
  ],
  [
    { action: 'rollback', target: RUN_PLACEHOLDER, purpose: 'To roll back one of them' },
    'To roll back one of them, run `muster rollback RUN`.',
    'To roll back one of them, go to the History screen ("Show all runs" on the Run screen) and open the run. Select "Roll back…", then "The whole run" if asked.',
  ],
  [
    { action: 'rollback', args: ['--only-failed'] },
    'To roll back the run, run `muster rollback --only-failed`.',
    'To roll back the run, select "Roll back…" on the Run screen, then "Only failed hosts".',
  ],
  [
    { action: 'rollback', target: 'run-1', args: ['--only-failed'], purpose: 'To remove s3' },
    'To remove s3, run `muster rollback run-1 --only-failed`.',
    'To remove s3, go to the History screen ("Show all runs" on the Run screen), filter by run-1 and open the run. Select "Roll back…", then "Only failed hosts".',
  ],
  [
    { action: 'resume-rollback', target: 'run-1' },
    'To resume the rollback, run `muster rollback run-1`. If you used `--only-failed` or `--to`, use the same option again. Otherwise, the whole run is rolled back.',
    'To resume the rollback, go to the History screen ("Show all runs" on the Run screen), filter by run-1 and open the run. Select "Resume rollback…". Choose the same scope as before.',
  ],
  [
    restartStep({ operation: 'uninstall', clusterName: 'edge' }),
    'To start a new run (it deletes the cluster and its data), run `muster down edge`.',
    'To start a new run (it deletes the cluster and its data), open the Plan screen of edge and select "Uninstall".',
  ],
  [
    { action: 'unlock-vault' },
    'Run the command again in a terminal, and enter the passphrase when asked.',
    'Select "Secrets" at the bottom of the window and enter the passphrase.',
  ],
  [
    commandStep('To set one', 'vault passphrase set'),
    'To set one, run `muster vault passphrase set`.',
    'To set one, select "Secrets" at the bottom of the window.',
  ],
  [
    commandStep('To remove the cluster', 'down', 'edge'),
    'To remove the cluster, run `muster down edge`.',
    'To remove the cluster, open the Plan screen of edge and select "Uninstall".',
  ],
  [
    commandStep('To remove it', 'down', 'edge', '--without', 's1'),
    'To remove it, run `muster down edge --without s1`.',
    'To remove it, close Muster and run `muster down edge --without s1` in a terminal.',
  ],
  [
    restartStep({ operation: 'install', clusterName: 'edge' }),
    'To start a new run, run `muster up site.yaml`.',
    'To start a new run, open the Plan screen and select "Apply".',
  ],
  [
    restartStep({ operation: 'install', clusterName: 'edge', limit: ['a1', 'a2'] }),
    'To start a new run, run `muster up site.yaml --limit a1,a2`.',
    'To start a new run, open the Plan screen and select "Apply", then "Change only selected hosts" (a1, a2).',
  ],
  [
    commandStep('If it is new', 'up', 'site.yaml', '--new-cluster', 'edge'),
    'If it is new, run `muster up site.yaml --new-cluster edge`.',
    'If it is new, start the run on the Plan screen. When preflight blocks the run, select "Confirm a new cluster…" on the Run screen.',
  ],
  [
    commandStep('To remove it', 'remove', 'a1'),
    'To remove it, run `muster remove a1`.',
    'To remove it, drag a1 to "Spare hosts" on the Topology screen and select "Review plan". If it has no role there, close Muster and run `muster remove a1` in a terminal.',
  ],
  [
    commandStep('To renew them', 'restart', 'a1'),
    'To renew them, run `muster restart a1`.',
    'To renew them, open the Plan screen and select "Restart the services", then "Change only selected hosts" (a1).',
  ],
  [
    commandStep('To import it', 'plan', 'site.yaml'),
    'To import it, run `muster plan site.yaml`.',
    'To import it, select "Import site file…" on the Fleet screen.',
  ],
  [
    commandStep('To enter it', 'secret set', 'KIND', 'NAME'),
    'To enter it, run `muster secret set KIND NAME`.',
    'To enter it, select "Enter secrets…" next to the site on the Fleet screen.',
  ],
  [
    { action: 'resume', args: ['--accept', 'version'] },
    'To continue, run `muster resume --accept version`.',
    'To continue, select "Resume…" on the Run screen, then "Resume with the old plan anyway".',
  ],
  [
    { action: 'resume', args: ['--new-cluster', 'edge'] },
    'To continue, run `muster resume --new-cluster edge`.',
    'To continue, start the run on the Plan screen. When preflight blocks the run, select "Confirm a new cluster…" on the Run screen.',
  ],
  [
    { action: 'resume', args: ['--without', 's3'] },
    'To continue, run `muster resume --without s3`.',
    'To continue, select "Resume…" on the Run screen. When the run fails to connect to s3, select "Continue without this host…".',
  ],
  [
    { action: 'resume-rollback', target: 'run-1', args: [] },
    'To resume the rollback, run `muster rollback run-1`.',
    'To resume the rollback, go to the History screen ("Show all runs" on the Run screen), filter by run-1 and open the run. Select "Resume rollback…", then "The whole run" if asked.',
  ],
  [
    { action: 'resume-rollback', target: 'run-1', args: ['--to', 'stage-bundle'] },
    'To resume the rollback, run `muster rollback run-1 --to stage-bundle`.',
    'To resume the rollback, close Muster and run `muster rollback run-1 --to stage-bundle` in a terminal.',
  ],
  [
    withCliHint('Continue without s3', 'add `--without s3`'),
    'Continue without s3 (add `--without s3`).',
    'Continue without s3.',
  ],
  [
    commandStep('To find the damage', 'db verify'),
    'To find the damage, run `muster db verify`.',
    'To find the damage, run `muster db verify` in a terminal.',
  ],
];
const everyStep = cases.map(([step]) => step);

describe('the text of a fix', () => {
  it.each(cases)(
    'names the command in the CLI, and the button or terminal in the app: %j',
    (step, cli, app) => {
      expect(fixLines([step], 'cli')).toEqual([cli]);
      expect(fixLines([step], 'app')).toEqual([app]);
    },
  );

  const shownRun = runIdSchema.parse('run-1');

  it.each<[FixStep, string]>([
    [
      { action: 'rollback', target: 'run-1', args: ['--only-failed'] },
      'To roll back the run, select "Roll back…" on the Run screen, then "Only failed hosts".',
    ],
    [
      { action: 'resume-rollback', target: 'run-1' },
      'To resume the rollback, select "Resume rollback…" on the Run screen. Choose the same scope as before.',
    ],
    [
      commandStep('If it is new', 'up', 'site.yaml', '--new-cluster', 'edge'),
      'If it is new, select "Confirm a new cluster…" on the Run screen.',
    ],
    [
      { action: 'resume', args: ['--new-cluster', 'edge'] },
      'To continue, select "Confirm a new cluster…" on the Run screen.',
    ],
  ])('names only the button when its run is shown: %j', (step, app) => {
    expect(describeFix([step], 'app', shownRun)).toBe(app);
  });

  it.each(['rollback', 'resume-rollback'] as const)(
    'says how to find the run to %s when another run is shown',
    (action) => {
      expect(describeFix([{ action, target: 'run-2' }], 'app', shownRun)).toContain(
        'filter by run-2 and open the run',
      );
    },
  );

  it('joins the steps in order, and is empty without a fix', () => {
    expect(describeFix(['Start s1.', { action: 'resume' }], 'cli')).toBe(
      'Start s1. To continue, run `muster resume`.',
    );
    expect(describeFix(undefined, 'app')).toBe('');
  });

  it('is used by every screen: none shows the steps of an error directly', () => {
    const renderer = join(import.meta.dirname, '../../../src/renderer');
    const screens = readdirSync(renderer, { recursive: true, encoding: 'utf8' }).filter((path) =>
      path.endsWith('.tsx'),
    );
    expect(screens.length).toBeGreaterThan(20);
    // Passing it as a prop is fine: `FixSteps` in ui/notes/note.tsx renders it.
    const raw = screens.filter((path) =>
      /(?<!=)\{(error|live\.error|failure)\??\.fix\b/.test(readFileSync(join(renderer, path), 'utf8')),
    );
    expect(raw).toEqual([]);
  });
});

describe('the fix of an error', () => {
  it('becomes a list when it is given as a string, and is omitted when it is empty', () => {
    expect(new MusterError('sudo', 'No sudo.', { fix: 'Allow it.' }).fix).toEqual(['Allow it.']);
    expect(toWireError(new MusterError('sudo', 'No sudo.', { fix: [] }))).not.toHaveProperty('fix');
  });

  it('keeps its actions when it is saved and read again', () => {
    const saved = JSON.stringify(toWireError(new MusterError('sudo', 'No sudo.', { fix: everyStep })));
    expect(wireErrorSchema.parse(JSON.parse(saved)).fix).toEqual(everyStep);
  });

  it('is redacted in every text, but keeps the names of actions and commands', () => {
    const fix = redactFix(
      [
        'a',
        { action: 'resume', target: 'b', args: ['c'], purpose: 'd' },
        commandStep('e', 'down', 'f'),
        { action: 'unlock-vault' },
        { action: 'resume-rollback', target: 'g', args: ['h'] },
        withCliHint('i', 'j'),
      ],
      () => '*',
    );
    expect(fix).toEqual([
      '*',
      { action: 'resume', target: '*', args: ['*'], purpose: '*' },
      commandStep('*', 'down', '*'),
      { action: 'unlock-vault' },
      { action: 'resume-rollback', target: '*', args: ['*'] },
      withCliHint('*', '*'),
    ]);
  });
});
