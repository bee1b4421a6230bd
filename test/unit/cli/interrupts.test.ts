import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createInterrupts, type Interrupts } from '../../../src/main/cli/interrupts.ts';
import { ShutdownError } from '../../../src/main/platform/call-context.ts';

let source: EventEmitter & { exit(code: number): void; stdout: EventEmitter };
let printed: string[];
let exits: number[];
let interrupts: Interrupts;
beforeEach(() => {
  printed = [];
  exits = [];
  const exit = (code: number) => void exits.push(code);
  source = Object.assign(new EventEmitter(), { exit, stdout: new EventEmitter() });
  interrupts = createInterrupts(source, (text) => void printed.push(text.trim()));
});
afterEach(() => interrupts.dispose());

const state = () => ({ soon: interrupts.stopSoon.aborted, now: interrupts.signal.aborted, exits });

describe('Ctrl-C', () => {
  it('stops gracefully, then immediately, then exits during a run', async () => {
    await interrupts.withGracefulStop(async () => {
      source.emit('SIGINT');
      expect(state()).toEqual({ soon: true, now: false, exits: [] });
      source.emit('SIGINT');
      expect(state()).toEqual({ soon: true, now: true, exits: [] });
      source.emit('SIGINT');
      expect(exits).toEqual([130]);
    });
    expect(printed).toEqual([
      'Cancelling after the current steps. Press Ctrl-C again to cancel them now.',
      'Cancelling now. Press Ctrl-C again to exit immediately.',
    ]);
    expect(interrupts.signal.reason).toMatchObject({ code: 'cancelled' });
  });

  it('stops immediately outside a run', async () => {
    await interrupts.withGracefulStop(async () => undefined);
    source.emit('SIGINT');
    expect(state()).toEqual({ soon: true, now: true, exits: [] });
  });
});

describe('a closed output', () => {
  const gone = Object.assign(new Error('write EPIPE'), { code: 'EPIPE' });

  it('ends a command that only prints', () => {
    source.stdout.emit('error', gone);
    expect(exits).toEqual([0]);
  });

  it('does not end a run', async () => {
    await interrupts.withGracefulStop(async () => void source.stdout.emit('error', gone));
    expect(state()).toEqual({ soon: false, now: false, exits: [] });
  });
});

describe('a shutdown', () => {
  it.each(['SIGTERM', 'SIGHUP'])('by %s stops the current steps and never exits early', async (signal) => {
    await interrupts.withGracefulStop(async () => {
      source.emit(signal);
      source.emit(signal);
      expect(interrupts.signal.reason).toBeInstanceOf(ShutdownError);
      expect(state()).toEqual({ soon: true, now: true, exits: [] });
    });
  });

  it('is ignored after the command has ended', () => {
    interrupts.dispose();
    source.emit('SIGINT');
    expect(state()).toEqual({ soon: false, now: false, exits: [] });
    expect([...source.eventNames(), ...source.stdout.eventNames()]).toEqual([]);
  });
});
