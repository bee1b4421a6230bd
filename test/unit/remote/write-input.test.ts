import { Writable } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import { describe, expect, it } from 'vitest';
import { writeInput } from '../../../src/main/remote/exec/run-job.ts';

/** A channel that accepts a write only when `take` is called, like one whose window is full. */
function slowChannel() {
  const taken: string[] = [];
  let take: () => void = () => undefined;
  const stream = new Writable({
    highWaterMark: 1024,
    write: (chunk: Buffer, _encoding, done) => {
      take = () => {
        taken.push(chunk.toString());
        done();
      };
    },
  });
  // writeInput uses only the Writable part of a channel.
  return { channel: stream as unknown as ClientChannel, taken, take: () => take() };
}

const turn = () => new Promise((resolve) => setImmediate(resolve));

describe('writeInput', () => {
  it('requests the next chunk only after the previous one is written, so that a source can reuse its buffer', async () => {
    const { channel, taken, take } = slowChannel();
    const buffer = Buffer.alloc(3);
    async function* source() {
      for (const text of ['one', 'two', 'six']) {
        buffer.write(text);
        yield buffer;
      }
    }
    const writing = writeInput(channel, source());
    for (let chunk = 0; chunk < 3; chunk += 1) {
      await turn();
      take();
    }
    await writing;
    expect(taken).toEqual(['one', 'two', 'six']);
    expect(channel.writableEnded).toBe(true);
  });

  it('stops without an error and closes the source when the command stops reading', async () => {
    const { channel } = slowChannel();
    let isClosed = false;
    async function* source() {
      try {
        yield Buffer.from('one');
        yield Buffer.from('two');
      } finally {
        isClosed = true;
      }
    }
    const writing = writeInput(channel, source());
    await turn();
    channel.destroy();
    await writing;
    expect(isClosed).toBe(true);
  });
});
