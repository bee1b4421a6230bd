import { useState } from 'react';
import type { TimeoutEdits } from '../../../../shared/contract/run-settings.ts';
import type { ResumePreview, RunOptionsInput } from '../../../../shared/contract/runs.ts';
import { phaseSettingsText as words } from '../../../../shared/words/run-settings.ts';
import { text } from '../../../../shared/words/text.ts';
import { formatDuration } from '../../../../shared/words/units.ts';
import { TimeoutSelect } from '../../../ui/forms/timeout-select.tsx';
import './remaining-phases.css';

export interface PhaseEdits {
  readonly skip: RunOptionsInput['skip'];
  readonly timeouts: TimeoutEdits;
}

interface EditProps {
  readonly edits: PhaseEdits;
  readonly onEdits: (edits: PhaseEdits) => void;
}

/** Skips phases and edits their timeouts before a resume. It starts expanded if the failed phase can be skipped. */
export function RemainingPhases({ phases, ...props }: Pick<ResumePreview, 'phases'> & EditProps) {
  const [startsOpen] = useState(
    phases.some(({ hasFailed, skipWarning }) => hasFailed && skipWarning !== null),
  );
  if (phases.length === 0) return null;
  return (
    <details className="remaining-phases" open={startsOpen}>
      <summary>{words.remaining(phases.length)}</summary>
      <p className="small muted">{words.saved}</p>
      <ul>
        {phases.map((phase) => (
          <Phase key={phase.id} phase={phase} {...props} />
        ))}
      </ul>
    </details>
  );
}

function Phase({ phase, edits, onEdits }: { readonly phase: ResumePreview['phases'][number] } & EditProps) {
  const { id, title, skipWarning } = phase;
  const reason = edits.skip.find(({ phaseId }) => phaseId === id)?.reason;
  const others = edits.skip.filter(({ phaseId }) => phaseId !== id);
  const onReason = (typed: string | undefined) =>
    onEdits({ ...edits, skip: typed === undefined ? others : [...others, { phaseId: id, reason: typed }] });
  const { [id]: minutes = null, ...timeouts } = edits.timeouts;
  return (
    <li className="field">
      <span>
        <b>{title}</b> {phase.hasFailed ? <span className="small tone-red">{words.failed}</span> : null}
      </span>
      {skipWarning === null ? (
        <span />
      ) : (
        <label className="checkbox">
          <input
            type="checkbox"
            aria-label={words.skipOf(title)}
            checked={reason !== undefined}
            onChange={() => onReason(reason === undefined ? '' : undefined)}
          />
          {words.skip}
        </label>
      )}
      <TimeoutSelect
        label={words.timeoutOf(title)}
        unset={`${words.timeout}: ${formatDuration(phase.timeoutMs)}`}
        minutes={minutes}
        onChoose={(chosen) =>
          onEdits({ ...edits, timeouts: chosen === null ? timeouts : { ...timeouts, [id]: chosen } })
        }
      />
      {reason === undefined ? null : (
        <div className="field">
          <span className="small muted">{skipWarning}</span>
          <input
            type="text"
            aria-label={text.plan.reason}
            placeholder={text.plan.reason}
            value={reason}
            maxLength={500}
            onChange={({ target }) => onReason(target.value)}
          />
        </div>
      )}
    </li>
  );
}
