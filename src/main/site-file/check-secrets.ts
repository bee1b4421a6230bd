import { isSecretName, variableKeyProblem } from '../../shared/rules/site/protected-variables.ts';
import { hasReference, referencesIn, referenceTo } from '../../shared/rules/site/secret-references.ts';
import type { FileCluster, SiteFile } from './schema/site-file-schema.ts';
import { formatPath, type Path, quoted, type SiteProblem } from './site-problem.ts';

const useReference = `Add the source of the secret under "secrets" of the cluster, and write ${referenceTo('NAME')} here.`;

/** Muster plans with the values of these variables. */
const plannedVariable =
  /-dir$|^(?:profile|secrets-encryption|protect-kernel-defaults)$|^(?:flannel-|disable)/;

/** The settings of a cluster, and of a host, that may refer to a secret. */
const clusterSettings =
  /^(?:variables\n|files\n|proxy\nurl$|registry\nconfigs\n[^\n]+\npassword$|onboarding\ngitops\nsigning)/;
const hostSettings = /^variables\n/;

/** Another case, a plural or a space. A colon that is followed by an operator is a shell expansion. */
const misspelled = /\$\{ *secrets? *:(?![-=?+])/i;

interface Leaf {
  readonly path: Path;
  readonly value: unknown;
}

function* leavesOf(value: unknown, path: Path): Generator<Leaf> {
  if (value === null || typeof value !== 'object') return yield { path, value };
  for (const [key, inner] of Object.entries(value))
    yield* leavesOf(inner, [...path, Array.isArray(value) ? Number(key) : key]);
}

/** Finds secrets in plain text, and references that Muster cannot resolve. */
export function checkSecrets(file: SiteFile): readonly SiteProblem[] {
  const clusters = Object.entries(file.clusters ?? {});
  const clusterOf = new Map(
    clusters.flatMap(([name, { servers, agents = [] }]) =>
      [...Object.keys(servers), ...agents].map((host) => [host, name] as const),
    ),
  );
  const check = (owner: Path, settings: object, cluster: string | undefined) => [
    ...findPlainSecrets('variables' in settings ? settings.variables : null, [...owner, 'variables']),
    ...[...leavesOf(settings, owner)].flatMap((leaf) =>
      checkReference(leaf, cluster, file.clusters?.[cluster ?? '']?.secrets),
    ),
  ];
  return [
    ...Object.entries(file.hosts).flatMap(([name, host]) =>
      check(['hosts', name], host, clusterOf.get(name)),
    ),
    ...clusters.flatMap(([name, cluster]) => check(['clusters', name], cluster, name)),
  ];
}

function findPlainSecrets(value: unknown, path: Path): readonly SiteProblem[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => findPlainSecrets(item, [...path, index]));
  if (value === null || typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const here = [...path, key];
    // `checkSite` reports a variable that Muster sets, such as the token.
    if (path.length === 3 && variableKeyProblem(key) !== null) return [];
    if (!isSecretName(key)) return findPlainSecrets(inner, here);
    if ([inner].flat().every((item) => typeof item === 'string' && hasReference(item))) return [];
    const message = `${formatPath(here)} looks like a secret, and a site file must not contain secrets.`;
    return [{ path: here, atKey: true, message, fix: useReference }];
  });
}

/** The references of a spare host are checked when it gets a role. */
function checkReference(
  { path, value }: Leaf,
  cluster: string | undefined,
  secrets: FileCluster['secrets'] = {},
): readonly SiteProblem[] {
  if (typeof value === 'string' && misspelled.test(value.replaceAll('{secret:', '')))
    return [
      {
        path,
        message: `${formatPath(path)} has a misspelled reference to a secret.`,
        fix: `Write ${referenceTo('NAME')}.`,
      },
    ];
  if (!hasReference(value)) return [];
  const [section, , ...setting] = path;
  if (setting.join('.').startsWith('onboarding.scripts.')) {
    const message = `${formatPath(path)} cannot refer to a secret, because scripts get no secrets from Muster.`;
    return [{ path, message, fix: 'Let the script read the secret on its host, or from the cluster.' }];
  }
  const isPlanned = setting[0] === 'variables' && plannedVariable.test(String(setting[1]));
  if (isPlanned || !(section === 'hosts' ? hostSettings : clusterSettings).test(setting.join('\n'))) {
    const message = `${formatPath(path)} cannot refer to a secret, because Muster needs its value for the plan.`;
    return [{ path, message, fix: 'Write the value itself.' }];
  }
  const unknown = referencesIn(value).filter(
    (name) => cluster !== undefined && !Object.hasOwn(secrets, name),
  );
  return unknown.map((name) => ({
    path,
    message: `${formatPath(path)} refers to the secret ${quoted(name)}, which is not defined under clusters.${cluster}.secrets.`,
    fix: 'Add it there with its source: ask, stored, { env: NAME } or { file: PATH }.',
  }));
}
