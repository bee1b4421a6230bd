import { asSettings, HEADER } from './compare-settings.ts';
import type { Settings } from './variables.ts';

/** Byte for byte what `playbooks/library/private_file.py` writes, so that a playbook sees no change and restarts nothing. */
export function renderSettings(settings: Settings): string {
  return `${HEADER} Changes made here are overwritten.\n${yamlLines(settings, '').join('\n')}\n`;
}

export function yamlLines(settings: Settings, pad: string): readonly string[] {
  return Object.keys(settings)
    .toSorted()
    .flatMap((key) => {
      const value = settings[key] ?? null;
      const name = `${pad}${/^[-_]*\p{L}[\p{L}_-]*$/u.test(key) ? key : JSON.stringify(key)}:`;
      const inner = asSettings(value);
      if (value === null) return [];
      if (inner !== null && Object.keys(inner).length > 0) return [name, ...yamlLines(inner, `${pad}  `)];
      if (Array.isArray(value) && value.length > 0)
        return [name, ...value.map((item) => `${pad}  - ${JSON.stringify(item)}`)];
      return [`${name} ${JSON.stringify(value)}`];
    });
}
