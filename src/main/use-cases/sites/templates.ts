import { type Template, templateSchema } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { builtInTemplates } from '../../../shared/rules/placement/template.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';

type TemplateDeps = Pick<AppDeps, 'stores' | 'clock'>;

const KEY = 'topology/templates';
const MAX_TEMPLATES = 50;
const listSchema = templateSchema.array();

/**
 * Sorted by name.
 * @throws MusterError `database-corrupt` if the stored list is invalid. It is left unchanged.
 */
export function savedTemplates({ stores }: Pick<TemplateDeps, 'stores'>): readonly Template[] {
  const stored = stores.settings.text(KEY);
  if (stored === null) return [];
  const read = listSchema.safeParse(parseJson(stored));
  if (read.success) return read.data;
  throw new MusterError('database-corrupt', 'The saved topology templates cannot be read.', {
    fix: 'Restore the database from a backup. Clusters and hosts are not affected.',
  });
}

/**
 * Replaces a saved template of the same name.
 * @throws MusterError `bad-input` for the name of a built-in template, or if there are too many.
 */
export function saveTemplate(deps: TemplateDeps, template: Template): void {
  if (builtInTemplates.some(({ name }) => name === template.name)) {
    throw new MusterError('bad-input', `"${template.name}" is the name of a built-in template.`, {
      fix: 'Choose another name.',
    });
  }
  const others = savedTemplates(deps).filter(({ name }) => name !== template.name);
  if (others.length >= MAX_TEMPLATES) {
    throw new MusterError('bad-input', `The limit of ${MAX_TEMPLATES} templates is reached.`, {
      fix: 'Delete a template first.',
    });
  }
  write(deps, [...others, template], `save template ${template.name}`);
}

/** Does nothing if there is no such template. */
export function deleteTemplate(deps: TemplateDeps, name: string): void {
  const saved = savedTemplates(deps);
  const others = saved.filter((one) => one.name !== name);
  if (others.length < saved.length) write(deps, others, `delete template ${name}`);
}

function write(deps: TemplateDeps, templates: readonly Template[], what: string): void {
  const sorted = templates.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  deps.stores.settings.setText(KEY, JSON.stringify(sorted));
  addAuditEntry(deps, { what, subject: 'topology' });
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
