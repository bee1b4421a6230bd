import { Fragment, useState } from 'react';
import type { RunOptionsInput } from '../../../shared/contract/runs.ts';
import { type DrainOptions, defaultDrain } from '../../../shared/model/change.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import { type OperationId, operationInfo } from '../../../shared/operations/index.ts';
import { QUORUM_RULE } from '../../../shared/rules/converge/check-changes.ts';
import { watchJoinText } from '../../../shared/words/onboard.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';
import { Choice } from '../../ui/forms/field.tsx';

/** A list, because each new value compares the hosts again, and a text field would do that for every digit. */
const timeouts = [60, 300, 600, 1800, 3600, 14_400].map(
  (seconds) => [String(seconds), formatDuration(seconds * 1000)] as const,
);

export interface ChangeOptionsProps {
  readonly plan: Plan | null;
  readonly options: RunOptionsInput;
  readonly onOptions: (options: RunOptionsInput) => void;
}

/** The options that only a running cluster has. */
export function ChangeOptions({ plan, options, onOptions }: ChangeOptionsProps) {
  const words = text.plan;
  const { restart = false, drain = defaultDrain } = options;
  const drains = plan?.changes?.some(({ action }) => action === 'remove') ?? false;
  const onDrain = (edit: Partial<DrainOptions>) => onOptions({ ...options, drain: { ...drain, ...edit } });
  return (
    <>
      <label className="checkbox">
        <input
          type="checkbox"
          checked={restart}
          onChange={() => onOptions({ ...options, restart: !restart })}
        />
        {words.restart}
      </label>
      {restart ? (
        <p className="small muted plan-hint">{words.restartHint(options.limit !== undefined)}</p>
      ) : null}
      {mayOverrideQuorum(plan) || options.quorumOverride !== undefined ? (
        <QuorumOverride options={options} onOptions={onOptions} />
      ) : null}
      {drains ? (
        <>
          <label className="checkbox">
            <input
              type="checkbox"
              checked={drain.force}
              aria-describedby="force-drain-hint"
              onChange={() => onDrain({ force: !drain.force })}
            />
            {words.drain.force}
          </label>
          <p className="small muted plan-hint" id="force-drain-hint">
            {words.drain.forceHint}
          </p>
          <Choice
            label={words.drain.timeout}
            value={String(drain.timeoutSeconds)}
            options={timeouts}
            onChoose={(seconds) => onDrain({ timeoutSeconds: Number(seconds) })}
          />
        </>
      ) : null}
    </>
  );
}

const switches = [
  { option: 'fix', field: 'fix', label: text.plan.fix, hint: text.plan.fixHint },
  { option: 'watch-join', field: 'watchJoin', label: watchJoinText.option, hint: watchJoinText.optionHint },
] as const;

/** Shown without a plan too, because an option can be what makes a plan possible. */
export function OperationSwitches({
  operation,
  options,
  onOptions,
}: Omit<ChangeOptionsProps, 'plan'> & { readonly operation: OperationId }) {
  return switches
    .filter(({ option }) => operationInfo(operation).options.includes(option))
    .map(({ field, label, hint }) => (
      <Fragment key={field}>
        <label className="checkbox">
          <input
            type="checkbox"
            checked={options[field] === true}
            onChange={() => onOptions({ ...options, [field]: options[field] !== true })}
          />
          {label}
        </label>
        {options[field] === true ? <p className="small muted plan-hint">{hint}</p> : null}
      </Fragment>
    ));
}

/** Only a restart can be overridden: after a removal, quorum would not return. */
function mayOverrideQuorum(plan: Plan | null): boolean {
  const restarts = (name: string) =>
    plan?.changes?.some(({ action, hostname }) => action === 'restart' && hostname === name);
  return (plan?.findings ?? []).some(
    ({ rule, severity, subject }) => rule === QUORUM_RULE && severity === 'block' && restarts(subject.name),
  );
}

/** The reason applies on Enter or when the field is left, because each new value compares the hosts again. */
function QuorumOverride({ options, onOptions }: Omit<ChangeOptionsProps, 'plan'>) {
  const [typed, setTyped] = useState(options.quorumOverride ?? '');
  const apply = () => {
    const quorumOverride = typed.trim() || undefined;
    if (quorumOverride !== options.quorumOverride) onOptions({ ...options, quorumOverride });
  };
  return (
    <label className="field">
      <span className="small">{text.plan.quorum.reason}</span>
      <input
        value={typed}
        maxLength={500}
        autoComplete="off"
        onChange={(event) => setTyped(event.target.value)}
        onBlur={apply}
        onKeyDown={(event) => {
          if (event.key !== 'Enter') return;
          // Enter would otherwise start the run.
          event.preventDefault();
          apply();
        }}
      />
      <span className="small muted">{text.plan.quorum.hint}</span>
    </label>
  );
}
