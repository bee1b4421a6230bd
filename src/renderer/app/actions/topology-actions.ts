import type { Template } from '../../../shared/model/cluster.ts';
import { builtInTemplates } from '../../../shared/rules/placement/template.ts';
import { text } from '../../../shared/words/text.ts';
import { gridCellOf } from '../../features/topology/canvas/grid.ts';
import type { HostAction } from '../../features/topology/editing/host-actions.ts';
import { redo, type TopologyStore, undo, zones } from '../../stores/view/topology-store.ts';
import { focusWhenShown } from '../focus.ts';
import type { Action } from './action.ts';

export interface TopologyActionsRequest {
  readonly store: TopologyStore;
  readonly onSave: () => void;
  readonly onPlan: () => void;
  readonly onSiteFile: () => void;
  readonly onTemplate: (template: Template) => void;
  readonly onTemplates: () => void;
  readonly onFitToView: () => void;
  /** Describes the selected hosts. Empty if there are none. */
  readonly selection: string;
  /** The moves available for the selected hosts. */
  readonly moves: readonly HostAction[];
  /** Why the selected hosts cannot be removed, or null. */
  readonly removalRefusal: string | null;
  /** There are unsaved changes, which an exported site file would not include. */
  readonly hasUnsavedChanges: boolean;
  /** Why Save and Review plan are disabled, or null. */
  readonly refusal: string | null;
}

export function topologyActions({ store, ...request }: TopologyActionsRequest): readonly Action[] {
  const state = store.getState();
  const { disabled } = text.palette;
  const group = 'do';
  return [
    {
      id: 'topology.undo',
      group,
      title: text.topology.undo,
      keys: 'Ctrl Z',
      disabledReason: state.undo.length === 0 ? disabled.nothingToUndo : undefined,
      run: () => undo(store),
    },
    {
      id: 'topology.redo',
      group,
      title: text.topology.redo,
      keys: 'Ctrl Shift Z',
      disabledReason: state.redo.length === 0 ? disabled.nothingToRedo : undefined,
      run: () => redo(store),
    },
    {
      id: 'topology.save',
      group,
      title: text.topology.save,
      detail: text.palette.draft,
      keys: 'Ctrl S',
      disabledReason: request.refusal ?? undefined,
      run: request.onSave,
    },
    {
      id: 'topology.plan',
      group,
      title: text.topology.plan,
      keys: 'Ctrl Enter',
      disabledReason: request.refusal ?? undefined,
      run: request.onPlan,
    },
    ...templateActions(request.onTemplates, request.onTemplate),
    {
      id: 'topology.settings',
      group,
      title: text.topology.cluster.open,
      keywords: 'cluster version artifacts bundle remove',
      run: () => store.setState({ dialog: 'settings' }),
    },
    ...selectionActions({ store, ...request }),
    {
      id: 'topology.file',
      group,
      title: text.topology.siteFile,
      disabledReason: request.hasUnsavedChanges ? disabled.unsaved : undefined,
      run: request.onSiteFile,
    },
    { id: 'topology.fit', group, title: text.topology.fitToView, keys: '0', run: request.onFitToView },
  ];
}

function templateActions(
  onTemplates: () => void,
  onTemplate: (template: Template) => void,
): readonly Action[] {
  const group = 'do';
  return [
    { id: 'topology.templates', group, title: text.palette.templates, run: onTemplates },
    ...builtInTemplates.map(
      (template): Action => ({
        id: `topology.template ${template.name}`,
        group,
        title: text.palette.template(template.name),
        run: () => onTemplate(template),
      }),
    ),
  ];
}

function selectionActions({
  store,
  selection,
  moves,
  removalRefusal,
}: TopologyActionsRequest): readonly Action[] {
  const group = 'do';
  return [
    {
      id: 'topology.remove',
      group,
      title: text.palette.removeHosts(selection || text.palette.selectedHosts),
      keywords: 'forget delete host',
      disabledReason: removalRefusal ?? undefined,
      run: () => store.setState({ dialog: 'removal' }),
    },
    ...moves.map(
      ({ key, label, hint, disabled, run }): Action => ({
        id: `topology.move ${key}`,
        group,
        title: isZone(key) ? text.palette.moveTo(label) : label,
        detail: selection,
        ...(hint !== null && { keys: hint }),
        disabledReason: disabled ? text.palette.disabled.alreadyThere : undefined,
        run: run,
      }),
    ),
  ];
}

function isZone(key: string): boolean {
  return zones.some((zone) => zone === key);
}

/** One action per grid square of the canvas that contains hosts, so `#C2` finds them. Grouped agents are listed by group name. */
export function squareActions(): readonly Action[] {
  const canvas = document.querySelector('[data-canvas]')?.getBoundingClientRect();
  if (canvas === undefined) return [];
  const bySquare = new Map<string, { readonly names: string[]; readonly first: DOMStringMap }>();
  const selector = '[data-canvas] [data-host], [data-canvas] [data-square]';
  for (const element of document.querySelectorAll<HTMLElement>(selector)) {
    const square = gridCellOf(canvas, element.getBoundingClientRect());
    const { dataset } = element;
    if (square === null) continue;
    const entry = bySquare.get(square) ?? { names: [], first: dataset };
    entry.names.push(dataset.hostname ?? dataset.square ?? '');
    bySquare.set(square, entry);
  }
  return [...bySquare].map(([square, { names, first }]) => ({
    id: `square ${square}`,
    group: 'square',
    name: `#${square}`,
    title: names.join(', '),
    keywords: square,
    run: () => focusWhenShown(selectorOf(first)),
  }));
}

function selectorOf({ host, square = '' }: DOMStringMap): string {
  return host === undefined
    ? `[data-square="${CSS.escape(square)}"]`
    : `[data-host="${CSS.escape(host)}"] [data-card]`;
}
