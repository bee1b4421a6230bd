import type { QuickFix } from '../../shared/rules/fix.ts';
import { text } from '../../shared/words/text.ts';

export interface FixItProps {
  /** Null where the window can do nothing about it. */
  readonly quickFix: QuickFix | null;
  readonly onFix: (quickFix: QuickFix) => void;
}

/** The one button of a note that does what the note asks for, and what it touches. */
export function FixIt({ quickFix, onFix }: FixItProps) {
  if (quickFix === null) return null;
  const words = text.quickFix;
  return (
    <div className="fix-it">
      <button type="button" className="btn primary" onClick={() => onFix(quickFix)}>
        {words.does[quickFix.kind]}
      </button>
      <p className="small quiet">{words.touches[quickFix.kind]}</p>
    </div>
  );
}
