import { toWireError } from '../../shared/model/error.ts';
import { isBusy, type Run } from '../../shared/model/run.ts';
import { desktopText } from '../../shared/words/desktop.ts';
import { fixLines } from '../../shared/words/fixes.ts';

export type ClosingAnswer = 'keep-running' | 'stop' | 'stay';

export interface ClosingQuestion {
  readonly message: string;
  readonly detail: string;
  readonly buttons: readonly { readonly answer: ClosingAnswer; readonly label: string }[];
}

/** Everything that ends if this process quits. */
export interface ActiveWork {
  readonly runs: readonly Pick<Run, 'plan'>[];
  readonly terminals: number;
  readonly uploads: number;
}

/** Only the runs of this process. Closing the window does not affect those of other processes. */
export function runsInProgress(runs: readonly Run[], pid: number): readonly Run[] {
  return runs.filter((run) => isBusy(run) && run.owner.pid === pid);
}

/** Null if nothing would be lost. The first button is the safe default. */
export function closingQuestion({ runs, terminals, uploads }: ActiveWork): ClosingQuestion | null {
  const words = desktopText.closing;
  const [run] = runs;
  const parts = [
    run !== undefined && {
      fact: runs.length === 1 ? words.run(run.plan.clusterName) : words.runs(runs.length),
      hint: `${words.keepRunningHint} ${words.stopRunsHint}`,
    },
    terminals > 0 && { fact: words.terminals(terminals), hint: words.stopTerminalsHint },
    uploads > 0 && { fact: words.uploads(uploads), hint: words.stopUploadsHint },
  ].filter((part) => part !== false);
  if (parts.length === 0) return null;
  const stay = { answer: 'stay', label: words.keepOpen } as const;
  return {
    message: parts.map(({ fact }) => fact).join(' '),
    detail: parts.map(({ hint }) => hint).join(' '),
    // Without a run, nothing would reopen a hidden window.
    buttons:
      run === undefined
        ? [stay, { answer: 'stop', label: words.quit }]
        : [
            { answer: 'keep-running', label: words.keepRunning },
            stay,
            { answer: 'stop', label: words.stopRuns(runs.length) },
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

/** The message of an error, followed by its fix. */
export function fatalErrorText(error: unknown): string {
  const { message, fix } = toWireError(error);
  // The app is closing, so the fix names commands instead of buttons.
  return [message, ...fixLines(fix, 'cli')].join('\n\n');
}
