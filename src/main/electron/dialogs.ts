import { toWireError } from '../../shared/model/error.ts';
import { isBusy, type Run } from '../../shared/model/run.ts';
import { fixLines } from '../../shared/words/fixes.ts';

export type ClosingAnswer = 'keep-running' | 'stop' | 'stay';

export interface ClosingQuestion {
  readonly message: string;
  readonly detail: string;
  readonly buttons: readonly { readonly answer: ClosingAnswer; readonly label: string }[];
}

/** Only the runs of this process. Closing the window does not affect those of other processes. */
export function runsInProgress(runs: readonly Run[], pid: number): readonly Run[] {
  return runs.filter((run) => isBusy(run) && run.owner.pid === pid);
}

/** Null if no run is in progress. The first button is the safe default. */
export function closingQuestion(runs: readonly Pick<Run, 'plan'>[]): ClosingQuestion | null {
  const [first] = runs;
  if (first === undefined) return null;
  const one = runs.length === 1;
  const which = one ? `The run on ${first.plan.clusterName} is` : `${runs.length} runs are`;
  return {
    message: `${which} in progress.`,
    detail: `If you close the window, ${one ? 'the run continues' : 'the runs continue'} in the background, and the window reopens at the end. To see it sooner, start Muster again. If you stop, playbooks that have started finish on their hosts, and you can resume later.`,
    buttons: [
      { answer: 'keep-running', label: one ? 'Close and keep running' : 'Close and keep running' },
      { answer: 'stay', label: 'Cancel' },
      { answer: 'stop', label: one ? 'Stop run and quit' : 'Stop runs and quit' },
    ],
  };
}

/** Dismissing the dialog keeps the window open. */
export function closingAnswer({ buttons }: ClosingQuestion, index: number): ClosingAnswer {
  return buttons[index]?.answer ?? 'stay';
}

/** A second crash within this time would probably repeat forever, so the page is not reloaded again. */
const CRASH_LOOP_MS = 30_000;

export type AfterCrash = 'reload' | 'ask';

/** Decides what to do when the renderer of a window crashes. Runs are in the main process and continue either way. */
export function createCrashWatch(nowMs: () => number): { onCrash(reason: string): AfterCrash | null } {
  let lastMs = Number.NEGATIVE_INFINITY;
  return {
    onCrash: (reason) => {
      // A normal exit, such as when the window closes.
      if (reason === 'clean-exit') return null;
      const again = nowMs() - lastMs < CRASH_LOOP_MS;
      lastMs = nowMs();
      return again ? 'ask' : 'reload';
    },
  };
}

/** Shown in a native dialog, because the page cannot be displayed. */
export const crashQuestion = {
  message: 'The Muster window crashed twice.',
  detail:
    'Runs in progress are not affected. To see their status, reload the window or run `muster status` in a terminal.',
  buttons: ['Reload window', 'Close window'],
} as const;

/** The message of an error, followed by its fix. */
export function fatalErrorText(error: unknown): string {
  const { message, fix } = toWireError(error);
  // The app is closing, so the fix names commands instead of buttons.
  return [message, ...fixLines(fix, 'cli')].join('\n\n');
}
