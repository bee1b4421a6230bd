import { useEffect, useState } from 'react';
import type { NodeId } from '../../../../shared/model/ids.ts';
import type { Variables } from '../../../../shared/model/node.ts';
import {
  formatLabels,
  formatTaints,
  formatVariables,
  parseLists,
} from '../../../../shared/rules/placement/parse-settings.ts';
import {
  applySharedSettings,
  compareSettings,
  type MixedSetting,
  type SharedSettings,
} from '../../../../shared/rules/placement/shared-settings.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import type { Canvas, Host } from '../canvas/canvas.ts';
import { draftSettings } from '../editing/draft-edits.ts';
import type { TopologyRequests } from '../requests.ts';
import { type FieldReader, Lines, SettingsForm } from './settings-form.tsx';

export interface BulkEditProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly hosts: readonly Host[];
  readonly requests: TopologyRequests;
}

/** Each host needs its own request, so variables are not loaded for more hosts than this. */
const MAX_REQUESTS = 200;

/** Edits several hosts as one undo step. */
export function BulkEdit(props: BulkEditProps) {
  const { hosts } = props;
  const key = hosts.map(({ node }) => node.id).join();
  // A new selection closes the form, so typed values never apply to other hosts.
  const [editing, setEditing] = useState<string | null>(null);
  if (editing === key) return <BulkEditor key={key} {...props} onEnd={() => setEditing(null)} />;
  return (
    <div className="prop-part">
      <button type="button" className="btn slim" onClick={() => setEditing(key)}>
        {text.topology.form.openAll(hosts.length)}
      </button>
    </div>
  );
}

function BulkEditor({ canvas, store, requests, ...props }: BulkEditProps & { readonly onEnd: () => void }) {
  // A snapshot, so that changes saved elsewhere while the form is open are detected as conflicts.
  const [{ hosts, nodes }] = useState({ hosts: props.hosts, nodes: canvas.nodes });
  const savedVariables = useVariables(hosts, requests);
  if (savedVariables === null)
    return <div className="prop-part small muted">{text.topology.form.loading}</div>;
  const desiredVariables = (id: NodeId) => canvas.edits.get(id)?.desired.variables ?? savedVariables.get(id);
  const known = hosts.every(({ node }) => savedVariables.has(node.id));
  return (
    <BulkForm
      hosts={hosts.map(({ node }) => {
        const { labels, taints } = node;
        const variables = known ? desiredVariables(node.id) : undefined;
        return variables === undefined ? { labels, taints } : { labels, taints, variables };
      })}
      onCancel={props.onEnd}
      onApply={(desired) => {
        const edits = hosts.flatMap(({ node }, index) => {
          const edit = desired[index];
          const saved = nodes.find(({ id }) => id === node.id) ?? node;
          const variables = savedVariables.get(node.id);
          const full = variables === undefined ? saved : { ...saved, variables };
          return edit === undefined ? [] : [[node.id, { saved: full, edit }] as const];
        });
        draftSettings(store, new Map(edits));
        props.onEnd();
      }}
    />
  );
}

/** The saved variables of each host that could be loaded; null until all requests have finished. */
function useVariables(
  hosts: readonly Host[],
  requests: TopologyRequests,
): ReadonlyMap<NodeId, Variables> | null {
  const [known, setKnown] = useState<ReadonlyMap<NodeId, Variables> | null>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: loads once per form, and again only after a reconnect.
  useEffect(() => {
    let isCurrent = true;
    if (known !== null && hosts.every(({ node }) => known.has(node.id))) return;
    const requested = hosts.length > MAX_REQUESTS ? [] : hosts;
    void Promise.all(requested.map(({ node }) => requests.host(node.id))).then((responses) => {
      const loaded = requested.flatMap(({ node }, index) => {
        const variables = responses[index]?.variables;
        return variables === undefined ? [] : [[node.id, variables] as const];
      });
      if (isCurrent) setKnown((before) => new Map([...(before ?? []), ...loaded]));
    });
    return () => {
      isCurrent = false;
    };
  }, [requests]);
  return known;
}

export interface BulkFormProps {
  /** The hosts with the draft applied. `variables` is missing unless it was loaded for all of them. */
  readonly hosts: readonly (Omit<SharedSettings, 'variables'> & Partial<SharedSettings>)[];
  /** The new settings of each host, in the same order. */
  readonly onApply: (desired: readonly Partial<SharedSettings>[]) => void;
  readonly onCancel: () => void;
}

/** Common values can be edited. Mixed values are listed and stay unchanged unless the user sets them. */
function BulkForm({ hosts, onApply, onCancel }: BulkFormProps) {
  const known = hosts.every(({ variables }) => variables !== undefined);
  const full = hosts.map((host): SharedSettings => ({ ...host, variables: host.variables ?? {} }));
  const { common, mixed } = compareSettings(full);
  const words = text.topology.form;
  const onValues = (field: FieldReader) => {
    const read = parseLists({
      labels: field('labels'),
      taints: field('taints'),
      variables: field('variables'),
    });
    if (!read.ok) return read.problem;
    const desired = full.map((host) => applySharedSettings(host, common, read.value));
    onApply(known ? desired : desired.map(({ labels, taints }) => ({ labels, taints })));
    return null;
  };
  return (
    <SettingsForm
      title={words.titleOfAll(hosts.length)}
      applyLabel={words.applyToAll(hosts.length)}
      cancel={words.cancelAll}
      onValues={onValues}
      onCancel={onCancel}
    >
      <Lines name="labels" value={formatLabels(common.labels)} />
      <MixedLine mixed={mixed.labels} />
      <Lines name="taints" value={formatTaints(common.taints)} />
      <MixedLine mixed={mixed.taints} />
      {known ? (
        <>
          <Lines name="variables" value={formatVariables(common.variables)} />
          <MixedLine mixed={mixed.variables} />
        </>
      ) : (
        <p className="small muted">{words.variablesUnavailable}</p>
      )}
    </SettingsForm>
  );
}

const MAX_MIXED = 6;

function MixedLine({ mixed }: { mixed: readonly MixedSetting[] }) {
  if (mixed.length === 0) return null;
  const words = text.topology.form;
  const shown = mixed.slice(0, MAX_MIXED).map((one) => words.mixedOf(one));
  const more = mixed.length - shown.length;
  return (
    <p className="small mixed">
      <b>{words.mixed}</b> {shown.join('; ')} {more > 0 ? text.topology.andMore(more) : ''}
    </p>
  );
}
