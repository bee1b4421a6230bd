import type { Command } from 'commander';
import { mergeProfiles } from '../../../shared/model/profile.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { profileText } from '../../../shared/words/onboard.ts';
import { learnedProfileOf, saveLearnedProfile } from '../../use-cases/clusters/learned-profile.ts';
import { clusterNamed } from '../../use-cases/sites/sites.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

export function addProfileCommand(program: Command, run: CommandRunner): void {
  program
    .command('profile [cluster]')
    .description(profileText.help)
    .option('--reset', profileText.resetHelp, false)
    .action((cluster: string | undefined, { reset }: { reset: boolean }) =>
      run((command) => showProfile(command, cluster ?? null, reset), reset ? 'write' : 'read-only'),
    );
}

async function showProfile(command: CommandContext, name: string | null, reset: boolean): Promise<ExitCode> {
  const { deps } = command.app;
  const cluster = clusterNamed(deps, name);
  if (reset) saveLearnedProfile(deps, cluster.id, null);
  const learned = learnedProfileOf(deps, cluster.id)?.profile;
  const profile = mergeProfiles(learned, cluster.onboarding);
  // JSON is valid YAML, so these lines can be pasted into a site file.
  const lines = Object.entries(profile).flatMap(([section, fields = {}]) => [
    `  ${section}:${Object.keys(fields).length === 0 ? ' {}' : ''}`,
    ...Object.entries(fields).map(([field, value]) => visible(`    ${field}: ${JSON.stringify(value)}`)),
  ]);
  command.print(
    ...(lines.length === 0 ? [] : ['onboarding:', ...lines]),
    learned === undefined ? profileText.notLearned(cluster.name) : profileText.edit(cluster.name),
  );
  command.json({ type: 'profile', profile, isLearned: learned !== undefined });
  return exitCodes.ok;
}
