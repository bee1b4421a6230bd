import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';
import { text } from '../../../shared/words/text.ts';

export interface FixButtonProps {
  /** Null if the app cannot fix the problem. */
  readonly quickFix: QuickFix | null;
  readonly onFix: (quickFix: QuickFix) => void;
}

/** The button that fixes a note's problem, with a hint about what it changes. */
export function FixButton({ quickFix, onFix }: FixButtonProps) {
  if (quickFix === null) return null;
  const labels = text.quickFix;
  return (
    <div>
      <button type="button" className="btn primary" onClick={() => onFix(quickFix)}>
        {labels.labels[quickFix.kind]}
      </button>
      <p className="small muted">{labels.hints[quickFix.kind]}</p>
    </div>
  );
}
