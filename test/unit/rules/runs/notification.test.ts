import { describe, expect, it } from 'vitest';
import { runStatusSchema } from '../../../../src/shared/model/run.ts';
import { runNotification } from '../../../../src/shared/rules/runs/notification.ts';

const run = { operation: 'install', clusterName: 'km7', reason: null } as const;

describe('runNotification', () => {
  it('notifies about every status except those in progress', () => {
    const silent = runStatusSchema.options.filter((status) => runNotification({ ...run, status }) === null);
    expect(silent).toEqual(['running', 'rolling-back']);
  });

  it('gives the result, and the reason for a failure', () => {
    expect(runNotification({ ...run, status: 'done' })).toEqual({
      title: 'Apply km7: done',
      body: 'All phases are done.',
    });
    expect(runNotification({ ...run, status: 'stopped', reason: 'km7-a3 cannot join.' })).toEqual({
      title: 'Apply km7: failed',
      body: 'km7-a3 cannot join.',
    });
  });

  it('escapes and truncates the text to one line', () => {
    const reason = `\u001b]0;owned\u0007 a\u202eb\r\nc\u200b ${'x'.repeat(5000)}`;
    const notification = runNotification({ ...run, clusterName: 'km7\u0000', status: 'stopped', reason });
    expect(notification?.title).toBe('Apply km7[U+0000]: failed');
    expect(notification?.body).toMatch(/^\[U\+001B\]\]0;owned\[U\+0007\] a\[U\+202E\]b c\[U\+200B\] x+…$/);
    expect(notification?.body).toHaveLength(200);
  });
});
