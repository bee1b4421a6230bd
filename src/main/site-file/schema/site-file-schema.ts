import { z } from 'zod';
import { cniSchema, distributionSchema } from '../../../shared/model/cluster.ts';
import { profileSchema } from '../../../shared/model/profile.ts';
import { referenceTo } from '../../../shared/rules/site/secret-references.ts';
import * as field from './fields.ts';

const secretForms = '"ask", "stored", { env: NAME } or { file: PATH }, never the secret itself';

const secretSource = z
  .union(
    [
      z.enum(['ask', 'stored']),
      z.strictObject({ env: field.environmentName }),
      z.strictObject({ file: field.laptopPath }),
    ],
    { error: secretForms },
  )
  .describe(`Where the secret comes from: ${secretForms}.`);

const credential = z
  .strictObject(
    {
      user: field.user.describe('SSH user name.'),
      key: secretSource.optional().describe('Log in with this private key.'),
      passphrase: secretSource.optional().describe('Passphrase for the private key.'),
      password: secretSource.optional().describe('Log in with this password.'),
      keyboardInteractive: secretSource
        .optional()
        .describe('Log in with this password, using keyboard-interactive authentication.'),
      agent: field.flag.optional().describe('Log in with the keys in ssh-agent.'),
      sudoPassword: secretSource.optional().describe('Password for sudo. Omit it if sudo does not need one.'),
    },
    { error: 'a map with user and one of key, password, keyboardInteractive, agent' },
  )
  .describe('An SSH login. Set exactly one of key, password, keyboardInteractive and agent.');

const variables = z
  .record(z.string(), z.json({ error: 'a string, a number, true, false, a list or a map' }), {
    error: 'a map of variables',
  })
  .describe('RKE2 or K3s configuration options, such as kubelet-arg.');

const hostKey = z
  .string({ error: 'a fingerprint (SHA256:…) or a line such as "ssh-ed25519 AAAA…"' })
  .describe(
    'The SSH host key: a line from /etc/ssh/ssh_host_*_key.pub or known_hosts, or a fingerprint from ssh-keygen -l.',
  );

const host = z
  .strictObject(
    {
      address: field.address.describe('Internal IP address. The node advertises it to the other nodes.'),
      sshAlias: field.sshAlias
        .optional()
        .describe(
          'A Host from ~/.ssh/config. It supplies the address, port, jump and credential, unless they are set here.',
        ),
      externalAddress: field.address.optional().describe('IP address as seen from outside the site.'),
      useExternalAddress: field.flag.optional().describe('Use externalAddress for SSH.'),
      port: field.port.optional().describe('SSH port. Default: 22.'),
      jump: field.reference('a host').optional().describe('Name of the SSH jump host.'),
      credential: field
        .reference('an entry under credentials')
        .optional()
        .describe("Login for this host. Overrides the cluster's login."),
      hostKey: z
        .union([hostKey, z.array(hostKey).min(1)], { error: 'a host key or a list of host keys' })
        .optional(),
      labels: z.record(z.string(), field.labelValue, { error: 'a map of labels' }).optional(),
      taints: z.array(field.taint, { error: 'a list of taints' }).optional(),
      variables: variables.optional(),
    },
    { error: 'a map with at least an address' },
  )
  .describe('A machine that is reachable over SSH. The YAML key is its host name.');

const registry = z
  .strictObject(
    {
      systemDefault: field.authority
        .optional()
        .describe('Registry for the system images, without a scheme or path.'),
      mirrors: z
        .record(
          z.string(),
          z.strictObject(
            {
              endpoints: z.array(field.endpointUrl, { error: 'a list of URLs' }),
              rewrite: z.record(z.string(), field.line, { error: 'a map of patterns' }).optional(),
            },
            { error: 'a map with endpoints' },
          ),
          { error: 'a map of registries' },
        )
        .optional()
        .describe('Mirrors to pull from, by registry. "*" matches every registry.'),
      configs: z
        .record(
          z.string(),
          z.strictObject(
            {
              username: field.line.optional().describe('Registry user name.'),
              password: field.secretReference
                .optional()
                .describe(
                  'A reference to a secret. Without it, Muster uses the password that you have stored.',
                ),
              caFile: field.nodePath.optional().describe('Path of the CA certificate on the nodes.'),
              certFile: field.nodePath.optional().describe('Path of the client certificate on the nodes.'),
              keyFile: field.nodePath.optional().describe('Path of the client key on the nodes.'),
              insecureSkipVerify: field.flag.optional(),
            },
            { error: 'a map of settings' },
          ),
          { error: 'a map of registries' },
        )
        .optional(),
    },
    { error: 'a map with systemDefault, mirrors or configs' },
  )
  .describe('Private registries: mirrors, authentication and TLS.');

const server = z
  .strictObject(
    {
      initial: field.flag
        .optional()
        .describe('Marks the server that bootstraps the cluster. Set it on exactly one server.'),
    },
    { error: '{} or { initial: true }' },
  )
  .nullable();

