import { lazy, Suspense, useState } from 'react';
import { useStore } from 'zustand';
import type { WireError } from '../../../shared/model/error.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { defaultOperation } from '../../../shared/operations/index.ts';
import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';
import { text } from '../../../shared/words/text.ts';
import type { Connection } from '../../api/connection.ts';
import type { ReadableFile } from '../../features/site-file/read-text.ts';
import type { Transfers } from '../../features/terminals/transfers.ts';
import type { FleetStore } from '../../stores/projections/fleet-store.ts';
import type { TopologyStore } from '../../stores/view/topology-store.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import { navigate, planRoute, type Route } from '../route.ts';
import type { SiteDialog } from '../site/site-dialogs.tsx';
import { useAbout } from '../use-connection.ts';
import { AboutPage, type AboutPageProps } from './about-page.tsx';
import { AuditPage } from './audit-page.tsx';
import { FleetPage } from './fleet-page.tsx';
import { HistoryPage, type HistoryPageProps } from './history-page.tsx';
import { PlanPage } from './plan-page.tsx';
import { RunPage } from './run-page.tsx';
import { TopologyPage } from './topology-page.tsx';

/** Loaded lazily, because xterm is a large part of the renderer's code. */
const TerminalsPage = lazy(async () => ({ default: (await import('./terminals-page.tsx')).TerminalsPage }));

/** A start error that arrived after the user left the plan. */
export interface StartFailure {
  readonly clusterId: ClusterId;
  readonly error: WireError;
}

export interface CurrentPageProps {
  readonly route: Route;
  readonly connection: Connection;
  readonly fleet: FleetStore;
  readonly view: ViewStore;
  readonly draftOf: (clusterId: ClusterId) => TopologyStore;
  readonly files: Transfers;
  readonly onOpenDialog: (dialog: SiteDialog) => void;
  readonly onPlan: (clusterId: ClusterId) => void;
  readonly onRefused: (refused: StartFailure) => void;
  /** Opens the form that fixes a problem. */
  readonly onFix: (clusterId: ClusterId, quickFix: QuickFix) => void;
  readonly onSiteFiles: (files: readonly ReadableFile[]) => void;
}

export function CurrentPage({
  route,
  connection,
  fleet,
  view,
  draftOf,
  files,
  onOpenDialog,
  onPlan,
  onRefused,
  onFix,
  onSiteFiles,
}: CurrentPageProps) {
  const about = useAbout(connection);
  const live = useStore(fleet);
  // Kept until the user clears it, also after a run that preflight blocked. Otherwise the next Start would change all hosts.
  const [limits, setLimits] = useState<Readonly<Record<string, string[] | undefined>>>({});
  const toFleet = () => navigate({ screen: 'fleet' });
  switch (route.screen) {
    case 'terminals':
      return (
        <Suspense fallback={<main aria-label={text.terminals.title} />}>
          <TerminalsPage
            key={route.placeId}
            {...route}
            connection={connection}
            live={live}
            view={view}
            files={files}
          />
        </Suspense>
      );
    case 'run':
      return (
        <RunPage key={route.runId} runId={route.runId} connection={connection} view={view} onFix={onFix} />
      );
    case 'plan':
      return (
        <PlanPage
          key={`${route.clusterId} ${route.operation ?? ''}`}
          clusterId={route.clusterId}
          operation={route.operation ?? defaultOperation}
          onOperation={(operation) => navigate(planRoute(route.clusterId, operation))}
          fleet={live.known}
          connection={connection}
          limit={limits[route.clusterId]}
          onLimit={(limit) => setLimits((before) => ({ ...before, [route.clusterId]: limit }))}
          onStarted={(runId) => navigate({ screen: 'run', runId })}
          onLeave={toFleet}
          onFix={(quickFix) => onFix(route.clusterId, quickFix)}
          onRefused={(error) => onRefused({ clusterId: route.clusterId, error })}
        />
      );
    case 'topology':
      return (
        <TopologyPage
          key={route.clusterId}
          clusterId={route.clusterId}
          connection={connection}
          fleet={fleet}
          view={view}
          store={draftOf(route.clusterId)}
          onPlan={onPlan}
          onOpenDialog={onOpenDialog}
          onLeave={toFleet}
        />
      );
    case 'fleet':
    case 'open':
      return <FleetPage {...{ live, about, view, onOpenDialog }} onFiles={onSiteFiles} onInstall={onPlan} />;
    default:
      return <GlobalScreen screen={route.screen} about={about} connection={connection} fleet={live.known} />;
  }
}

interface GlobalScreenProps extends HistoryPageProps, AboutPageProps {
  readonly screen: 'history' | 'audit' | 'about';
}

/** A screen that belongs to no cluster. */
function GlobalScreen({ screen, about, connection, fleet }: GlobalScreenProps) {
  switch (screen) {
    case 'history':
      return <HistoryPage connection={connection} fleet={fleet} />;
    case 'audit':
      return <AuditPage connection={connection} fleet={fleet} />;
    case 'about':
      return <AboutPage about={about} connection={connection} />;
  }
}
