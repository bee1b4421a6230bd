import { z } from 'zod';
import { MusterError } from './error.ts';

/** In an edit rule, this stands for the name of the node. */
export const NODE_PLACEHOLDER = '{node}';

// Each error text completes the sentence "Use …".

/** The path becomes part of an SSH command, so it has no character that a shell or Git could interpret. */
const hostPathSchema = z
  .string()
  .max(500, 'a path of at most 500 characters')
  .regex(/^[\w/~][\w/~.+@-]*$/, 'a path such as /srv/git/fleet.git or team/fleet.git')
  .regex(/^(?!(.*\/)?\.\.(\/|$))/, 'a path without ".."');

/** Windows would open a path that starts with two slashes on another host. */
const laptopPathSchema = z
  .string()
  .max(500, 'a path of at most 500 characters')
  .regex(
    /^(\/(?![\\/])|[A-Za-z]:[\\/])\P{Cc}*$/u,
    'a full path on this laptop, such as /media/usb/fleet.git or E:\\fleet.git',
  );

/** A subset of git-check-ref-format(1). */
const branchSchema = z
  .string({ error: 'a branch name such as main' })
  .max(200, 'a name of at most 200 characters')
  .regex(/^(?!.*(\.\.|\.$|\.lock(\/|$)))\w[\w.+-]*(\/\w[\w.+-]*)*$/, 'a branch name such as main');

/** There is no URL: a repository is on a host of the site, or on this laptop if `host` is absent. */
export const gitRepositorySchema = z
  .strictObject(
    {
      host: z
        .string({ error: 'the name of a host' })
        .exactOptional()
        .describe('The host that has the repository. Omit it for a bare repository on this laptop.'),
      path: z.string({ error: 'the path of the repository' }).describe('Such as /srv/git/fleet.git.'),
      branch: branchSchema.describe('The branch that Muster commits to.'),
    },
    { error: 'a map with host, path and branch' },
  )
  .superRefine(({ host, path }, context) => {
    const { error } = (host === undefined ? laptopPathSchema : hostPathSchema).safeParse(path);
    const [{ message: expected } = {}] = error?.issues ?? [];
    const message = `it is not a path on ${host === undefined ? 'this laptop' : 'a host'}`;
    if (expected !== undefined)
      context.addIssue({ code: 'custom', path: ['path'], message, params: { expected } });
  });
export type GitRepository = z.infer<typeof gitRepositorySchema>;

const fileSchema = z
  .string({ error: 'a path in the repository' })
  .regex(/^[^/\\\p{Cc}]+(\/[^/\\\p{Cc}]+)*$/u, 'a path in the repository, such as nodes/kustomization.yaml')
  .regex(/^(?!(.*\/)?\.(\.|git)?(\/|$))/, 'a path without ".", ".." or ".git"')
  .describe('The YAML file to edit.');

const lineSchema = z
  .string({ error: 'text in quotes' })
  .trim()
  .regex(/^[^#\p{Cc}]\P{Cc}*$/u, 'one line, without the leading "#"')
  .includes(NODE_PLACEHOLDER, {
    error: `text with ${NODE_PLACEHOLDER}, which stands for the node's name`,
  });

/** How a YAML file enables a node: a line is uncommented, or an entry is added to a list. */
export const editRuleSchema = z.discriminatedUnion(
  'action',
  [
    z.strictObject({
      action: z.literal('uncomment').describe('Uncomments a line.'),
      file: fileSchema,
      line: lineSchema.describe('The line without its "#", such as "- {node}.yaml".'),
    }),
    z.strictObject({
      action: z.literal('add').describe('Adds an entry to a list.'),
      file: fileSchema,
      list: z
        .string({ error: 'the key of a list, such as resources' })
        .describe('The keys that lead to the list, separated by dots.'),
      entry: lineSchema.describe('The new entry, such as "{node}.yaml".'),
    }),
  ],
  { error: 'the action uncomment or add' },
);
export type EditRule = z.infer<typeof editRuleSchema>;

/** Names become part of a path in the Kubernetes API. */
export const objectNameSchema = z
  .string({ error: 'the name of a Kubernetes object' })
  .max(253, 'a name of at most 253 characters')
  .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, 'the name of a Kubernetes object');

/** The Flux Kustomization or Argo CD Application that applies the edited file. */
export const reconcilerSchema = z.strictObject(
  {
    tool: z.enum(['flux', 'argocd'], { error: 'flux or argocd' }).describe('The GitOps tool.'),
    namespace: objectNameSchema.describe('The namespace of the object.'),
    name: objectNameSchema.describe('The name of the Kustomization or Application.'),
  },
  { error: 'a map with tool, namespace and name' },
);
export type Reconciler = z.infer<typeof reconcilerSchema>;

const referenceError = { error: `a reference to an entry under "secrets", such as \${secret:signing-key}` };
const secretReferenceSchema = z.string(referenceError).regex(/^\$\{secret:[^}\n]+\}$/, referenceError);

/** The GitOps section of the onboarding profile. */
export const gitOpsFields = {
  repository: gitRepositorySchema.optional().describe('The Git repository that the cluster follows.'),
  edit: editRuleSchema.optional().describe('The edit that enables a node. Without it, nothing is committed.'),
  reconciler: reconcilerSchema.optional().describe('The object that must apply the commit.'),
  reconcile: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe('Set it to false to push without checking or waiting for Flux or Argo CD.'),
  author: z
    .string({ error: 'a name and an address' })
    .regex(/^[^<>\p{Cc}]+ <[^<>\s\p{Cc}]+>$/u, 'a name and an address, such as Ada <ada@example.com>')
    .optional()
    .describe('The author of the commits, such as Ada <ada@example.com>.'),
  signingKey: secretReferenceSchema
    .optional()
    .describe('The secret with the private SSH key that signs the commits.'),
  signingPassphrase: secretReferenceSchema
    .optional()
    .describe('The secret with the passphrase of the signing key.'),
};

export interface Problem {
  readonly message: string;
  readonly fix: string;
}

export function gitError({ message, fix }: Problem): MusterError {
  return new MusterError('git', message, { fix });
}
