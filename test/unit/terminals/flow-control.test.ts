import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FlowControl } from '../../../src/main/terminals/flow-control.ts';

function flowOf() {
  const calls: string[] = [];
  const flow = new FlowControl({
    watermarks: { high: 100, low: 20 },
    unwatched: { bytes: 50, everyMs: 1000 },
    pause: () => calls.push('pause'),
    resume: () => calls.push('resume'),
  });
  return { flow, calls };
}

describe('FlowControl', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('pauses the host when a reader falls behind, and resumes when it catches up', () => {
    const { flow, calls } = flowOf();
    const cursor = flow.addReader(0);
    flow.onOutput(99);
    expect(calls).toEqual([]);
    flow.onOutput(100);
    cursor.advance(70);
    expect(calls).toEqual(['pause']);
    cursor.advance(80);
    expect(calls).toEqual(['pause', 'resume']);
  });

  it('waits for the slowest reader until it closes', () => {
    const { flow, calls } = flowOf();
    const quick = flow.addReader(0);
    const slow = flow.addReader(0);
    flow.onOutput(150);
    quick.advance(150);
    expect(calls).toEqual(['pause']);
    slow.close();
    expect(calls).toEqual(['pause', 'resume']);
  });

  it('rate-limits a host without readers', () => {
    const { flow, calls } = flowOf();
    flow.onOutput(49);
    expect(calls).toEqual([]);
    flow.onOutput(60);
    expect(calls).toEqual(['pause']);
    vi.advanceTimersByTime(999);
    expect(calls).toEqual(['pause']);
    vi.advanceTimersByTime(1);
    expect(calls).toEqual(['pause', 'resume']);
    flow.onOutput(109);
    expect(calls).toHaveLength(2);
    flow.onOutput(110);
    expect(calls).toEqual(['pause', 'resume', 'pause']);
  });

  it('resumes as soon as an up-to-date reader is added', () => {
    const { flow, calls } = flowOf();
    flow.onOutput(60);
    flow.addReader(50);
    expect(calls).toEqual(['pause', 'resume']);
  });

  it('resets the rate limit when a lagging reader closes', () => {
    const { flow, calls } = flowOf();
    const cursor = flow.addReader(0);
    flow.onOutput(500);
    cursor.close();
    expect(calls).toEqual(['pause', 'resume']);
    flow.onOutput(549);
    expect(calls).toHaveLength(2);
    flow.onOutput(550);
    expect(calls).toEqual(['pause', 'resume', 'pause']);
  });

  it('pauses a new connection while a reader is behind', () => {
    const { flow, calls } = flowOf();
    flow.addReader(0);
    flow.onOutput(200);
    flow.onReconnect();
    expect(calls).toEqual(['pause', 'pause']);
  });

  it('does not resume after it is stopped', () => {
    const { flow, calls } = flowOf();
    flow.onOutput(60);
    flow.stop();
    vi.advanceTimersByTime(5000);
    expect(calls).toEqual(['pause']);
    expect(vi.getTimerCount()).toBe(0);
  });
});
