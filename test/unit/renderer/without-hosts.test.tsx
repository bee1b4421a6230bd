import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { ResumeDialog } from '../../../src/renderer/features/run/dialogs/resume-dialog.tsx';
import { NoteList, notesOf } from '../../../src/renderer/features/run/note-list.tsx';
import { hostsToSkip } from '../../../src/renderer/features/run/rollback.ts';
import { runViewOf } from '../../../src/renderer/stores/projections/run-projection.ts';
import type { ErrorCode } from '../../../src/shared/model/error.ts';
import type { RunStatus } from '../../../src/shared/model/run.ts';
import { applyRunEvents, eventsOf, freshRun, stepBody } from './samples.ts';

const noop = () => undefined;

/** A run that could not reach some hosts. */
function runWithout(hosts: readonly string[], status: RunStatus, code: ErrorCode = 'host-unreachable') {
  const fresh = runViewOf(freshRun());
  const error = { code, message: 'No answer.', retryable: true } as const;
  const failed = hosts.map((host) => ({
    ...stepBody('connect', host, status === 'needs-attention' ? 'rollback-failed' : 'failed'),
    error,
  }));
  const bodies = [...failed, { type: 'run', status, error: null } as const];
  const run = applyRunEvents(fresh, eventsOf(fresh.snapshot.run.id, bodies));
  if (run === null) throw new Error('events with a gap');
  return run;
}

function renderNotes(status: RunStatus, code?: ErrorCode, skipWarnings = new Map<string, string>()): string {
  const run = runWithout(['km7-s1'], status, code);
  return renderToStaticMarkup(
    <NoteList
      run={run}
      runNotes={notesOf(run)}
      skipWarnings={skipWarnings}
      open={null}
      onOpen={noop}
      onFix={noop}
    />,
  );
}

it('a run that stopped at a dead host offers to continue without it', () => {
  expect(renderNotes('stopped')).toContain('Continue without this host…');
  expect(renderNotes('running')).not.toContain('Continue without this host…');
});

it('a failed phase that can be skipped states the impact once the run has stopped', () => {
  const warningOf = (phaseId: string) => new Map([[phaseId, 'Nothing is checked.']]);
  expect(renderNotes('stopped', 'node-failed', warningOf('connect'))).toMatch(
    /To skip .*Resume….*Nothing is checked/,
  );
  expect(renderNotes('stopped', 'node-failed', warningOf('verify'))).not.toContain('To skip');
  expect(renderNotes('running', 'node-failed', warningOf('connect'))).not.toContain('To skip');
});

it('a changed host key can be verified, or its host skipped; a rejected login cannot be skipped', () => {
  expect(renderNotes('stopped', 'host-key-changed')).toMatch(/Verify host keys.*Continue without this host…/);
  expect(renderNotes('stopped', 'host-login')).not.toContain('Continue without this host…');
});

it('creating a cluster that may exist asks for its name', () => {
  const render = (createsCluster: boolean) =>
    renderToStaticMarkup(
      <ResumeDialog
        clusterName="km7"
        operation="install"
        without={['km7-a1']}
        createsCluster={createsCluster}
        preview={{ point: null, changes: [], uninstalls: null, phases: [], revision: 1 }}
        error={null}
        starting={false}
        onStart={noop}
        onClose={noop}
      />,
    );
  expect(render(true)).toContain('Create km7 as a new cluster');
  expect(render(true)).toMatch(/disabled=""[^>]*>Confirm and resume/);
  expect(render(false)).toContain('Continue without km7-a1');
  expect(render(false)).not.toContain('confirm-name');
});

it('a rollback continues without all dead hosts, whichever was chosen', () => {
  const { snapshot } = runWithout(['km7-s1', 'km7-s2'], 'needs-attention');
  expect(hostsToSkip(snapshot, { kind: 'without', hosts: ['km7-s2'] })).toEqual(['km7-s1', 'km7-s2']);
  expect(hostsToSkip(snapshot, null)).toEqual([]);
});
