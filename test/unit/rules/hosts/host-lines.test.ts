import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_LINES, parseHostLines } from '../../../../src/shared/rules/hosts/host-lines.ts';
import { hostnameProblem } from '../../../../src/shared/rules/hosts/names.ts';

const hosts = (text: string) => parseHostLines(text).map(({ host }) => host);
const problems = (text: string, taken?: Parameters<typeof parseHostLines>[1]) =>
  parseHostLines(text, taken).flatMap(({ line, problem }) =>
    problem === null ? [] : [`${line}: ${problem}`],
  );

describe('parseHostLines', () => {
  it.each([
    ['reads an address and a name', '10.0.0.11 node1'],
    ['reads a name and an address', 'node1 10.0.0.11'],
    ['accepts a tab and a comment', '10.0.0.11\tnode1   # rack 3'],
    ['accepts quoted fields', '"node1","10.0.0.11"'],
    ['accepts semicolons', 'node1; 10.0.0.11;'],
    ['lowercases the name', '10.0.0.11 NODE1'],
    ['accepts key=value fields', 'address=10.0.0.11 name=node1'],
  ])('%s', (_what, text) => {
    expect(hosts(text)).toEqual([
      { hostname: 'node1', isNamed: true, address: '10.0.0.11', port: null, jump: null },
    ]);
  });

  it('derives a name from the address if none is given', () => {
    expect(
      hosts('10.0.0.11\nfd00::5\n[fd00::6]:2222').map(
        (host) => host && [host.hostname, host.isNamed, host.port],
      ),
    ).toEqual([
      ['host-10-0-0-11', false, null],
      ['host-fd00-x-5', false, null],
      ['host-fd00-x-6', false, 2222],
    ]);
  });

  it('reads a port and a jump host', () => {
    expect(hosts('10.0.0.11:2222 node1 jump=gate\n10.0.0.12 node2 port=22')).toMatchObject([
      { port: 2222, jump: 'gate' },
      { port: 22, jump: null },
    ]);
  });

  it('reads CSV with a header row in any column order', () => {
    const csv = 'Jump host;IP;Name;Port\r\n;10.0.0.1;gate;\r\ngate;10.0.0.2;"s-1";2222\r\n';
    expect(hosts(csv.replaceAll('Jump host', 'Jump-host'))).toMatchObject([
      { hostname: 'gate', address: '10.0.0.1', port: null, jump: null },
      { hostname: 's-1', address: '10.0.0.2', port: 2222, jump: 'gate' },
    ]);
  });

  it('skips empty lines and comments but keeps line numbers', () => {
    expect(problems('# the rack\n\n10.0.0.1 a\n\nb')).toEqual(['5: "b" has no address.']);
  });
});

