import { createContext, type ReactNode, useContext } from 'react';
import type { WireError } from '../../../shared/model/error.ts';
import type { FixStep } from '../../../shared/model/fix.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { describeFix, fixLines } from '../../../shared/words/fixes.ts';
import { text } from '../../../shared/words/text.ts';
import { Mark, type MarkName, type Tone } from '../mark.tsx';
import { Message } from './message.tsx';

/** The run that the notes below belong to. Their fixes name its buttons instead of explaining how to find it. */
export const ShownRunContext = createContext<RunId | undefined>(undefined);

export interface NoteProps {
  readonly tone: Tone;
  readonly mark: MarkName;
  readonly title: ReactNode;
  readonly tag?: string | undefined;
  readonly collapsed?: boolean | undefined;
  /** Makes the header a button that collapses and expands the note. It keeps the focus. */
  readonly onToggle?: (() => void) | undefined;
  readonly children?: ReactNode;
}

/** A note about a problem or a result. */
export function Note({ tone, mark, title, tag, collapsed = false, onToggle, children }: NoteProps) {
  const head = (
    <>
      <Mark name={mark} label="" />
      <span>{typeof title === 'string' ? <Message text={title} /> : title}</span>
      <span className="push" />
      {tag === undefined ? null : <span className="tag">{tag}</span>}
    </>
  );
  return (
    <section className={`note tone-${tone}`}>
      {onToggle === undefined ? (
        <div className="note-head">{head}</div>
      ) : (
        <button type="button" className="note-head" aria-expanded={!collapsed} onClick={onToggle}>
          {head}
        </button>
      )}
      {collapsed ? null : children}
    </section>
  );
}

export function FixSteps({ steps = [] }: { steps: readonly FixStep[] | undefined }) {
  const shownRun = useContext(ShownRunContext);
  if (steps.length === 0) return null;
  return (
    <>
      <div className="caption">{text.toFix}</div>
      <ol className="prose">
        {fixLines(steps, 'app', shownRun).map((step) => (
          <li key={step}>
            <Message text={step} />
          </li>
        ))}
      </ol>
    </>
  );
}

/** An error's fix as one paragraph. Renders nothing if there is none. */
export function Fix({ of }: { of: { readonly fix?: readonly FixStep[] | undefined } }) {
  const shownRun = useContext(ShownRunContext);
  return of.fix === undefined ? null : (
    <p className="prose">
      <Message text={describeFix(of.fix, 'app', shownRun)} />
    </p>
  );
}

/** An error and its fix. Renders nothing for null. */
export function ErrorNote({
  error,
}: {
  error: (Pick<WireError, 'message' | 'fix'> & { readonly code?: string }) | null;
}) {
  if (error === null) return null;
  return (
    <Note tone="red" mark="blocks" title={error.message} tag={error.code}>
      <FixSteps steps={error.fix} />
    </Note>
  );
}

/** An error inside another note or panel: message, fix and host output, with control characters made visible. */
export function ErrorBody({ error }: { readonly error: WireError | null }) {
  if (error === null) return null;
  return (
    <>
      <p className="prose">
        <b>
          <Message text={error.message} />
        </b>
      </p>
      <FixSteps steps={error.fix} />
      {error.detail === undefined ? null : (
        <>
          <div className="caption">{text.run.evidence}</div>
          <pre className="mono evidence">{visible(error.detail)}</pre>
        </>
      )}
    </>
  );
}
