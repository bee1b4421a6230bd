import { z } from 'zod';

/** Commands that a fix can name besides `resume` and `rollback`. They are saved with errors, so renaming one needs a migration. */
const fixCommandSchema = z.enum([
  'adopt',
  'bundle trust',
  'bundle verify',
  'db backup',
  'db verify',
  'down',
  'export',
  'forget',
  'manage',
  'onboard',
  'plan',
  'remove',
  'replace',
  'restart',
  'runs',
  'secret set',
  'serve',
  'show',
  'status',
  'unlock',
  'unmanage',
  'up',
  'vault passphrase set',
]);
export type FixCommand = z.infer<typeof fixCommandSchema>;

/** The target of a fix when the user chooses the run. */
export const RUN_PLACEHOLDER = 'RUN';

/** The words after the command, such as `['edge', '--without', 's3']`. */
const argsSchema = z.array(z.string()).readonly().optional();

/**
 * Something that the user does with Muster itself. Each front end says how (`words/fixes.ts`).
 * `purpose` starts that sentence and has no final punctuation: "To find the damage", "If the cluster is lost".
 */
const fixActionSchema = z.discriminatedUnion('action', [
  z.object({
    action: z.enum(['resume', 'rollback']),
    /** A run id or a cluster name. */
    target: z.string().optional(),
    args: argsSchema,
    purpose: z.string().optional(),
  }),
  z.object({
    action: z.literal('command'),
    command: fixCommandSchema,
    args: argsSchema,
    purpose: z.string(),
  }),
  // `args` is absent if the limit of the stopped rollback is not known, because limits are not saved.
  z.object({ action: z.literal('resume-rollback'), target: z.string(), args: argsSchema }),
  z.object({ action: z.literal('instruction'), text: z.string(), cliHint: z.string() }),
  z.object({ action: z.literal('unlock-vault') }),
]);
export type FixAction = z.infer<typeof fixActionSchema>;

/** An action, or an instruction in full sentences. An instruction never names a Muster command or option, because the app could not adapt it. */
const fixStepSchema = z.union([z.string(), fixActionSchema]);
export type FixStep = z.infer<typeof fixStepSchema>;

/** What the user can do about an error or a finding, in order. */
export const fixSchema = z.array(fixStepSchema).readonly();
export type Fix = z.infer<typeof fixSchema>;

/**
 * An instruction that applies to several commands. Only the CLI shows `cliHint`, which names the option.
 * Neither text has final punctuation.
 */
export function withCliHint(text: string, cliHint: string) {
  return { action: 'instruction', text, cliHint } as const satisfies FixAction;
}

/** The step that runs `muster COMMAND ARGS…`. */
export function commandStep(purpose: string, command: FixCommand, ...args: readonly string[]) {
  return { action: 'command', command, args, purpose } as const satisfies FixAction;
}
