import { describe, expect, it } from 'vitest';
import { parseFingerprints } from '../../../../src/shared/rules/hosts/fingerprint-list.ts';

const print = (letter: string) => `SHA256:${letter.repeat(43)}`;
/** The name and addresses of each host. */
const asked = [
  ['node1', '10.0.0.1'],
  ['node2', 'FD00::2'],
];
const read = (text: string) =>
  [...parseFingerprints(text, asked)].map(([name, prints]) => [name, [...prints]]);

describe('parseFingerprints', () => {
  it.each([
    ['reads a name and its fingerprint', `node1 ${print('A')}`, [['node1', [print('A')]]]],
    [
      'reads a table',
      `node1;10.0.0.1;${print('A')}\nsite,[fd00::2]:22,${print('B')}`,
      [
        ['node1', [print('A')]],
        ['10.0.0.1', [print('A')]],
        ['FD00::2', [print('B')]],
      ],
    ],
    ['reads the output of ssh-keygen', `256 ${print('A')} root@Node1 (ED25519)`, [['node1', [print('A')]]]],
    [
      'applies a heading until an empty line',
      `node1:\n256 ${print('A')} no\n\n256 ${print('B')} x`,
      [['node1', [print('A')]]],
    ],
    [
      'accepts a heading with the name and address of one host',
      `node1 (10.0.0.1)\n256 ${print('A')} no`,
      [
        ['node1', [print('A')]],
        ['10.0.0.1', [print('A')]],
      ],
    ],
    ['prefers the name in the line to the heading', `node1:\nnode2 ${print('A')}`, [['node2', [print('A')]]]],
    ['ignores a key whose comment contradicts its heading', `node1:\n256 ${print('A')} root@node2`, []],
    ['ignores a key whose comment contradicts its line', `node1 256 ${print('A')} root@node2`, []],
    ['ignores a heading that names several hosts', `keys of node1 and node2:\n256 ${print('A')} no`, []],
    ['ends a heading at the heading of an unknown host', `node1\nother\n256 ${print('A')} no`, []],
    [
      'reads several keys of one host',
      `node1 ${print('A')} ${print('B')}`,
      [['node1', [print('A'), print('B')]]],
    ],
    ['ignores unknown hosts', `node9 ${print('A')}`, []],
    ['nothing', 'node1\nSHA256:short', []],
  ])('%s', (_what, text, names) => expect(read(text)).toEqual(names));
});
