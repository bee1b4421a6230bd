import { formatDuration } from '../../../shared/words/units.ts';

const choices = [1, 2, 3, 5, 10, 15, 20, 30, 45, 60, 90, 120, 240, 480, 1440];

export interface TimeoutSelectProps {
  readonly label: string;
  /** The text for null. */
  readonly unset: string;
  readonly minutes: number | null;
  readonly onChoose: (minutes: number | null) => void;
}

/** A list, because each new value makes a new plan, and a text field would do that for every digit. */
export function TimeoutSelect({ label, unset, minutes, onChoose }: TimeoutSelectProps) {
  const all = [...new Set([...choices, ...(minutes === null ? [] : [minutes])])].toSorted((a, b) => a - b);
  return (
    <select
      aria-label={label}
      value={minutes ?? ''}
      onChange={({ target }) => onChoose(target.value === '' ? null : Number(target.value))}
    >
      <option value="">{unset}</option>
      {all.map((one) => (
        <option key={one} value={one}>
          {formatDuration(one * 60_000)}
        </option>
      ))}
    </select>
  );
}
