import { entriesOf, isRecord, type SourceHost, textOf, UNRESOLVED } from './source.ts';

/** Limits the work for variables that refer to each other. */
const MAX_LOOKUPS = 100;
const MAX_LENGTH = 20_000;

/** Such a variable is never copied into another one. */
const secretName = /token|pass|secret|vault|psk|pwd/i;

export interface VariableReader {
  /** The value of the first of these variables that is set, with its templates replaced. All of them count as read. */
  value(...names: readonly string[]): unknown;
  /** The same, as text that `isValid` accepts. Any other value is reported, and null is returned. */
  text(names: readonly string[], isValid?: (text: string) => boolean): string | null;
  /** Reports a setting that cannot be used. */
  reject(name: string): void;
  /** Reports a key of the configuration file that a flag replaces. */
  override(key: string): void;
  unread(): readonly string[];
}

/** Resolves plain references such as `{{ flannel_iface }}`. Nothing else is evaluated. */
export function variableReader(
  host: SourceHost,
  { reject, override }: Pick<VariableReader, 'reject' | 'override'>,
): VariableReader {
  const read = new Set<string>();
  const isSet = (name: string) => (host.variables.get(name) ?? '') !== '';
  let lookups = 0;
  const lookUp = (name: string): unknown => {
    lookups += 1;
    if (name === 'inventory_hostname') return host.name;
    if (lookups > MAX_LOOKUPS || secretName.test(name) || !host.variables.has(name)) return UNRESOLVED;
    read.add(name);
    return resolve(host.variables.get(name));
  };
  const resolve = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(resolve);
    if (isRecord(value))
      return Object.fromEntries(entriesOf(value).map(([key, item]) => [key, resolve(item)]));
    return typeof value === 'string' ? render(value, lookUp) : value;
  };
  const value = (...names: readonly string[]) => {
    for (const name of names) read.add(name);
    lookups = 0;
    return resolve(host.variables.get(names.find(isSet) ?? ''));
  };
  return {
    value,
    text: (names, isValid = () => true) => {
      const found = value(...names);
      if (found === undefined) return null;
      const text = textOf(found).trim();
      if (!text.includes(UNRESOLVED) && isValid(text)) return text;
      reject(names.find(isSet) ?? '');
      return null;
    },
    reject,
    override,
    unread: () => [...host.variables.keys()].filter((name) => !read.has(name) && isSet(name)),
  };
}

function render(template: string, lookUp: (name: string) => unknown): unknown {
  if (template.includes('{%') || template.length > MAX_LENGTH) return UNRESOLVED;
  const whole = /^\{\{\s*(\w+)\s*\}\}$/.exec(template)?.[1];
  if (whole !== undefined) return lookUp(whole);
  return template.replace(/\{\{(.*?)(?:\}\}|$)/gs, (_all, expression: string) =>
    textOf(lookUp(expression.trim())),
  );
}
