import { describe, expect, test } from 'vitest';
import { JobEvents } from '../../../src/main/ansible/job-events.ts';

const lines = (...events: readonly object[]) =>
  Buffer.from(events.map((event) => `${JSON.stringify(event)}\n`).join(''));
const exit = (code: number, output = '') => ({ event: 'exit', code, output });
const failed = (message: string, output = '') => ({
  event: 'failed',
  task: 'Install',
  message,
  rc: 3,
  output,
});

function follow(...received: readonly object[]) {
  const tasks: unknown[] = [];
  const redact = (text: string) => text.replaceAll('s3"cret', '•••');
  const events = new JobEvents({
    host: 's1',
    playbook: 'prepare_hosts',
    redact,
    onTask: (task) => tasks.push(task),
  });
  events.reader()(lines(...received));
  return { events, tasks };
}

describe('the events of a playbook', () => {
  test('report a diff with its task, without secrets', () => {
    const { events, tasks } = follow(
      { event: 'diff', diff: '+s3"cret' },
      { event: 'changed', task: 'A' },
      { event: 'ok', task: 'B' },
      exit(0),
    );
    expect(tasks).toEqual([
      { task: 'A', outcome: 'changed', diff: '+•••' },
      { task: 'B', outcome: 'ok' },
    ]);
    expect(events).toMatchObject({ changed: 1, error: null });
  });

  test('are counted only when complete, wherever a chunk or the connection ends', () => {
    const { events } = follow();
    const line = lines({ event: 'changed', task: 'A' });
    events.reader()(line.subarray(0, -1));
    expect(events.count).toBe(0);
    const read = events.reader();
    for (const byte of line) read(Buffer.of(byte));
    expect(events).toMatchObject({ count: 1, changed: 1, error: undefined });
  });

  test.each([
    [
      [failed('s3"cret is wrong\nmore'), exit(2)],
      'node-failed',
      '"Install" failed on s1 (exit code 3): ••• is wrong',
    ],
    [
      [failed('failed', 'tar: No space left on device'), exit(2)],
      'disk-full',
      'A file system on s1 is full.',
    ],
    [
      [exit(4, 'ERROR! bad syntax')],
      'ansible-failed',
      'Ansible could not run prepare_hosts on s1: bad syntax',
    ],
    [[exit(0)], 'ansible-failed', 'no task applies to this host'],
    [[{ event: 'ok', task: 'A' }, exit(-9)], 'ansible-failed', 'exit code -9'],
  ])('name a failure: %j', (received, code, message) => {
    expect(follow(...received).events.error).toMatchObject({
      code,
      message: expect.stringContaining(message),
    });
  });

  test.each([
    ['text', 'hello\n'],
    ['an unknown event', '{"event":"run"}\n'],
    ['an endless line', 'x'.repeat(5e6)],
  ])('refuse %s from a host', (_, text) => {
    expect(() => follow().events.reader()(Buffer.from(text))).toThrow('Ansible on s1 sent invalid output.');
  });
});
