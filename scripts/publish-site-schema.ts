import { writeFile } from 'node:fs/promises';
import { siteFileJsonSchema } from '../src/main/site-file/schema/site-file-schema.ts';

/** Writes the JSON Schema of site files. A test fails if the published one is outdated. */
const target = new URL('../resources/schema/site-v1.schema.json', import.meta.url);
await writeFile(target, siteFileJsonSchema());
console.log('resources/schema/site-v1.schema.json is written.');
