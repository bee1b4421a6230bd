import { z } from 'zod';
import { type Profile, profileSchema } from '../../model/profile.ts';
import { profileFormText } from '../../words/run-settings.ts';

export interface ProfileField {
  readonly section: string;
  readonly name: string;
  /** As in the site file, such as `network.dns`. */
  readonly path: string;
  readonly description: string;
  /** The only values, or null for free text. */
  readonly choices: readonly string[] | null;
  /** Other values are typed as JSON. */
  readonly isText: boolean;
  /** The keys of a map, as JSON without values. Empty for other fields. */
  readonly example: string;
}

/** The text that the user entered, by path. An empty text removes the edit. */
export type TypedFields = Readonly<Record<string, string>>;

const mapSchema = z.object({ properties: z.record(z.string(), z.unknown()).optional() });
const fieldSchema = mapSchema.extend({
  items: mapSchema.optional(),
  oneOf: z.array(mapSchema).optional(),
  type: z.unknown().optional(),
  description: z.string().default(''),
  enum: z.array(z.unknown()).optional(),
});
const shapeSchema = z.object({
  properties: z.record(z.string(), z.object({ properties: z.record(z.string(), fieldSchema).default({}) })),
});
const valuesSchema = z.record(z.string(), z.record(z.string(), z.unknown()).optional());

/** The fields come from the schema, so a new one needs no change here. */
export function profileFields(): readonly ProfileField[] {
  const { properties } = shapeSchema.parse(
    z.toJSONSchema(profileSchema, { io: 'input', unrepresentable: 'any' }),
  );
  return Object.entries(properties).flatMap(([section, fields]) =>
    Object.entries(fields.properties).map(([name, { type, description, enum: values, ...shape }]) => ({
      section,
      name,
      path: `${section}.${name}`,
      description,
      choices: type === 'boolean' ? ['true', 'false'] : (values?.map(String) ?? null),
      isText: type === 'string',
      example: exampleOf(shape),
    })),
  );
}

function exampleOf({ items, oneOf, ...own }: Omit<z.infer<typeof fieldSchema>, 'description'>): string {
  const { properties } = items ?? oneOf?.[0] ?? own;
  if (properties === undefined) return '';
  const map = `{${Object.keys(properties)
    .map((key) => `"${key}": "…"`)
    .join(', ')}}`;
  return items === undefined ? map : `[${map}]`;
}

/** Empty if the profile does not have the field. */
export function fieldText(profile: Profile, { section, name, isText }: ProfileField): string {
  const value = valuesSchema.parse(profile)[section]?.[name];
  if (value === undefined) return '';
  return isText && typeof value === 'string' ? value : JSON.stringify(value);
}

/** Changes only the fields that were typed. @returns the new profile, or a sentence about the first invalid field. */
export function applyTyped(
  edited: Profile,
  fields: readonly ProfileField[],
  typed: TypedFields,
): Profile | string {
  const sections = new Map(Object.entries(valuesSchema.parse(edited)));
  for (const { section, name, path, isText } of fields) {
    const given = typed[path]?.trim();
    if (given === undefined) continue;
    const { [name]: _before, ...values } = sections.get(section) ?? {};
    try {
      if (given !== '') values[name] = isText ? given : JSON.parse(given);
    } catch {
      return profileFormText.invalid(path, profileFormText.json);
    }
    if (Object.keys(values).length === 0) sections.delete(section);
    else sections.set(section, values);
  }
  const parsed = profileSchema.safeParse(Object.fromEntries(sections));
  return parsed.success ? parsed.data : describeIssue(parsed.error.issues[0]);
}

function describeIssue(issue: z.core.$ZodIssue | undefined): string {
  const expected = issue?.code === 'custom' ? issue.params?.expected : undefined;
  return profileFormText.invalid(issue?.path.join('.') ?? '', String(expected ?? issue?.message));
}