describe('problems in host lines', () => {
  it.each([
    ['10.0.0.300 a', '1: "10.0.0.300" is not an IP address.'],
    ['10.0.0 a', '1: "10.0.0" is not an IP address.'],
    ['fd00::g a', '1: "fd00::g" is not an IP address.'],
    ['127.0.0.1 a', '1: "127.0.0.1" is not the address of a remote host.'],
    ['10.0.0.1:0 a', '1: "0" is not a port from 1 to 65535.'],
    ['10.0.0.1 a port=70000', '1: "70000" is not a port from 1 to 65535.'],
    ['10.0.0.1 a b', '1: This line has two names, "a" and "b". Keep one.'],
    ['10.0.0.1 10.0.0.2 a', '1: This line has more than one address. Keep one.'],
    [
      'root@10.0.0.1',
      '1: "root@10.0.0.1" includes a user name. Enter only the address here, and the login below.',
    ],
    [
      '10.0.0.1 a_b',
      '1: "a_b" is not a valid host name: it contains "_"; only a to z, 0 to 9, "-" and "." are allowed.',
    ],
    ['10.0.0.1 a jump=-', '1: "-" is not a valid jump host name: it starts or ends with "-".'],
    [
      'name,address,rack\na,10.0.0.1,3',
      '1: Unknown column "rack". Only name, address, port and jump are supported. Remove it.',
    ],
    ['name,address\na,10.0.0.1,3', '2: This line has 3 fields, but the header has 2.'],
    ['10.0.0.1 a\n10.0.0.2 a', '2: The name "a" is already used on line 1.'],
    ['10.0.0.1 a\n10.0.0.1 b', '2: The address "10.0.0.1" is already used on line 1.'],
    ['fd00::1 a\nfd00:0::1 b', '2: The address "fd00::1" is already used on line 1.'],
  ])('%s', (text, problem) => {
    expect(problems(text)).toEqual([problem]);
  });

  it('rejects names and addresses of saved hosts', () => {
    const taken = [{ hostname: 'a', address: '10.0.0.1' }];
    expect(problems('10.0.0.9 a\n10.0.0.1 b\n10.0.0.2 c', taken)).toEqual([
      '1: The name "a" is already used in this site.',
      '2: The address "10.0.0.1" is already used by a.',
    ]);
  });

  it('truncates long names and escapes hostile ones in messages', () => {
    const long = `${'n'.repeat(63)}.`.repeat(4).slice(0, 253);
    const [output = ''] = problems(`10.0.0.1 ${long}`);
    expect(output).toContain('it is longer than 64 characters');
    expect(output.length).toBeLessThan(160);
    expect(problems('10.0.0.1 <img/src=x>')[0]).toContain('"<img/src=x>" is not a valid host name');
    expect(problems('10.0.0.1 a\u202eb')[0]).not.toContain('\u202e');
  });
});

describe('many lines', () => {
  const lines = Array.from(
    { length: 5000 },
    (_, index) => `10.${index >> 16}.${(index >> 8) & 255}.${index & 255} node-${index}`,
  );

  it('parses 5,000 lines', () => {
    const text = lines.join('\n').replace('10.0.0.0 ', '10.1.0.0 ');
    const read = parseHostLines(text);
    expect(read.filter(({ host }) => host !== null)).toHaveLength(5000);
  });

  it('reports lines over the limit as one problem', () => {
    const read = parseHostLines([...lines, '10.9.0.1 more', '10.9.0.2 evenmore'].join('\n'));
    expect(read).toHaveLength(MAX_LINES + 1);
    expect(read.at(-1)).toMatchObject({
      line: 5001,
      problem: expect.stringContaining('there are 5002 lines'),
    });
  });
});

describe('arbitrary input', () => {
  const word = fc.oneof(
    fc.ipV4(),
    fc.ipV6(),
    fc.string(),
    fc.constantFrom('a', 'b', 'port=22', 'jump=a', '#', '"', ',', 'name', 'address'),
  );
  const line = fc.array(word, { maxLength: 4 }).map((words) => words.join(' '));

  it('never drops a line and never accepts an invalid host', () => {
    fc.assert(
      fc.property(fc.array(line, { maxLength: 8 }), (all) => {
        const text = all.join('\n');
        const read = parseHostLines(text);
        const numbers = new Set(read.map((one) => one.line));
        const split = text.replace(/^\ufeff/, '').split(/\r\n|\r|\n/);
        const contentLines = split.flatMap((typed, index) =>
          /^[\s,;"]*(#|$)/.test(typed) ? [] : [index + 1],
        );
        const missing = contentLines.filter((number) => !numbers.has(number));
        // A header row with only known columns produces no result.
        expect(missing.length).toBeLessThanOrEqual(1);
        for (const number of missing) expect(split[number - 1]).toMatch(/address/i);
        const good = read.flatMap(({ host }) => host ?? []);
        for (const { hostname } of good) expect(hostnameProblem(hostname)).toBeNull();
        expect(new Set(good.map(({ hostname }) => hostname)).size).toBe(good.length);
      }),
      { numRuns: 300 },
    );
  });
});
