import { describe, expect, it } from 'vitest';
import type { SiteDescription } from '../../../src/main/ports/stores.ts';
import { checkDescription } from '../../../src/main/site-file/convert.ts';
import { renderSiteFile } from '../../../src/main/site-file/site-file-codec.ts';
import type { Node, Variables } from '../../../src/shared/model/node.ts';
import { descriptionOf, goodText, now, problemsOf, read } from './sample-file.ts';

const site = descriptionOf(goodText);
const [server, agent] = site.nodes;
if (server === undefined || agent === undefined) throw new Error('the sample has two hosts');

const withAgent = (changes: Partial<Node>): SiteDescription => ({
  ...site,
  nodes: [server, { ...agent, ...changes }],
});
const withValue = (value: Variables[string]) => withAgent({ variables: { extra: value } });
const nested = (levels: number): Variables[string] => (levels === 0 ? 'x' : [nested(levels - 1)]);

function messagesOf(edited: SiteDescription): readonly string[] {
  const checked = checkDescription(edited, now);
  return checked.ok ? [] : checked.problems.map(({ message }) => message);
}

describe('an edited site', () => {
  it.each<[string, SiteDescription]>([
    ['an invalid address', withAgent({ internalIp: '10.0.0.300' })],
    ['a duplicate address', withAgent({ internalIp: server.internalIp })],
    ['an invalid host name', withAgent({ hostname: 'Agent_1' })],
    ['an invalid label', withAgent({ labels: { 'a b': '1' } })],
    ['an invalid taint', withAgent({ taints: [{ key: 'a b', value: '', effect: 'NoSchedule' }] })],
    ['a missing external address', withAgent({ useExternalIp: true })],
    ['a second initial server', withAgent({ role: 'server', isInitial: true })],
    ['a host without a login', withAgent({ clusterId: null, role: null })],
    ['a host that is its own jump host', withAgent({ jumpHostId: agent.id })],
    ['a protected variable', withAgent({ variables: { 'node-ip': '10.0.0.9' } })],
    ['a secret inside a variable', withValue({ password: 'x' })],
    ['a private key', withValue('-----BEGIN OPENSSH PRIVATE KEY-----')],
    ['an invisible character', withValue('a\u202eb')],
    ['an invisible character in a key', withValue({ 'a\u0007': 1 })],
    ['an undecodable character', withValue('a\ufffd')],
    ['an unsafe integer', withValue(2 ** 60)],
    ['a merge key', withValue({ '<<': 1 })],
    ['an empty key', withValue({ '': 1 })],
    ['excessive nesting', withValue(nested(20))],
  ])('is refused with the same message as its site file when it has %s', (_what, edited) => {
    expect(messagesOf(edited)).toEqual(problemsOf(renderSiteFile(edited)).map(({ message }) => message));
  });

  it.each([
    ['too long', withValue('x'.repeat(512 * 1024)), 'too large'],
    ['too long once its lines are indented', withValue('x\n'.repeat(100 * 1024)), 'too large'],
    ['full of unclosed brackets', withValue('['.repeat(201)), 'unclosed brackets'],
  ])('is refused when its site file would be %s', (_what, edited, message) => {
    expect(read(renderSiteFile(edited)).ok).toBe(false);
    expect(messagesOf(edited)).toEqual([expect.stringContaining(message)]);
  });

  it.each([
    ['no changes', site],
    ['an address that is not in canonical form', withAgent({ internalIp: 'fd00:0::5' })],
    ['the deepest allowed nesting', withValue(nested(19))],
  ])('equals its imported site file when it has %s', (_what, edited) => {
    const description = descriptionOf(renderSiteFile(edited));
    expect(checkDescription(edited, now)).toStrictEqual({ ok: true, description });
  });
});
