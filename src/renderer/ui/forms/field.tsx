import './field.css';

export interface FieldProps {
  readonly label: string;
  readonly value: string;
  readonly onType: (value: string) => void;
  /** For addresses, paths and versions. */
  readonly mono?: boolean;
  readonly placeholder?: string;
  readonly hint?: string;
  /** Receives the focus when its dialog opens. */
  readonly first?: boolean;
}

export function Field({ label, value, onType, mono = false, placeholder, hint, first = false }: FieldProps) {
  return (
    <label className="field">
      <span className="small">{label}</span>
      <input
        className={mono ? 'mono' : ''}
        value={value}
        placeholder={placeholder}
        spellCheck={false}
        autoComplete="off"
        data-first={first || undefined}
        onChange={(event) => onType(event.target.value)}
      />
      {hint === undefined ? null : <span className="small muted">{hint}</span>}
    </label>
  );
}

export interface ChoiceProps {
  readonly label: string;
  readonly value: string;
  readonly options: readonly (readonly [value: string, title: string])[];
  readonly onChoose: (value: string) => void;
}

export function Choice({ label, value, options, onChoose }: ChoiceProps) {
  return (
    <label className="field">
      <span className="small">{label}</span>
      <select value={value} onChange={(event) => onChoose(event.target.value)}>
        {options.map(([key, title]) => (
          <option key={key} value={key}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}
