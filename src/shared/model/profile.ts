import { z } from 'zod';
import { gitOpsFields } from './gitops.ts';

/** The site file uses these schemas too, so each has a description, and an error text that completes the sentence "Use …". */
const flag = z.boolean({ error: 'true or false' });
const mapError = { error: 'a map of settings' };

const required = flag.optional().describe('Whether onboarding fails if the cluster does not have it.');

const gitopsSchema = z
  .strictObject(
    {
      required,
      ...gitOpsFields,
    },
    mapError,
  )
  .describe('Flux or Argo CD.');

const storageSchema = z
  .strictObject(
    {
      required,
      disks: flag.optional().describe('Whether a new node must have schedulable Longhorn disks.'),
      nfs: flag.optional().describe('Whether a new host needs the NFS client, for ReadWriteMany volumes.'),
    },
    mapError,
  )
  .describe('Longhorn.');

const daemonSetError = { error: 'NAMESPACE/NAME, such as monitoring/node-exporter' };
const serviceError = { error: 'NAMESPACE/NAME:PORT, such as monitoring/prometheus:9090' };

const monitoringSchema = z
  .strictObject(
    {
      required,
      nodeExporter: z
        .string(daemonSetError)
        .regex(/^[a-z0-9-]+\/[a-z0-9.-]+$/, daemonSetError)
        .optional()
        .describe('The DaemonSet of node-exporter, as NAMESPACE/NAME.'),
      prometheus: z
        .string(serviceError)
        .regex(/^[a-z0-9-]+\/[a-z0-9-]+:[a-z0-9-]+(\/[\w-]+)*$/, serviceError)
        .optional()
        .describe(
          'The service of Prometheus, as NAMESPACE/NAME:PORT. A route prefix may follow, such as /prometheus.',
        ),
    },
    mapError,
  )
  .describe('Prometheus and node-exporter.');

const securitySchema = z
  .strictObject(
    {
      rbac: flag
        .optional()
        .describe('Require that a node can read its own Node object, but not all secrets.'),
      podSecurity: flag
        .optional()
        .describe('Require that Pod Security is enforced in the namespace default.'),
      networkPolicies: flag.optional().describe('Require that the cluster has network policies.'),
      secretsDecryption: flag
        .optional()
        .describe('Require that Flux decrypts secrets with SOPS, without errors.'),
    },
    mapError,
  )
  .describe('Security requirements.');

const imageError = { error: 'an image name' };

const networkSchema = z
  .strictObject(
    {
      image: z
        .string(imageError)
        .regex(/^[A-Za-z0-9][\w./:@-]{0,254}$/, imageError)
        .optional()
        .describe(
          "An image that keeps running without arguments, as any user. Default: each node's pause image.",
        ),
      dns: flag.optional().describe('Whether pods must resolve a Service.'),
      nodePort: flag.optional().describe('Whether a NodePort must answer on a new node. Default: true.'),
    },
    mapError,
  )
  .describe('The test of the pod network.');

const siteScriptSchema = z.strictObject(
  {
    name: z
      .string({ error: 'a name such as check-disks' })
      .regex(/^\w[\w.-]{0,62}$/, 'a name of at most 63 letters, digits, dots and hyphens')
      .describe('Shown in the plan and in the report.'),
    runOn: z
      .enum(['new-hosts', 'server'], { error: 'new-hosts or server' })
      .describe('On every new host, or once on a server, with kubectl.'),
    script: z
      .string({ error: 'the text of the script' })
      .regex(/\S/, 'the text of the script')
      .max(60_000, 'a script of at most 60,000 characters')
      .describe('The text of the script. It runs as root, with sh unless it starts with #!.'),
  },
  { error: 'a map with name, runOn and script' },
);
export type SiteScript = z.infer<typeof siteScriptSchema>;

const scriptListSchema = z
  .array(siteScriptSchema, { error: 'a list of scripts, each starting with "- "' })
  .superRefine((scripts, context) => {
    const index = scripts.findIndex(({ name }, at) => scripts.findIndex((one) => one.name === name) < at);
    const issue = { message: 'another script has this name', params: { expected: 'a different name' } };
    if (index >= 0) context.addIssue({ code: 'custom', path: [index, 'name'], ...issue });
  });

const scriptsSchema = z
  .strictObject(
    {
      preValidation: scriptListSchema.optional().describe('Scripts that run before anything is changed.'),
      postValidation: scriptListSchema.optional().describe('Scripts that run after the nodes have joined.'),
    },
    { error: 'a map with preValidation or postValidation' },
  )
  .describe("The site's own checks. They run in order, and any exit code except 0 stops the run.");

/** What a new node must work with. Every field is optional, because a field in the site file overrides only the learned one. */
export const profileSchema = z
  .strictObject(
    {
      gitops: gitopsSchema.optional(),
      storage: storageSchema.optional(),
      monitoring: monitoringSchema.optional(),
      security: securitySchema.optional(),
      network: networkSchema.optional(),
      scripts: scriptsSchema.optional(),
    },
    { error: 'a map with gitops, storage, monitoring, security, network or scripts' },
  )
  .describe(
    'What a new node must work with. Muster learns the rest from the cluster at the first onboarding.',
  );
export type Profile = z.infer<typeof profileSchema>;
export type Component = keyof Profile;
export type ProfileSection<C extends Component> = NonNullable<Profile[C]>;

export const learnedProfileSchema = z.object({
  /** Of the kube-system namespace. A cluster that was reinstalled has another one, and is learned again. */
  clusterUid: z.string(),
  profile: profileSchema.omit({ scripts: true }),
});
export type LearnedProfile = z.infer<typeof learnedProfileSchema>;

/** The learned profile with the fields of the site file on top. */
export function mergeProfiles(learned: Profile = {}, edited: Profile = {}): Profile {
  const sections = profileSchema
    .keyof()
    .options.filter((name) => (learned[name] ?? edited[name]) !== undefined)
    .map((name) => [name, { ...learned[name], ...edited[name] }]);
  return profileSchema.parse(Object.fromEntries(sections));
}
