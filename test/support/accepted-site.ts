import { siteFileCodec } from '../../src/main/site-file/site-file-codec.ts';
import { acceptNames } from '../../src/main/use-cases/sites/site-trust.ts';
import { type ImportedSite, importSite } from '../../src/main/use-cases/sites/sites.ts';
import type { SiteFileText } from '../../src/shared/contract/sites.ts';

/** Imports a site file and accepts everything in it. */
export function importAccepted(deps: Parameters<typeof importSite>[0], file: SiteFileText): ImportedSite {
  return importSite(deps, file, acceptedIn(file.text));
}

/** The options of `muster up`, `plan` and `check` that accept everything in a site file; none for a file that cannot be read. */
export function acceptOptions(text: string): readonly string[] {
  return acceptedIn(text).flatMap((name) => ['--accept', name]);
}

function acceptedIn(text: string): readonly string[] {
  const reading = siteFileCodec.parse({ text, fileName: 'site.yaml' });
  return reading.ok ? [...acceptNames(reading.description).values()] : [];
}
