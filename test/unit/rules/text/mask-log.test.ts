import { describe, expect, it } from 'vitest';
import { maskLogLine } from '../../../../src/shared/rules/text/mask-log.ts';

describe('maskLogLine', () => {
  it.each([
    ['K3S_TOKEN=hunter2 started', 'K3S_TOKEN=(hidden) started'],
    ['k3s agent --token hunter --server x', 'k3s agent --token (hidden) --server x'],
    ['{"password":"two words","user":"a"}', '{"password":(hidden),"user":"a"}'],
    ['msg="{\\"password\\": \\"two words\\"} failed"', 'msg="{\\"password\\": (hidden)} failed"'],
    ['password: hunter', 'password: (hidden)'],
    ['AWS_SECRET_ACCESS_KEY=abc/def x', 'AWS_SECRET_ACCESS_KEY=(hidden) x'],
    ['dial postgres://app:p@ss/w@db:5432/k3s failed', 'dial postgres://(hidden)@db:5432/k3s failed'],
    ['Authorization: Bearer abc123def456 denied', 'Authorization: Bearer (hidden) denied'],
    [`join with K10${'ab'.repeat(32)}::server:hunter2 now`, 'join with (hidden) now'],
    ['got eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJ4In0.c2ln back', 'got (hidden) back'],
    ['using abcdef.0123456789abcdef now', 'using (hidden) now'],
    [`app[1]: ${'MIIEvQ+/'.repeat(8)}`, 'app[1]: (hidden)'],
  ])('hides the secret in %s', (line, expected) => {
    expect(maskLogLine(line)).toBe(expected);
  });

  it.each([
    'Failed password for root from 10.0.0.5 port 22',
    'failed to validate token: connection refused',
    'kube-apiserver --token-auth-file=/var/lib/rancher/passwd --anonymous-auth=false',
    `pull https://registry:5000/pause@sha256:${'0a'.repeat(32)} failed`,
    'Reached target basic.target - Basic System.',
  ])('keeps %s', (line) => {
    expect(maskLogLine(line)).toBe(line);
  });
});
