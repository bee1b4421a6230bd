import type { RunEvent } from '../../shared/model/event.ts';
import type { RunId } from '../../shared/model/ids.ts';
import type { Run } from '../../shared/model/run.ts';
import { type RunNotification, runNotification } from '../../shared/rules/runs/notification.ts';
import { routeOfLaunch } from './launch.ts';

/** A system notification, and the route that a click on it opens. */
export interface RunNotificationLink extends RunNotification {
  readonly route: string | null;
}

export interface WindowVisibility {
  isVisible(): boolean;
  isMinimized(): boolean;
}

export function isHidden(window: WindowVisibility): boolean {
  return !window.isVisible() || window.isMinimized();
}

/** Notification servers on Linux render markup, including links and images, so it is escaped there. */
export function notificationBody(text: string, platform: NodeJS.Platform): string {
  if (platform !== 'linux') return text;
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** Notifications for runs that ended or need attention. */
export function notificationsOf(
  events: readonly RunEvent[],
  runOf: (runId: RunId) => Pick<Run, 'operation' | 'plan'> | null,
): readonly RunNotificationLink[] {
  return events.flatMap(({ runId, body }): readonly RunNotificationLink[] => {
    if (body.type !== 'run') return [];
    const run = runOf(runId);
    if (run === null) return [];
    const notification = runNotification({
      operation: run.operation,
      status: body.status,
      clusterName: run.plan.clusterName,
      reason: body.error?.message ?? null,
    });
    return notification === null ? [] : [{ ...notification, route: routeOfLaunch({ kind: 'run', runId }) }];
  });
}
