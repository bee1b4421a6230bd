import { text } from '../../../../shared/words/text.ts';
import type { ViewStore } from '../../../stores/view/view-store.ts';
import { Mark } from '../../../ui/mark.tsx';
import { collapsedMark, collapsedSteps, firstStep } from './collapse.ts';
import type { Row } from './matrix.ts';

/** Expanding removes the pressed button, so the focus moves to the first revealed cell. */
export function focusStep(stepId: string | null): void {
  if (stepId === null) return;
  requestAnimationFrame(() =>
    document.querySelector<HTMLElement>(`td[data-step="${CSS.escape(stepId)}"] button`)?.focus(),
  );
}

function expand(view: ViewStore, stepId: string | null): void {
  view.setState({ allPhases: true });
  focusStep(stepId);
}

export interface CollapsedHeaderProps {
  readonly count: number;
  /** The first row of the matrix. */
  readonly row: Row | null;
  readonly view: ViewStore;
}

export function CollapsedHeader({ count, row, view }: CollapsedHeaderProps) {
  const words = text.run.collapse;
  return (
    <th scope="col" className="phase-head done first collapsed">
      <span className="phase-name">{words.passed}</span>
      <span className="phase-line">
        <span className="phase-number wide">{words.range(count)}</span>
      </span>
      <button
        type="button"
        className="phase-count expand-button"
        aria-expanded={false}
        onClick={() => expand(view, row === null ? null : firstStep(row))}
      >
        {words.expand}
      </button>
    </th>
  );
}

export interface CollapsedCellProps {
  readonly row: Row;
  readonly host: string;
  readonly count: number;
  readonly view: ViewStore;
}

/** Summarizes a row's collapsed phases; an empty track if none applied to it. */
export function CollapsedCell({ row, host, count, view }: CollapsedCellProps) {
  const { done, of } = collapsedSteps(row, count);
  const words = text.run.collapse;
  if (of === 0) {
    return (
      <td className="no-step on-done">
        <span className="track" />
      </td>
    );
  }
  const mark = collapsedMark(row, count);
  return (
    <td className={`${mark} collapsed`}>
      <span className="track" />
      <button
        type="button"
        className="cell"
        tabIndex={-1}
        aria-label={words.cell(host, words.range(count), words.done(done, of))}
        onClick={() => expand(view, firstStep(row))}
      >
        <Mark name={mark} label="" />
        <span className="time">{words.done(done, of)}</span>
      </button>
    </td>
  );
}

/** One line in place of completed rows. */
export function CollapsedRows({
  count,
  columns,
  onExpand,
}: {
  readonly count: number;
  readonly columns: number;
  readonly onExpand: () => void;
}) {
  return (
    <tr className="group collapsed-rows">
      <th colSpan={columns}>
        <button type="button" className="row" aria-expanded={false} onClick={onExpand}>
          <Mark name="done" size={16} label="" /> {text.run.collapse.rows(count)}
          <span className="small muted">{text.run.collapse.expand}</span>
        </button>
      </th>
    </tr>
  );
}
