import { describe, expect, it } from 'vitest';
import { renderSiteFile } from '../../../src/main/site-file/site-file-codec.ts';
import { referenceTo } from '../../../src/shared/rules/site/secret-references.ts';
import { changed, descriptionOf, goodText, problemsOf } from './sample-file.ts';

const secret = 'hunter2-correct-horse';
const keyBlock = `|\n      -----BEGIN OPENSSH PRIVATE KEY-----\n      ${secret}\n      -----END OPENSSH PRIVATE KEY-----`;
const login = 'key:\n      file: ~/.ssh/id_ed25519';

const withSettings = (...lines: readonly string[]) =>
  changed('    servers:', [...lines, 'servers:'].map((line) => `    ${line}`).join('\n'));
const s3 = referenceTo('s3');

describe('a secret in the file', () => {
  it.each([
    ['a password', changed(login, `password: ${secret}`)],
    ['a password in quotes', changed(login, `password: "${secret}"`)],
    ['a number as a password', changed(login, 'password: 123456')],
    ['a password in a map', changed(login, `password: { value: ${secret} }`)],
    ['a sudo password', changed(login, `${login}\n    sudoPassword: ${secret}`)],
    ['a passphrase', changed(login, `${login}\n    passphrase: ${secret}`)],
    ['an answer', changed(login, `keyboardInteractive: ${secret}`)],
    ['a private key', changed(login, `key: ${keyBlock}`)],
    ['a private key as a note', changed('name: Mill', `name: Mill\n  notes: ${keyBlock}`)],
    [
      'a private key as a variable',
      changed(
        '    credential: field',
        `    credential: field\n    variables:\n      x: "-----BEGIN RSA PRIVATE KEY----- ${secret}"`,
      ),
    ],
    [
      'a token as a variable',
      changed('    credential: field', `    credential: field\n    variables: { token: ${secret} }`),
    ],
    [
      'a password deep in a variable',
      changed(
        '    credential: field',
        `    credential: field\n    variables: { a: [{ db-password: ${secret} }] }`,
      ),
    ],
    [
      'a registry password',
      changed(
        '    credential: field',
        `    credential: field\n    registry: { configs: { "r:5000": { password: ${secret} } } }`,
      ),
    ],
    ['a proxy password', withSettings(`proxy: { url: "http://field:${secret}@proxy:3128" }`)],
    ['a proxy password without a scheme', withSettings(`proxy: { url: "field:${secret}@proxy:3128" }`)],
    ['a secret in place of the sources', withSettings(`secrets: ${secret}`)],
    ['a source that is the secret', withSettings(`secrets: { s3: ${secret} }`)],
    ['an S3 key', withSettings(`variables: { etcd-s3-secret-key: ${secret} }`)],
    ['a manifest with a Secret', withSettings(`files: { a.yaml: "{kind: Secret, data: {a: ${secret}}}" }`)],
  ])('refuses %s without quoting it', (_what, text) => {
    const problems = problemsOf(text);
    expect(problems.length).toBeGreaterThan(0);
    expect(JSON.stringify(problems)).not.toContain(secret);
    expect(JSON.stringify(problems)).not.toContain('123456');
  });

  it('is reported with the valid secret sources', () => {
    const [problem] = problemsOf(changed(login, `password: ${secret}`));
    expect(problem?.message).toBe('credentials.field.password is not valid. It may contain a secret.');
    expect(problem?.fix).toContain('{ env: NAME }');
    expect(problem).toMatchObject({ line: 8, column: 15 });
  });

  it('is not quoted when its line has a syntax error', () => {
    for (const broken of [
      `password: "${secret}`,
      `password: ${secret}: x`,
      `password: [${secret}`,
      `\tpassword: ${secret}`,
      `password: !x ${secret}`,
    ]) {
      expect(JSON.stringify(problemsOf(changed(login, broken)))).not.toContain(secret);
    }
  });
});

describe('a reference to a secret', () => {
  it('survives import and export', () => {
    const text = withSettings(
      'variables:',
      `  etcd-s3-secret-key: ${s3}`,
      'secrets:',
      '  s3:',
      '    env: S3_KEY',
    );
    expect(renderSiteFile(descriptionOf(text))).toBe(text);
  });

  it.each([
    [
      'is not defined',
      `variables: { a: ["b=${referenceTo('other')}"] }`,
      /a\[0\] refers to the secret "other"/,
    ],
    [
      'is in a setting that the plan needs',
      `variables: { etcd-snapshot-dir: "${s3}" }`,
      /cannot refer to a secret/,
    ],
    ['is misspelled', `variables: { a: "${s3.toUpperCase()}" }`, /misspelled reference/],
    ['is in a path on the laptop', `bundle: "${s3}"`, /cannot refer to a secret/],
    ['replaces the join token', `variables: { token: "${s3}" }`, /Muster sets it/],
  ])('is refused if it %s', (_why, line, message) => {
    expect(problemsOf(withSettings(line, 'secrets: { s3: ask }'))).toMatchObject([
      { message: expect.stringMatching(message) },
    ]);
  });

  it('in the variables of a host must be defined in its cluster', () => {
    const text = changed(
      '    address: 10.0.0.2',
      `    address: 10.0.0.2\n    variables: { vpn-auth: "${s3}" }`,
    );
    expect(problemsOf(text)[0]?.message).toContain('not defined under clusters.mill.secrets');
  });
});

describe('an exported file', () => {
  it('contains only the sources of secrets', () => {
    const text = renderSiteFile(descriptionOf(goodText));
    expect(text).toBe(goodText);
    expect(text).toContain('key:\n      file: ~/.ssh/id_ed25519');
  });
});
