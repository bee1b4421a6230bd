import { useState } from 'react';
import type { RunOptionsInput } from '../../../shared/contract/runs.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { phaseSettingsText } from '../../../shared/words/run-settings.ts';
import { text } from '../../../shared/words/text.ts';
import { TimeoutSelect } from '../../ui/forms/timeout-select.tsx';
import { Mark } from '../../ui/mark.tsx';
import { type PlanRow, stepLines } from './plan-rows.ts';

export interface PlanPhasesProps {
  readonly rows: readonly PlanRow[];
  readonly hostOf: (id: NodeId) => string;
  /** The warning for each phase that can be skipped, by phase id. Other phases cannot be skipped. */
  readonly skipWarnings: ReadonlyMap<string, string>;
  /** The timeouts that are saved with the cluster: minutes by phase id. */
  readonly timeouts: Readonly<Record<string, number>>;
  /** Null restores the default. */
  readonly onTimeout: (phaseId: string, minutes: number | null) => void;
  readonly options: RunOptionsInput;
  readonly onOptions: (options: RunOptionsInput) => void;
}

/** One row per phase. An expanded row shows its steps and options. */
export function PlanPhases(props: PlanPhasesProps) {
  const [open, setOpen] = useState<string | null>(null);
  return (
    <ol className="plan" aria-label={text.plan.phases}>
      {props.rows.map((row) => (
        <PhaseRow
          key={row.phase.id}
          {...props}
          row={row}
          isOpen={open === row.phase.id}
          onToggle={() => setOpen((before) => (before === row.phase.id ? null : row.phase.id))}
        />
      ))}
    </ol>
  );
}

interface PhaseRowProps extends PlanPhasesProps {
  readonly row: PlanRow;
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

function PhaseRow(props: PhaseRowProps) {
  const { row, isOpen, onToggle } = props;
  const { phase, number, where, time, isFirstIrreversible } = row;
  const words = text.plan;
  const isFinal = phase.reversal === 'irreversible' && phase.skip === null;
  return (
    <li
      className={`${isFinal ? 'irreversible' : ''} ${isFirstIrreversible ? 'first-irreversible' : ''}`}
      data-phase={phase.id}
    >
      {isFirstIrreversible ? (
        <p className="irreversible-warning row">
          <Mark name="blocks" label="" /> <b>{words.noReturn(phase.title)}</b>
        </p>
      ) : null}
      <button type="button" className="plan-row" aria-expanded={isOpen} onClick={onToggle}>
        <span className="plan-number">{number}</span>
        <PhaseName row={row} />
        <span className="prose">{phase.purpose}</span>
        <span className="small plan-time">{time === null ? '' : words.time.takes(time)}</span>
        <span className="small muted plan-targets">{where}</span>
        <span className={`small plan-reversal ${isFinal ? 'tone-red' : 'muted'}`}>
          {phase.reversal === 'reversible' ? '↩ ' : ''}
          {phase.skip === null ? words.reversal[phase.reversal] : words.skipped}
        </span>
      </button>
      {phase.pauseBefore ? (
        <p className="small row plan-pause">
          <Mark name="waiting" size={16} label="" /> {words.pauses}
        </p>
      ) : null}
      {isOpen ? <PhaseDetails {...props} /> : null}
    </li>
  );
}

function PhaseName({ row: { phase, group } }: Pick<PhaseRowProps, 'row'>) {
  return (
    <b className="plan-name">
      {group === null || group === phase.title ? null : <span className="plan-group">{group}</span>}
      {phase.title}
    </b>
  );
}

function PhaseDetails(props: PhaseRowProps) {
  const { phase } = props.row;
  const minutes = props.timeouts[phase.id] ?? null;
  return (
    <div className="plan-details">
      <ul>
        {stepLines(phase, props.hostOf).map(({ id, host, title }) => (
          <li key={id}>
            <span className="host">{host}</span> <span className="prose">{title}</span>
          </li>
        ))}
      </ul>
      <p className="small muted">
        {text.plan.rollback}: {phase.undo}
      </p>
      <PhaseOptions {...props} />
      <div className="plan-options field">
        <b>{phaseSettingsText.timeout}</b>
        <TimeoutSelect
          label={phaseSettingsText.timeoutOf(phase.title)}
          unset={phaseSettingsText.default(minutes === null ? phase.deadlineMs : null)}
          minutes={minutes}
          onChoose={(chosen) => props.onTimeout(phase.id, chosen)}
        />
        <span className="small muted">{phaseSettingsText.saved}</span>
      </div>
    </div>
  );
}

function PhaseOptions({ row, options, onOptions, skipWarnings }: PhaseRowProps) {
  const { id } = row.phase;
  const words = text.plan;
  const warning = skipWarnings.get(id);
  const skip = options.skip.find(({ phaseId }) => phaseId === id);
  const without = options.skip.filter(({ phaseId }) => phaseId !== id);
  const pauses = options.pauseBefore.includes(id);
  const others = options.pauseBefore.filter((other) => other !== id);
  return (
    <div className="plan-options">
      <label className="checkbox">
        <input
          type="checkbox"
          checked={pauses}
          onChange={() => onOptions({ ...options, pauseBefore: pauses ? others : [...others, id] })}
        />
        {words.pauseBefore}
      </label>
      {warning === undefined ? null : (
        <>
          <label className="checkbox">
            <input
              type="checkbox"
              checked={skip !== undefined}
              onChange={() =>
                onOptions({
                  ...options,
                  skip: skip === undefined ? [...without, { phaseId: id, reason: '' }] : without,
                })
              }
            />
            {words.skip}
          </label>
          <span className="small muted">{warning}</span>
        </>
      )}
      {skip === undefined ? null : (
        <input
          type="text"
          aria-label={words.reason}
          placeholder={words.reason}
          value={skip.reason}
          maxLength={500}
          onChange={({ target }) =>
            onOptions({ ...options, skip: [...without, { phaseId: id, reason: target.value }] })
          }
        />
      )}
    </div>
  );
}
