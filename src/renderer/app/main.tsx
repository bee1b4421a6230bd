import './styles.ts';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { createConnection } from '../api/connection.ts';
import { openWire } from '../api/wires.ts';
import { Transfers } from '../features/terminals/transfers.ts';
import { createFleetStore } from '../stores/projections/fleet-store.ts';
import { createDrafts } from '../stores/view/topology-store.ts';
import { createViewStore, type FlagStorage } from '../stores/view/view-store.ts';
import { App } from './app.tsx';
import { ErrorBoundary } from './error-boundary.tsx';
import { LiveStatesProvider } from './live-states-provider.tsx';

const THEME_KEY = 'muster.theme';
const ROUTE_KEY = 'muster.place';

const storedFlag = (key: string): FlagStorage => ({
  read: () => localStorage.getItem(key) === 'on',
  write: (on) => localStorage.setItem(key, on ? 'on' : 'off'),
});

const connection = createConnection({
  openWire,
  nowMs: () => Date.now(),
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
});
const view = createViewStore(
  {
    read: () => localStorage.getItem(THEME_KEY),
    write: (theme) => localStorage.setItem(THEME_KEY, theme),
  },
  matchMedia('(prefers-color-scheme: dark)').matches,
  {
    touch: storedFlag('muster.touch'),
    allPhases: storedFlag('muster.all-phases'),
    manualRefresh: storedFlag('muster.manual-refresh'),
  },
);
// Drafts use sessionStorage: they survive a reload, and each window has its own.
const draftOf = createDrafts((clusterId) => ({
  read: () => sessionStorage.getItem(`muster.draft.${clusterId}`),
  write: (text) => sessionStorage.setItem(`muster.draft.${clusterId}`, text),
}));
const files = new Transfers(() => {
  const state = connection.state();
  return state.status === 'open' ? state.client : null;
});
const applyTheme = () => {
  const { theme, touch } = view.getState();
  document.documentElement.dataset.theme = theme;
  document.documentElement.dataset.touch = touch ? 'on' : 'off';
};
view.subscribe(applyTheme);
applyTheme();

// Muster prints a new link on every start. If it is opened in the same tab, return to the previous screen.
const stopWaiting = connection.onDidChange(({ status }) => {
  if (status !== 'open') return;
  stopWaiting();
  const route = sessionStorage.getItem(ROUTE_KEY);
  if (location.hash === '' && route !== null) location.hash = route;
});
addEventListener('hashchange', () => {
  if (location.hash.startsWith('#/')) sessionStorage.setItem(ROUTE_KEY, location.hash);
});

// A new link differs only after the #, so the browser would not reload the page for it.
addEventListener('hashchange', () => {
  if (location.hash.startsWith('#token=')) location.reload();
});

const fleet = createFleetStore(connection, () => Date.now());
const root = document.getElementById('root');
if (root === null) throw new Error('The page has no root element');
createRoot(root).render(
  <StrictMode>
    <ErrorBoundary>
      <LiveStatesProvider connection={connection} fleet={fleet} view={view}>
        <App connection={connection} fleet={fleet} view={view} draftOf={draftOf} files={files} />
      </LiveStatesProvider>
    </ErrorBoundary>
  </StrictMode>,
);
