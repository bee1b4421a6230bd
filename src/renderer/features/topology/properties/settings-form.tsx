import { type FormEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import type { FleetNode } from '../../../../shared/contract/fleet.ts';
import type { HostDetails } from '../../../../shared/contract/topology.ts';
import {
  formatLabels,
  formatTaints,
  formatVariables,
  type ListName,
  type ParseResult,
  parseSettings,
} from '../../../../shared/rules/placement/parse-settings.ts';
import { type HostEdit, settingRefusal } from '../../../../shared/rules/placement/settings.ts';
import { text } from '../../../../shared/words/text.ts';

/** Returns the value of a form field by name; empty if there is no such field. */
export type FieldReader = (name: string) => string;

export interface SettingsFormProps {
  readonly title: string;
  readonly applyLabel: string;
  readonly cancel: string;
  /** Applies the values. @returns the validation error, or null on success. */
  readonly onValues: (field: FieldReader) => string | null;
  readonly onCancel: () => void;
  readonly children: ReactNode;
}

/** Applies nothing until all fields are valid. */
export function SettingsForm({ title, applyLabel, cancel, onValues, onCancel, children }: SettingsFormProps) {
  const [problem, setProblem] = useState<string | null>(null);
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => form.current?.querySelector('input')?.focus(), []);
  const onSubmit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const given = new FormData(event.currentTarget);
    const error = onValues((name) => {
      const value = given.get(name);
      return typeof value === 'string' ? value.trim() : '';
    });
    if (error !== null) setProblem(error);
  };
  return (
    <form ref={form} className="prop-part host-form" aria-label={title} onSubmit={onSubmit}>
      {children}
      {problem === null ? null : (
        <p className="prose" role="alert">
          <b>{text.topology.form.notApplied}</b> {problem}
        </p>
      )}
      <div className="row">
        <button type="submit" className="btn slim primary">
          {applyLabel}
        </button>
        <button type="button" className="btn slim" onClick={onCancel}>
          {cancel}
        </button>
      </div>
    </form>
  );
}

const placeholders: Readonly<Record<ListName, string>> = {
  labels: 'rack=2',
  taints: 'db=yes:NoSchedule',
  variables: 'debug: true',
};

export function Lines({ name, value }: { readonly name: ListName; readonly value: string }) {
  const rows = Math.min(5, Math.max(1, value.split('\n').length));
  return (
    <label>
      <span>{text.topology.form[name]}</span>
      <textarea
        name={name}
        defaultValue={value}
        rows={rows}
        placeholder={placeholders[name]}
        spellCheck={false}
      />
    </label>
  );
}

export interface HostFormProps {
  /** The host with the draft applied. */
  readonly node: FleetNode;
  readonly savedNode: FleetNode;
  /** Its variables with the draft applied. */
  readonly variables: HostDetails['variables'];
  readonly onApply: (edit: HostEdit) => void;
  readonly onCancel: () => void;
}

export function HostForm({ node, savedNode, variables, onApply, onCancel }: HostFormProps) {
  const words = text.topology.form;
  const onValues = (field: FieldReader) => {
    const read = readForm(field);
    if (!read.ok) return read.problem;
    const refusal = settingRefusal(savedNode, read.value);
    if (refusal !== null) return `${refusal.message} ${refusal.fix}`;
    onApply(read.value);
    return null;
  };
  return (
    <SettingsForm
      title={words.title(node.hostname)}
      applyLabel={words.apply}
      cancel={words.cancel}
      onValues={onValues}
      onCancel={onCancel}
    >
      <Line name="internalIp" label={words.internalIp} value={node.internalIp} />
      <Line name="externalIp" label={words.externalIp} value={node.externalIp ?? ''} />
      <fieldset>
        <legend>{words.useExternalIp}</legend>
        <Choice value="internal" label={words.internal} checked={!node.useExternalIp} />
        <Choice value="external" label={words.external} checked={node.useExternalIp} />
      </fieldset>
      <Line name="sshPort" label={words.sshPort} value={String(node.sshPort)} />
      <Lines name="labels" value={formatLabels(node.labels)} />
      <Lines name="taints" value={formatTaints(node.taints)} />
      <Lines name="variables" value={formatVariables(variables)} />
    </SettingsForm>
  );
}

function Line({ name, label, value }: { name: string; label: string; value: string }) {
  return (
    <label>
      <span>{label}</span>
      <input name={name} defaultValue={value} spellCheck={false} autoComplete="off" />
    </label>
  );
}

function Choice({ value, label, checked }: { value: string; label: string; checked: boolean }) {
  return (
    <label className="choice">
      <input type="radio" name="useExternalIp" value={value} defaultChecked={checked} /> {label}
    </label>
  );
}

function readForm(field: FieldReader): ParseResult<HostEdit> {
  return parseSettings({
    internalIp: field('internalIp'),
    externalIp: field('externalIp'),
    useExternalIp: field('useExternalIp') === 'external',
    sshPort: field('sshPort'),
    labels: field('labels'),
    taints: field('taints'),
    variables: field('variables'),
  });
}
