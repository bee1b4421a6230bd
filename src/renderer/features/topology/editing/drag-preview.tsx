import { useLayoutEffect, useRef } from 'react';
import { useStore } from 'zustand';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import { InitialFlag, Mark } from '../../../ui/mark.tsx';
import type { Canvas } from '../canvas/canvas.ts';
import { describeHostIds, previewDrop } from './draft-edits.ts';

export interface DragPreviewProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  /** The last pointer position, in CSS pixels relative to the window. */
  readonly pointer: { readonly current: { readonly x: number; readonly y: number } };
}

/** Shows the dragged item at the pointer, and announces the target and the result to screen readers. */
export function DragPreview({ canvas, store, pointer }: DragPreviewProps) {
  const drag = useStore(store, (state) => state.drag);
  const card = useRef<HTMLDivElement>(null);
  const flagDrag = useStore(store, (state) => state.flagDrag !== null);
  const dragged = drag?.by === 'mouse' || flagDrag;
  useLayoutEffect(() => {
    const { x, y } = pointer.current;
    if (dragged) card.current?.style.setProperty('translate', `${x}px ${y}px`);
  }, [dragged, pointer]);
  const [first] = drag?.by === 'mouse' ? canvas.hosts.filter(({ node }) => drag.ids.has(node.id)) : [];
  return (
    <>
      <div className="hidden" role="status">
        {announcement(canvas, store)}
      </div>
      {flagDrag ? (
        <div className="drag-preview drag-preview-flag" ref={card}>
          <InitialFlag label="" /> {text.topology.initial}
        </div>
      ) : null}
      {first === undefined || drag === null ? null : (
        <div className="drag-preview" ref={card}>
          <div className="row">
            <Mark name="adds" label="" />
            <b className="host">{first.node.hostname}</b>
          </div>
          <div className="small muted">
            {drag.ids.size === 1 ? text.topology.escCancels : text.topology.andMore(drag.ids.size - 1)}
          </div>
        </div>
      )}
    </>
  );
}

function announcement(canvas: Canvas, store: TopologyStore): string {
  const { drag } = store.getState();
  if (drag === null || drag.over === null || drag.by === 'menu') return '';
  const { refusal, statements } = previewDrop(canvas, drag.ids, drag.over);
  const what = statements.map(({ message, detail }) => `${message} ${detail ?? ''}`).join(' ');
  const dragged = text.topology.draggingOver(
    describeHostIds(canvas, drag.ids),
    text.topology.zones[drag.over],
  );
  return refusal === null ? `${dragged} ${what}` : `${dragged} ${text.topology.refused}. ${refusal.message}`;
}
