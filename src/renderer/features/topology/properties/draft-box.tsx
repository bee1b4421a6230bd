import { useEffect, useRef } from 'react';
import { useStore } from 'zustand';
import { clusterRefusal, saveRefusal } from '../../../../shared/rules/placement/refusal.ts';
import { text } from '../../../../shared/words/text.ts';
import { noChanges, type TopologyStore, updateDraft } from '../../../stores/view/topology-store.ts';
import { Fix, Note } from '../../../ui/notes/note.tsx';
import {
  type Canvas,
  changesOf,
  conflictingHosts,
  describeHosts,
  type Host,
  rebaseDraft,
} from '../canvas/canvas.ts';

export interface DraftBoxProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly onSave: () => void;
  readonly onPlan: () => void;
}

/** Summarizes the unsaved changes. Offers Save while there are any, then the plan. */
export function DraftBox({ canvas, store, onSave, onPlan }: DraftBoxProps) {
  const error = useStore(store, (state) => state.error);
  const saved = useStore(store, (state) => state.saved);
  const base = useStore(store, (state) => state.base);
  const changes = changesOf(canvas);
  const count = changes.adds + changes.moves + changes.leaves + changes.sets;
  const refusal =
    count === 0 ? clusterRefusal(canvas.placement) : saveRefusal(canvas.placement, canvas.hosts);
  const conflicts = conflictingHosts(canvas, base);
  const next = useRef<HTMLButtonElement>(null);
  const previousCount = useRef(count);
  useEffect(() => {
    // The pressed button is gone, so move the focus to the one that replaced it.
    if (previousCount.current > 0 && count === 0 && document.activeElement === document.body)
      next.current?.focus();
    previousCount.current = count;
  }, [count]);
  return (
    <section className="draft-box" aria-label={text.topology.draft} data-region="draft">
      <div className="row">
        <span className="caption plum">{text.topology.draft}</span>
        <b>{count === 0 ? '' : text.topology.changes(count)}</b>
      </div>
      <p className="small muted">
        {count === 0 ? text.topology.noChanges : text.topology.changeSummary(changes)}
      </p>
      {count === 0 && saved ? <p className="prose">{text.topology.siteFileOutdated}</p> : null}
      <ConflictNote canvas={canvas} store={store} conflicts={conflicts} />
      {refusal === null ? null : (
        <p className="prose" role="status">
          <b>{refusal.message}</b> {refusal.fix}
        </p>
      )}
      {error === null ? null : (
        <Note tone="red" mark="blocks" title={error.message} tag={error.code}>
          <Fix of={error} />
        </Note>
      )}
      {count === 0 ? (
        <button type="button" className="btn primary" ref={next} disabled={refusal !== null} onClick={onPlan}>
          {text.topology.plan} <kbd>Ctrl Enter</kbd>
        </button>
      ) : (
        <SaveRow store={store} disabled={refusal !== null || conflicts.length > 0} onSave={onSave} />
      )}
    </section>
  );
}

interface ConflictNoteProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly conflicts: readonly Host[];
}

function ConflictNote({ canvas, store, conflicts }: ConflictNoteProps) {
  if (conflicts.length === 0) return null;
  return (
    <Note tone="ochre" mark="warns" title={text.topology.conflict}>
      <p className="prose">{text.topology.conflictBody(describeHosts(conflicts))}</p>
      <button
        type="button"
        className="btn slim"
        onClick={() => store.setState(rebaseDraft(canvas, store.getState()))}
      >
        {text.topology.reapply}
      </button>
    </Note>
  );
}

interface SaveRowProps {
  readonly store: TopologyStore;
  readonly disabled: boolean;
  readonly onSave: () => void;
}

function SaveRow({ store, disabled, onSave }: SaveRowProps) {
  const saving = useStore(store, (state) => state.saving);
  return (
    <div className="row">
      <button type="button" className="btn primary push" disabled={disabled || saving} onClick={onSave}>
        {saving ? text.topology.saving : text.topology.save} <kbd>Ctrl S</kbd>
      </button>
      <button type="button" className="btn" onClick={() => updateDraft(store, noChanges)}>
        {text.topology.discard}
      </button>
    </div>
  );
}
