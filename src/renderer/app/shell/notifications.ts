import { useEffect, useSyncExternalStore } from 'react';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import { type RunNotification, runNotification } from '../../../shared/rules/runs/notification.ts';
import type { FleetStore } from '../../stores/projections/fleet-store.ts';
import { navigate } from '../route.ts';

/** `unknown`: the user has not been asked. `none`: the browser does not support them, or the desktop app sends its own. */
export type NotificationState = 'granted' | 'denied' | 'unknown' | 'none';

const listeners = new Set<() => void>();

/** Whether this page may show system notifications. */
export function notificationState(): NotificationState {
  if (!('Notification' in globalThis) || 'musterBridge' in globalThis) return 'none';
  return Notification.permission === 'default' ? 'unknown' : Notification.permission;
}

/** Call this only from a click: most browsers permanently block a page that asks unprompted. */
export async function requestNotifications(): Promise<void> {
  await Notification.requestPermission();
  for (const listener of listeners) listener();
}

export function useNotificationState(): NotificationState {
  return useSyncExternalStore((listener) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  }, notificationState);
}

/** Notifies about runs while the page is hidden. Clicking a notification opens the run. */
export function useNotifications(fleet: FleetStore): void {
  useEffect(
    () =>
      fleet.subscribe(({ known }, before) => {
        if (!document.hidden || notificationState() !== 'granted') return;
        for (const update of notificationsBetween(before.known, known)) notify(update);
      }),
    [fleet],
  );
}

/** The tag makes a newer notification for a run replace the older one. */
function notify({ title, body, runId }: FleetNotification): void {
  const notification = new Notification(title, { body, tag: runId });
  notification.onclick = () => {
    window.focus();
    navigate({ screen: 'run', runId });
    notification.close();
  };
}

export interface FleetNotification extends RunNotification {
  readonly runId: RunId;
}

/** Runs that ended or paused between two snapshots. The first snapshot produces no notifications. */
export function notificationsBetween(
  before: FleetSnapshot | null,
  now: FleetSnapshot | null,
): readonly FleetNotification[] {
  if (before === null || now === null) return [];
  return now.runs.flatMap(({ run }): readonly FleetNotification[] => {
    const previous = before.runs.find((other) => other.run.id === run.id)?.run;
    if (previous?.status === run.status) return [];
    const clusterName = now.clusters.find(({ id }) => id === run.clusterId)?.name ?? '';
    const { operation, status, error } = run;
    const notification = runNotification({ operation, status, clusterName, reason: error?.message ?? null });
    return notification === null ? [] : [{ ...notification, runId: run.id }];
  });
}
