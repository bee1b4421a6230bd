import { useEffect, useState } from 'react';
import { useStore } from 'zustand';
import type { WireError } from '../../shared/model/error.ts';
import type { ClusterId } from '../../shared/model/ids.ts';
import { siteFileExtensions } from '../../shared/model/site-file-extensions.ts';
import { detectFormat } from '../../shared/rules/import/import-hosts.ts';
import { text } from '../../shared/words/text.ts';
import type { Connection } from '../api/connection.ts';
import { type ReadableFile, readTexts } from '../features/site-file/read-text.ts';
import type { Transfers } from '../features/terminals/transfers.ts';
import type { FleetStore } from '../stores/projections/fleet-store.ts';
import { emptyDraft, withFiles } from '../stores/view/hosts-draft.ts';
import type { TopologyStore } from '../stores/view/topology-store.ts';
import type { ViewStore } from '../stores/view/view-store.ts';
import { ConfirmDialog } from '../ui/dialog.tsx';
import { ErrorNote, FixSteps, Note } from '../ui/notes/note.tsx';
import { chooseFiles } from './file-drop.tsx';
import { openFix } from './open-fix.ts';
import { CurrentPage, type StartFailure } from './pages/current-page.tsx';
import { hashOf, navigate, useRoute } from './route.ts';
import { useNotifications } from './shell/notifications.ts';
import { pageTitle } from './shell/screens.ts';
import { Shell } from './shell/shell.tsx';
import type { SiteDialog } from './site/site-dialogs.tsx';
import { SiteFileImport } from './site/site-file-import.tsx';
import { useConnection } from './use-connection.ts';

export interface AppProps {
  readonly connection: Connection;
  readonly fleet: FleetStore;
  readonly view: ViewStore;
  /** Returns the same store for a cluster for the lifetime of the window. */
  readonly draftOf: (clusterId: ClusterId) => TopologyStore;
  /** File transfers to hosts. They continue when the screen changes. */
  readonly files: Transfers;
}

export function App({ connection, fleet, view, draftOf, files }: AppProps) {
  const route = useRoute();
  const state = useConnection(connection);
  const live = useStore(fleet);
  const [startError, setStartError] = useState<StartFailure | null>(null);
  const [siteFiles, setSiteFiles] = useState<readonly ReadableFile[] | null>(null);
  const [dialog, setDialog] = useState<SiteDialog | null>(null);
  /** Host lists go to the Add hosts dialog. Anything else is read as a site file, which also explains what is wrong with it. */
  const importFiles = (chosen: readonly ReadableFile[]) =>
    void readTexts(chosen).then((read) => {
      const isHostList = read.ok && read.files.some((file) => detectFormat(file.text) !== null);
      setSiteFiles(isHostList ? null : chosen);
      if (!isHostList) return;
      view.setState({ hostsDraft: withFiles(view.getState().hostsDraft ?? emptyDraft, read.files) });
      setDialog({ kind: 'hosts' });
    });
  const plan = (clusterId: ClusterId) => navigate({ screen: 'plan', clusterId });
  useNotifications(fleet);
  const shownRun = useStore(view, (state) => state.shownRun);
  const title = pageTitle(route, live.known, shownRun);
  useEffect(() => {
    document.title = title;
  }, [title]);
  const isLoaded = live.known !== null;
  useEffect(() => {
    // The bench measures the start up to here.
    if (isLoaded) performance.mark('usable');
  }, [isLoaded]);
  const screen = hashOf(route);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the selection is reset when the screen changes.
  useEffect(() => view.setState({ mark: null, cell: null, follow: true }), [screen, view]);
  if (state.status === 'refused') return <LinkExpired />;
  if (state.status === 'misunderstood') return <Incompatible />;
  return (
    <Shell
      route={route}
      live={live}
      connection={connection}
      view={view}
      draftOf={draftOf}
      files={files}
      dialog={dialog}
      onOpenDialog={setDialog}
      onImportFile={() => chooseFiles(siteFileExtensions.join(), importFiles)}
    >
      <CurrentPage
        route={route}
        connection={connection}
        fleet={fleet}
        view={view}
        draftOf={draftOf}
        files={files}
        onOpenDialog={setDialog}
        onPlan={plan}
        onRefused={setStartError}
        onFix={(clusterId, quickFix) =>
          openFix(quickFix, { clusterId, fleet: live.known, draftOf, onOpenDialog: setDialog })
        }
        onSiteFiles={importFiles}
      />
      <SiteFileImport
        connection={connection}
        files={siteFiles}
        offered={route.screen === 'open'}
        onFiles={importFiles}
        onOpenDialog={setDialog}
        onDone={() => {
          setSiteFiles(null);
          // Leave the route, so that the system can use it again to open another file.
          if (route.screen === 'open') navigate({ screen: 'fleet' });
        }}
      />
      {startError === null ? null : (
        <StartFailedDialog
          clusterName={live.known?.clusters.find(({ id }) => id === startError.clusterId)?.name ?? ''}
          error={startError.error}
          onPlan={() => {
            setStartError(null);
            plan(startError.clusterId);
          }}
          onClose={() => setStartError(null)}
        />
      )}
    </Shell>
  );
}

function LinkExpired() {
  return (
    <main className="message-page">
      <Note tone="ochre" mark="warns" title={<h1>{text.linkExpired.title}</h1>}>
        <p className="prose">{text.linkExpired.message}</p>
        <FixSteps steps={text.linkExpired.fix} />
      </Note>
    </main>
  );
}

/** The window and the main process use different contracts. Without this message, the page would wait forever. */
function Incompatible() {
  return (
    <main className="message-page">
      <Note tone="red" mark="blocks" title={<h1>{text.incompatible.title}</h1>}>
        <p className="prose">{text.incompatible.message}</p>
        <button type="button" className="btn primary" onClick={() => location.reload()}>
          {text.crashed.reload}
        </button>
      </Note>
    </main>
  );
}

interface StartFailedDialogProps {
  readonly clusterName: string;
  readonly error: WireError;
  readonly onPlan: () => void;
  readonly onClose: () => void;
}

/** Tells a user who has left the plan that the run did not start. */
function StartFailedDialog({ clusterName, error, onPlan, onClose }: StartFailedDialogProps) {
  return (
    <ConfirmDialog
      title={text.plan.refusedTitle(clusterName)}
      cancelLabel={text.close}
      answers={[{ label: text.plan.backToPlan, tone: 'primary', onAnswer: onPlan }]}
      onClose={onClose}
    >
      <ErrorNote error={error} />
    </ConfirmDialog>
  );
}