const cluster = z
  .strictObject(
    {
      distribution: z.enum(distributionSchema.options, { error: 'rke2 or k3s' }),
      version: z
        .string({ error: 'a version such as v1.36.4+rke2r1' })
        .describe('RKE2 or K3s release, such as v1.36.4+rke2r1. It must match the bundle.'),
      bundle: field.laptopPath.optional().describe('Directory with the air-gap files for this version.'),
      bundleChecksums: z
        .record(z.string(), field.sha256, { error: 'a map of file names to sha256 checksums' })
        .optional()
        .describe(
          'sha256 checksums of bundle files, from an independent source. Pin install.sh and the checksum file, which covers the files that it lists.',
        ),
      apiAddress: field.nameOrAddress
        .optional()
        .describe('Address that nodes use to join. Default: the address of the initial server.'),
      credential: field
        .reference('an entry under credentials')
        .optional()
        .describe('Login for hosts that do not have their own.'),
      cni: z
        .enum(cniSchema.options, { error: `one of ${cniSchema.options.join(', ')}` })
        .optional()
        .describe('CNI plugin for the pod network.'),
      dataDir: field.dataDir.optional(),
      clusterCidr: field.networks.optional().describe('CIDR for pods.'),
      serviceCidr: field.networks.optional().describe('CIDR for services.'),
      clusterDns: field.dnsAddresses.optional(),
      clusterDomain: field.domain.optional(),
      tlsSans: z
        .array(field.tlsSan, { error: 'a list of names and addresses' })
        .optional()
        .describe('Additional names and addresses for the server certificates.'),
      registry: registry.optional(),
      imageOverrides: z.record(z.string(), field.imageName, { error: 'a map of images' }).optional(),
      variables: variables.optional(),
      files: z
        .record(z.string(), field.fileContent, { error: 'a map of file names to their content' })
        .optional()
        .describe(
          'Files to write to /etc/rancher/rke2 or /etc/rancher/k3s on every node, such as an audit policy or the CA of a registry. Names that start with manifests/ go to the manifests directory of the servers.',
        ),
      proxy: z
        .strictObject(
          {
            url: field.proxyUrl,
            noProxy: z
              .array(field.proxyException, { error: 'a list of names, addresses and CIDRs' })
              .optional()
              .describe(
                "Further exceptions. Private networks and the cluster's own addresses are always exempt.",
              ),
          },
          { error: 'a map with url' },
        )
        .optional()
        .describe('Web proxy for RKE2 or K3s and its image pulls.'),
      secrets: z
        .record(z.string(), secretSource, { error: 'a map of names to sources' })
        .optional()
        .describe(
          `Sources of secrets, by name. Refer to one as ${referenceTo('NAME')} in variables, files, proxy.url or a registry password.`,
        ),
      packages: z
        .array(field.packageName, { error: 'a list of package names' })
        .optional()
        .describe("Packages to install on every node that lacks them, from the host's own repositories."),
      adopted: field.flag
        .optional()
        .describe('Set by `muster adopt`. Muster never installs this cluster, and its hosts need no login.'),
      keepSwap: field.flag.optional().describe('Leave swap on. By default, Muster disables it on new nodes.'),
      timeouts: z
        .record(z.string(), field.minutes, { error: 'a map of phases to minutes' })
        .optional()
        .describe('Timeouts in minutes, by phase, such as join-agents: 5.'),
      onboarding: profileSchema.optional(),
      agentBatchSize: field.batchSize
        .optional()
        .describe('Number of agents that are changed in parallel after the canary has succeeded.'),
      servers: z.record(z.string(), server, {
        error: 'a map of servers, one of them with { initial: true }',
      }),
      agents: z
        .array(field.reference('a host'), { error: 'a list of hosts, each starting with "- "' })
        .optional(),
    },
    { error: 'a map with distribution, version and servers' },
  )
  .describe('One RKE2 or K3s cluster.');

/** Site file version 1. `checkSite` checks names and references after this schema. */
export const siteFileSchema = z
  .strictObject(
    {
      muster: field.fileVersion.describe('Version of the file format.'),
      site: z.strictObject(
        {
          name: field.siteName,
          notes: field.notes.optional(),
          loginKey: field.flag
            .optional()
            .describe('Set it to false if Muster must not install its SSH key on the hosts. Default: true.'),
        },
        { error: 'a map with name' },
      ),
      credentials: z.record(z.string(), credential, { error: 'a map of credentials' }).optional(),
      hosts: z.record(z.string(), host, { error: 'a map of hosts' }),
      clusters: z.record(z.string(), cluster, { error: 'a map of clusters' }).optional(),
    },
    { error: 'a map of keys and values' },
  )
  .describe('A Muster site: its logins, hosts and clusters.');

export type SiteFile = z.infer<typeof siteFileSchema>;
export type FileCredential = z.infer<typeof credential>;
export type FileSecret = z.infer<typeof secretSource>;
export type FileHost = z.infer<typeof host>;
export type FileCluster = z.infer<typeof cluster>;
export type FileRegistry = z.infer<typeof registry>;

/** The JSON Schema that is published in resources/schema for editors. */
export function siteFileJsonSchema(): string {
  const schema = z.toJSONSchema(siteFileSchema, {
    target: 'draft-2020-12',
    // Aliases are resolved before a file is checked against `siteFileSchema`.
    override: ({ jsonSchema }) => {
      if (jsonSchema.properties?.sshAlias === undefined) return;
      delete jsonSchema.required;
      jsonSchema.anyOf = [{ required: ['address'] }, { required: ['sshAlias'] }];
    },
  });
  const titled = { ...schema, title: 'Muster site file, version 1' };
  return `${JSON.stringify(titled, null, 2)}\n`;
}
