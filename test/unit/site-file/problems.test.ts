import { describe, expect, it } from 'vitest';
import { changed, goodText, problemsOf } from './sample-file.ts';

/** The position (line:column), message and fix of the first problem. */
type Row = readonly [what: string, text: string, position: string, message: RegExp, fix: RegExp];

const spare = '  agent-1:\n    address: 10.0.0.2';

const rows: readonly Row[] = [
  // schema
  [
    'no version',
    changed('muster: 1\n', ''),
    '1:1',
    /^muster is missing in the file\.$/,
    /^Add muster: 1, the version of the file format\.$/,
  ],
  ['another version', changed('muster: 1', 'muster: 2'), '1:9', /^muster is 2/, /^Use 1, the version/],
  [
    'an unknown key at the top',
    changed('hosts:', 'host:'),
    '11:1',
    /^"host" is an unknown key at the top level\.$/,
    /^Use hosts instead\.$/,
  ],
  [
    'an unknown key',
    changed('distribution: rke2', 'distribution: rke2\n    tls-san: [a]'),
    '20:5',
    /^"tls-san" is an unknown key in clusters\.mill\.$/,
    /^Use tlsSans instead\.$/,
  ],
  [
    'a key far from all known ones',
    changed('user: muster', 'user: muster\n    zzzzzz: 1'),
    '8:5',
    /^"zzzzzz" is an unknown key/,
    /^Remove it\. Valid keys: user, key,/,
  ],
  [
    'a misspelled value',
    changed('distribution: rke2', 'distribution: rke'),
    '19:19',
    /^clusters\.mill\.distribution is "rke", which/,
    /^Use rke2 \(rke2 or k3s\)\.$/,
  ],
  [
    'a misspelled network',
    changed('    credential: field', '    credential: field\n    cni: cillium'),
    '22:10',
    /cni is "cillium"/,
    /^Use cilium \(one of canal/,
  ],
  [
    'a missing value',
    changed('    version: v1.36.4+rke2r1\n', ''),
    '18:3',
    /^version is missing in clusters\.mill\.$/,
    /^Add clusters\.mill\.version: a version such as/,
  ],
  [
    'an empty value',
    changed('address: 10.0.0.1', 'address:'),
    '13:5',
    /^hosts\.server-1\.address is nothing, which/,
    /^Use an IPv4 or IPv6 address/,
  ],
  [
    'an empty map',
    changed('site:\n  name: Mill', 'site:'),
    '2:1',
    /^site is nothing/,
    /^Use a map with name\.$/,
  ],
  [
    'a number instead of a string',
    changed('version: v1.36.4+rke2r1', 'version: 1.36'),
    '20:14',
    /version is 1\.36, which/,
    /^Use a version such as/,
  ],
  [
    'a string instead of a number',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    port: ssh'),
    '14:11',
    /port is "ssh"/,
    /^Use a port from 1 to 65535\.$/,
  ],
  [
    'a port out of range',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    port: 70000'),
    '14:11',
    /port is 70000/,
    /from 1 to 65535/,
  ],
  [
    'a word instead of a boolean',
    changed('initial: true', 'initial: yes'),
    '24:18',
    /initial is "yes"/,
    /^Use true or false\.$/,
  ],
  [
    'an invalid address',
    changed('address: 10.0.0.1', 'address: 10.0.0.300'),
    '13:14',
    /^hosts\.server-1\.address is "10\.0\.0\.300": it is not an IP address\.$/,
    /^Use an IPv4/,
  ],
  [
    'a list instead of a map',
    changed('servers:\n      server-1:\n        initial: true', 'servers: []'),
    '22:14',
    /servers is an empty list/,
    /^Use a map of servers/,
  ],
  [
    'a relative data directory',
    changed('    credential: field', '    credential: field\n    dataDir: rke2'),
    '22:14',
    /it does not start with "\/"/,
    /absolute path/,
  ],
  [
    'a data directory with dots',
    changed('    credential: field', '    credential: field\n    dataDir: /var/../etc'),
    '22:14',
    /it has "\.", "\.\."/,
    /absolute path/,
  ],
  [
    'a data directory with a dot at its end',
    changed('    credential: field', '    credential: field\n    dataDir: /var/lib/.'),
    '22:14',
    /it has "\.", "\.\."/,
    /absolute path/,
  ],
  [
    'a data directory with a dot in it',
    changed('    credential: field', '    credential: field\n    dataDir: /./etc/ssh'),
    '22:14',
    /it has "\.", "\.\."/,
    /absolute path/,
  ],
  [
    'a data directory that the system also uses',
    changed('    credential: field', '    credential: field\n    dataDir: /var/lib'),
    '22:14',
    /it is a shared system directory/,
    /a dedicated directory/,
  ],
  [
    'a data directory at the top',
    changed('    credential: field', '    credential: field\n    dataDir: /data'),
    '22:14',
    /it is a top-level directory/,
    /a dedicated directory/,
  ],
  [
    'a registry with a scheme',
    changed(
      '    credential: field',
      '    credential: field\n    registry: { systemDefault: "https://r:5000" }',
    ),
    '22:32',
    /it has a URL scheme/,
    /^Use a registry such as/,
  ],
  [
    'an API address with a port',
    changed('    credential: field', '    credential: field\n    apiAddress: k8s.site:6443'),
    '22:17',
    /it has a port, which cannot be changed/,
    /IP address or a DNS name/,
  ],
  [
    'a batch size of 0',
    changed('    credential: field', '    credential: field\n    agentBatchSize: 0'),
    '22:21',
    /agentBatchSize is 0/,
    /from 1 to 50/,
  ],

  // names
  [
    'capital letters',
    goodText.replaceAll('server-1', 'Server-1'),
    '12:3',
    /^"Server-1" is not a valid key in hosts: it contains uppercase letters\.$/,
    /another name/,
  ],
  ['an underscore', goodText.replaceAll('server-1', 'server_1'), '12:3', /it contains "_"/, /another name/],
  [
    'a name that is reserved in inventories',
    goodText.replaceAll('server-1', 'servers'),
    '12:3',
    /^"servers" is not a valid key in hosts: it is reserved in Ansible inventories\.$/,
    /another name/,
  ],
  [
    'an invalid variable name',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    variables: { kubelet_arg: a }'),
    '14:18',
    /"kubelet_arg" is not a valid key in hosts\.server-1\.variables: a configuration key must start with/,
    /another name/,
  ],
  [
    'an image that cannot be replaced',
    changed('    credential: field', '    credential: field\n    imageOverrides: { coredns: r/dns:1 }'),
    '22:23',
    /"coredns" is not a valid key in clusters\.[a-z]+\.imageOverrides: it is not one of .*pause-image/,
    /another name/,
  ],
  [
    'a variable that Muster sets',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    variables: { node-ip: 1.2.3.4 }'),
    '14:18',
    /"node-ip" is not a valid key in hosts\.server-1\.variables: Muster sets it from address/,
    /remove it/,
  ],
  [
    'a bad label key',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    labels: { "a b": c }'),
    '14:15',
    /"a b" is not a valid key in hosts\.server-1\.labels/,
    /another name/,
  ],
  [
    'a bad label value',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    labels: { a: "b c" }'),
    '14:18',
    /it may only contain letters/,
    /^Use a label value\.$/,
  ],
  [
    'a bad taint',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    taints: [a=b:Never]'),
    '14:14',
    /its effect must be one of/,
    /dedicated=db:NoSchedule/,
  ],
  [
    'half a host key',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    hostKey: ssh-ed25519 AAAAC3Nz'),
    '14:14',
    /the key is truncated/,
    /ssh_host_ed25519_key\.pub/,
  ],
  [
    'an MD5 fingerprint',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    hostKey: "MD5:aa:bb"'),
    '14:14',
    /MD5 fingerprints are not secure/,
    /Copy the line/,
  ],

  // references
  [
    'an unknown server',
    changed('      server-1:\n', '      server-2:\n'),
    '23:7',
    /servers\.server-2 refers to "server-2", which is not defined under hosts\.$/,
    /^Use server-1, or add/,
  ],
  [
    'an unknown agent',
    changed('- agent-1', '- agnet-1'),
    '26:9',
    /^clusters\.mill\.agents\[0\] refers to "agnet-1"/,
    /^Use agent-1,/,
  ],
  [
    'an unknown credential',
    changed('credential: field', 'credential: fields'),
    '21:17',
    /refers to "fields", which is not defined under credentials/,
    /^Use field,/,
  ],
  [
    'an unknown jump host',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    jump: gate'),
    '14:11',
    /jump refers to "gate"/,
    /Add it under hosts/,
  ],
  [
    'an agent that is listed twice',
    changed('- agent-1', '- agent-1\n      - agent-1'),
    '27:9',
    /^agent-1 is already listed at clusters\.mill\.agents\[0\]\.$/,
    /Remove one/,
  ],
  [
    'server and agent at once',
    changed('- agent-1', '- agent-1\n      - server-1'),
    '27:9',
    /^server-1 is already listed at clusters\.mill\.servers\.server-1\.$/,
    /Remove one/,
  ],
  [
    'no initial server',
    changed('      server-1:\n        initial: true', '      server-1: {}'),
    '22:5',
    /has no initial server\.$/,
    /exactly one server/,
  ],
  [
    'two initial servers',
    changed('    agents:\n      - agent-1', '      agent-1:\n        initial: true'),
    '22:5',
    /has 2 initial servers: server-1, agent-1\.$/,
    /exactly one server/,
  ],
  [
    'one address twice',
    changed('10.0.0.2', '10.0.0.1'),
    '15:14',
    /^agent-1 and server-1 both have the address 10\.0\.0\.1\.$/,
    /its own address/,
  ],
  ['no login', changed('    credential: field\n', ''), '12:3', /^server-1 has no login\.$/, /credential/],
  [
    'itself as jump host',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    jump: server-1'),
    '14:11',
    /form a loop: server-1 → server-1\.$/,
    /Remove "jump"/,
  ],
  [
    'a version of the other distribution',
    changed('v1.36.4+rke2r1', 'v1.36.4+k3s1'),
    '20:14',
    /it is a version of K3s, not RKE2/,
    /v1\.36\.4\+rke2r1/,
  ],
  [
    'a version without v',
    changed('v1.36.4+rke2r1', '1.36.4+rke2r1'),
    '20:14',
    /it must start with "v"/,
    /such as/,
  ],
  [
    'a network of the other distribution',
    changed(
      'distribution: rke2\n    version: v1.36.4+rke2r1',
      'distribution: k3s\n    version: v1.36.4+k3s1\n    cni: canal',
    ),
    '21:10',
    /which K3s does not include/,
    /flannel, none/,
  ],
  [
    'no login method',
    changed('    key:\n      file: ~/.ssh/id_ed25519\n', ''),
    '6:3',
    /^credentials\.field has no login method\.$/,
    /exactly one of key/,
  ],
  [
    'two login methods',
    changed('    user: muster', '    user: muster\n    agent: true'),
    '6:3',
    /has 2 login methods: key, agent/,
    /exactly one/,
  ],
  [
    'a missing external address',
    changed('address: 10.0.0.1', 'address: 10.0.0.1\n    useExternalAddress: true'),
    '14:25',
    /has no externalAddress/,
    /Add externalAddress/,
  ],

  // YAML
  ['a tab', changed('    address: 10.0.0.1', '\taddress: 10.0.0.1'), '13:1', /tab/, /spaces/],
  ['a key twice', changed(spare, `${spare}\n${spare}`), '16:3', /duplicate/, /Remove one/],
  ['a second document', `${goodText}---\nmuster: 1\n`, '27:1', /second document/, /one document/],
  ['a reference', changed('address: 10.0.0.2', 'address: &a 10.0.0.2'), '15:17', /anchor/, /Remove it/],
  ['a tag', changed('name: Mill', 'name: !!str Mill'), '3:15', /tag/, /quotes/],
  ['a foreign tag', changed('name: Mill', 'name: !vault Mill'), '3:9', /tag/, /quotes/],
  ['an open quote', changed('name: Mill', 'name: "Mill'), '3:9', /quote/, /Close/],
  ['two colons', changed('name: Mill', 'name: a: b'), '3:9', /second colon/, /quotes/],
  [
    'a huge number',
    changed('    credential: field', '    credential: field\n    variables: { n: 123456789012345678901 }'),
    '22:21',
    /too large/,
    /quotes/,
  ],
  [
    'not a number',
    changed('    credential: field', '    credential: field\n    variables: { n: .nan }'),
    '22:21',
    /NaN is not a supported number/,
    /quotes/,
  ],
  ['a list at the top', '- muster\n', '1:1', /not a map/, /Start with/],
  ['only a word', 'hello', '1:1', /not a map/, /Start with/],
  ['an empty file', '', '1:1', /empty/, /Start with/],
  ['only a comment', '# nothing\n', '1:1', /not a map/, /Start with/],
  ['NUL', `${goodText}\u0000`, '1:1', /NUL/, /UTF-8/],
  [
    'a merge key',
    changed('address: 10.0.0.2', 'address: 10.0.0.2\n    <<: { port: 23 }'),
    '16:5',
    /"<<" is not allowed as a key/,
    /Remove/,
  ],
  [
    '__proto__',
    changed('address: 10.0.0.2', 'address: 10.0.0.2\n    __proto__: { port: 23 }'),
    '16:5',
    /"__proto__" is not allowed as a key/,
    /Remove/,
  ],
  [
    'an invisible character',
    changed('name: Mill', 'name: Mi\u202ell'),
    '3:9',
    /invisible character \(U\+202E\) in "Mi\\u202ell"/,
    /Retype the text/,
  ],
  [
    'a NUL written as an escape',
    changed('name: Mill', 'name: "Mi\\0ll"'),
    '3:9',
    /invisible character \(U\+0000\)/,
    /Retype/,
  ],
  [
    'a text in another encoding',
    changed('name: Mill', 'name: M\ufffdhle'),
    '3:9',
    /could not be decoded/,
    /UTF-8/,
  ],
];

describe('reports the position, message and fix for', () => {
  it.each(rows)('%s', (...[_what, text, position, message, fix]) => {
    const problems = problemsOf(text);
    const [problem] = problems;
    expect(problem?.message).toMatch(message);
    expect(problem?.fix).toMatch(fix);
    expect(`${problem?.line}:${problem?.column}`).toBe(position);
    expect(problem?.file).toBe('site.yaml');
  });
});

describe('hosts without colons', () => {
  it('are reported under hosts', () => {
    const [problem] = problemsOf(
      changed(
        '  server-1:\n    address: 10.0.0.1\n  agent-1:\n    address: 10.0.0.2',
        '  server-1\n  agent-1',
      ),
    );
    expect(problem).toMatchObject({ line: 12, column: 3 });
    expect(problem?.message).toBe(
      'hosts has names without a colon, which YAML reads as one string, "server-1 agent-1".',
    );
    expect(problem?.fix).toContain('"server-1:"');
  });

  it('are reported under servers', () => {
    const [problem] = problemsOf(changed('server-1:\n        initial: true', 'server-1\n      server-2'));
    expect(problem?.message).toContain('clusters.mill.servers has names without a colon');
  });

  it('are reported when they are a list', () => {
    const [problem] = problemsOf(
      changed('servers:\n      server-1:\n        initial: true', 'servers: [server-1]'),
    );
    expect(problem?.message).toContain('reads as a list');
  });

  it('are reported when the next name has a colon', () => {
    const [problem] = problemsOf(changed('  server-1:\n    address: 10.0.0.1\n', '  server-1\n'));
    expect(problem?.message).toBe('A name is missing its colon.');
    expect(problem?.fix).toContain('"server-1:"');
  });
});

describe('several problems', () => {
  it('are all reported, in file order', () => {
    const text = goodText
      .replace('address: 10.0.0.1', 'address: 10.0.0.300')
      .replace('address: 10.0.0.2', 'adress: 10.0.0.2')
      .replace('distribution: rke2', 'distribution: rke3')
      .replace('name: Mill', 'name: [Mill]');
    expect(problemsOf(text).map(({ line }) => line)).toEqual([3, 13, 15, 19]);
  });

  it('are limited to twenty', () => {
    const keys = Array.from({ length: 40 }, (_, index) => `wrong${index}: 1\n`).join('');
    expect(problemsOf(goodText + keys)).toHaveLength(20);
    const tags = Array.from({ length: 40 }, (_, index) => `wrong${index}: !x 1\n`).join('');
    expect(problemsOf(goodText + tags)).toHaveLength(20);
  });

  it('are all full sentences', () => {
    for (const [, text] of rows) {
      for (const { message, fix } of problemsOf(text)) {
        expect(message).toMatch(/^.+\.$/s);
        expect(fix).toMatch(/^[A-Z].+\.$/s);
        expect(message).not.toMatch(/undefined|\[object|Error:|\n/);
      }
    }
  });
});
