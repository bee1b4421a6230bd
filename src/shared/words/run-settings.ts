import { count } from './grammar.ts';
import { formatDuration } from './units.ts';

/** Text for editing timeouts and skipping phases in the app. */
export const phaseSettingsText = {
  timeout: 'Timeout',
  timeoutOf: (phase: string) => `Timeout of ${phase}`,
  skipOf: (phase: string) => `Skip ${phase}`,
  skip: 'Skip',
  howToSkip: (phase: string, resume: string) => `To skip "${phase}", select "${resume}", then "Skip".`,
  /** @param ms null if it is not known. */
  default: (ms: number | null) => (ms === null ? 'Default' : `Default (${formatDuration(ms)})`),
  saved: 'Timeouts are saved with the cluster.',
  remaining: (n: number) => `Skip a phase or edit a timeout (${count(n, 'phase', 'phases')} to run)`,
  failed: 'failed',
  reasonMissing: 'Enter a reason for skipping the phase.',
} as const;

export const profileFormText = {
  open: 'Edit profile…',
  action: 'Edit the onboarding profile…',
  title: (cluster: string) => `Onboarding profile of ${cluster}`,
  hint: 'New nodes are checked against the onboarding profile of the cluster.',
  intro: 'The profile says what a new node must work with. An edited value overrides the learned one.',
  notLearned: 'Muster has not learned this profile yet. It does so at the next onboarding.',
  columns: ['Field', 'Learned', 'Edited'],
  notEdited: 'not edited',
  notSet: 'not set',
  relearn: 'Delete the learned values, and learn them again at the next onboarding',
  clear: 'Clear edits',
  save: 'Save',
  cancel: 'Cancel',
  safe: 'Saving changes no host. Importing a site file replaces the edits.',
  invalid: (field: string, expected: string) => `${field} is not valid. Use ${expected}.`,
  json: 'JSON, such as {"name": "value"} or ["value"]',
} as const;
