import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it, test } from 'vitest';
import { maskSettings, maskText } from '../../../../src/shared/rules/text/mask-settings.ts';

const moduleUtils = join(import.meta.dirname, '../../../../playbooks/module_utils');

/** The same rules as Ansible applies them on a host. */
function maskOnHost(texts: readonly string[]): string[] {
  const program = `
import json, sys, yaml
sys.path.insert(0, sys.argv[1])
sys.dont_write_bytecode = True
from mask_settings import mask_settings
print(json.dumps([yaml.safe_dump(mask_settings(yaml.safe_load(text)), allow_unicode=True) for text in json.load(sys.stdin)]))`;
  const options = { input: JSON.stringify(texts), encoding: 'utf8' } as const;
  // The system's own Python has the YAML library, which Ansible needs as well.
  const answer: string[] = JSON.parse(
    execFileSync('/usr/bin/python3', ['-c', program, moduleUtils], options),
  );
  return answer;
}

/** Each text has S3CRET where a secret is, and `shown` where a value must stay readable. */
const files: Readonly<Record<string, string>> = {
  'a token': 'token: S3CRET\nnode-name: shown',
  'a token file, a quoted key, another case': '"Agent-Token": S3CRET\nTOKEN: S3CRET\nAPIKEY: S3CRET',
  'more than one line': 'token: |\n  S3CRET\n\n  S3CRET\nnode-name: shown',
  'a folded text that begins on the next line': 'token:\n  S3CRET\n  S3CRET\nnode-name: shown',
  'a quoted text that continues at the left margin': 'token: "S3CRET\n\nS3CRET"\nnode-name: shown',
  'flow style': '{server: shown, token: S3CRET, a: [{password: "S3CRET,x"}]}',
  'a flow map over more lines': 'a: {token:\n  S3CRET,\nname: shown}',
  'a key that is marked as one': '? token\n: S3CRET\n? node-name\n: shown',
  'an anchor': 'node-name: shown\nregistry: &login {password: S3CRET}\nother: *login\nmore:\n  <<: *login',
  'a deep list': 'a:\n- b:\n  - c:\n    - {name: shown, secret_key: S3CRET}',
  'a list of secrets': 'passwords:\n- S3CRET\n- S3CRET\nnode-name: shown',
  arguments: 'kubelet-arg:\n- max-pods=shown\n- token=S3CRET\n- --token=S3CRET\n- "--password S3CRET"',
  'an argument in two parts': 'command: [shown, --token, S3CRET, -password, S3CRET, shown]',
  variables:
    'env:\n- name: DB_PASSWORD\n  value: S3CRET\n- value: S3CRET\n  name: TOKEN\n- {name: A, value: shown}',
  'a URL with an account': 'proxy: http://me:S3CRET@shown:3128\nb: ["https://S3CRET@shown/x"]',
  'an account without a scheme': 'env: [HTTP_PROXY=me:S3CRET@shown:3128]\nimage: pause:shown@sha256:0a',
  'the short form of token': 't: S3CRET\nnode-name: shown',
  'a URL as a key': 'mirrors:\n  "https://me:S3CRET@shown": {}',
  'a datastore': 'datastore-endpoint: "mysql://me:S3CRET@tcp(db:3306)/k3s"\nnode-name: shown',
  'a registry':
    'configs:\n  shown:5000:\n    auth: {username: me, password: S3CRET}\n    tls: {ca_file: /shown.pem}',
  'a file in a file': 'node-name: shown\nfile: |\n  apiVersion: v1\n  x: S3CRET\n',
  'a kubeconfig':
    'users:\n- name: shown\n  user: {client-key-data: S3CRET, client-certificate-data: shown, token: S3CRET}',
  'an object store': 'etcd-s3-access-key: S3CRET\nAWS_ACCESS_KEY_ID: S3CRET\netcd-s3-bucket: shown',
  'an environment file': 'K3S_URL=shown\nK3S_TOKEN=S3CRET',
  'a comment': 'node-name: shown # S3CRET\n# token: S3CRET',
  'a switch': 'secrets-encryption: true\nkubelet-arg: [authentication-token-webhook=true]\nnode-name: shown',
};

describe.each([
  ['on the laptop', (texts: readonly string[]) => texts.map(maskSettings)],
  ['on a host', maskOnHost],
])('masking secrets in settings %s', (_, mask) => {
  const masked = mask(Object.values(files));
  test.each(Object.keys(files).map((name, index) => [name, index] as const))('in %s', (name, index) => {
    const count = (text: string | undefined) => text?.split('shown').length;
    expect(masked[index]).not.toContain('S3CRET');
    expect(count(masked[index]), masked[index]).toBe(count(files[name]));
  });

  it('hides numbers but not booleans', () => {
    expect(mask(['token: 53000']).join()).not.toContain('53000');
    const [text] = mask([files['a switch'] ?? '']);
    expect(text).toContain('secrets-encryption: true');
    expect(text).toContain('authentication-token-webhook=true');
  });
});

test.each(['token: "S3CRET', 'a: b: S3CRET', 'a: *S3CRET', '- a\nS3CRET: b', 'a: &a [*a, S3CRET]\n\tb'])(
  'hides all of %j, which is not valid YAML',
  (text) => {
    expect(maskSettings(text)).toBe('# Not shown: this file is not valid YAML.\n');
  },
);

test.each(['psk', '://', 'a:'])('does not hang on a value of many %s', (part) => {
  const value = part.repeat(2_000_000);
  expect(maskText(value)).toHaveLength(value.length);
});

test.each([
  ['password=abc', 'password=(hidden)'],
  ['max-pods=110', 'max-pods=110'],
  ['http://me:a@b@proxy:3128', 'http://(hidden)@proxy:3128'],
])('a single value %s is shown as %s', (text, expected) => {
  expect(maskText(text)).toBe(expected);
});
