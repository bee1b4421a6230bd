import { count } from './grammar.ts';

/** No text here repeats a line or a value of the input, because inventories contain secrets. */
export const hostImportText = {
  pasted: 'pasted text',
  at: (file: string, line: number) => `${file}, line ${line}`,
  formats: {
    ini: 'Ansible inventory',
    yaml: 'Ansible inventory',
    k0sctl: 'k0sctl.yaml',
    nodes: 'JSON node list',
    hosts: 'hosts file',
    leases: 'DHCP leases',
    list: 'host list',
  },

  unknownLine: (where: string) => `${where} is not understood, and was skipped.`,
  unknownFile: (file: string) => `${file} has no hosts, and no variables of a known host or group.`,
  invalidYaml: (where: string) => `${where} is not valid YAML or JSON, so the file was skipped.`,
  moreDocuments: (file: string) => `Only the first YAML document of ${file} was read.`,
  otherClusters: (file: string) => `Only the first cluster of ${file} that has nodes was read.`,
  missingColons: (file: string, group: string) =>
    `${file}: the hosts of group ${group} have no colons, so Ansible reads them as one name. They were imported separately.`,
  encrypted: (file: string) => `${file} is encrypted with Ansible Vault, and was skipped.`,
  invalidGroup: (file: string, group: string) => `${file}: part of group ${group} is not understood.`,
  invalidRange: (where: string, limit: number) =>
    `${where}: a host range is invalid or has more than ${limit} hosts.`,
  tooMany: (limit: number) => `Only the first ${limit} hosts were read.`,
  inactiveLease: (address: string) => `The lease of ${address} is not active, and was skipped.`,
  aliases: (name: string) => `${name} has aliases. Only its first name was imported.`,
  lookupOnly: (file: string) => `${file} was used only to look up addresses.`,

  skipped: (name: string, reason: string) => `${name} was skipped: ${reason}.`,
  unnamed: 'A host',
  reasons: {
    noAddress: 'it has no IP address. Set ansible_host, or import a hosts file together with the inventory',
    local: 'it is not a remote host',
    notSsh: 'it is not reached over SSH',
    port: 'its SSH port is invalid',
    name: (problem: string) => `its name is invalid (${problem})`,
    nameTaken: 'another host has this name',
    addressTaken: (other: string) => `${other} has the same address`,
    jump: 'its jump host is not understood, or has no IP address',
  },
  renamed: (from: string, to: string) => `${from} was renamed to ${to}.`,
  noRole: (hosts: string) =>
    `Imported as spare hosts, because they are in no server or agent group: ${hosts}.`,
  noServer: 'There is no server, so the agents are imported as spare hosts.',
  passwords: 'Passwords are not imported. Enter them again in Muster.',
  unusable: (names: string) =>
    `These settings were skipped or only partly imported, because they contain a Jinja template, a secret or an unsupported value: ${names}.`,
  overridden: (keys: string) =>
    `These settings have one value in the configuration and another in a flag. The flag wins and was imported: ${keys}.`,
  differs: (name: string) =>
    `${name} differs between the servers. The value of the first server was imported.`,
  unknownVariables: (names: string) => `These variables have no equivalent in Muster: ${names}.`,

  notes: 'Skipped or changed',
  files: 'Imported files',
  clearFiles: 'Remove files',
  defaultClusterName: 'main',
  clusterName: 'Cluster name',
  version: 'RKE2 or K3s version',
  versionHint: 'Without a version, the hosts are saved without a role.',
  safetyNote: 'The hosts and their cluster are saved on this laptop. No host is changed.',

  unreadable: (file: string) => `Cannot read ${file} as UTF-8 text of at most 1 MB.`,
  noHosts: (paths: string) => `No hosts can be imported from ${paths}.`,
  noHostsFix: 'Use an Ansible inventory, a hosts file, DHCP leases, a k0sctl.yaml or a CSV file.',
  incomplete: (paths: string) => `Cannot make a site file from ${paths} alone.`,
  invalidVersion: (version: string) => `"${version}" is not an RKE2 or K3s version.`,
  invalidVersionFix: 'Use a version such as v1.36.4+rke2r1 or v1.36.4+k3s1.',
  needsUser: 'Some hosts have no SSH user. Name it with `--user`.',
  needsVersion:
    'The hosts have roles, so their cluster needs a version. Add it, such as `--version v1.36.4+rke2r1`.',
  summary: (hosts: number, formats: string) => `Read ${count(hosts, 'host', 'hosts')} (${formats}).`,
  next: (file: string, hasCluster: boolean) =>
    `Review ${file} and add ${hasCluster ? '"bundle" to its cluster' : 'a cluster'}, then run \`muster check ${file}\`.`,
} as const;
