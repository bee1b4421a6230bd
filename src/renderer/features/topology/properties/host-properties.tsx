import { type RefObject, useEffect, useLayoutEffect, useRef, useState } from 'react';
import type { FleetNode } from '../../../../shared/contract/fleet.ts';
import type { HostDetails } from '../../../../shared/contract/topology.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { sshAddressOf } from '../../../../shared/model/node.ts';
import {
  formatLabels,
  formatTaints,
  formatVariables,
} from '../../../../shared/rules/placement/parse-settings.ts';
import { isSameSetting } from '../../../../shared/rules/placement/settings.ts';
import { visible } from '../../../../shared/rules/text/plain-text.ts';
import { describeNodeStatus } from '../../../../shared/words/status.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import { TerminalButton } from '../../../ui/hosts/terminal-button.tsx';
import { FindingNote } from '../../../ui/notes/finding-note.tsx';
import { Note } from '../../../ui/notes/note.tsx';
import { formatTime } from '../../../ui/time.ts';
import { type Canvas, type Host, roleText } from '../canvas/canvas.ts';
import { gridCellOf } from '../canvas/grid.ts';
import { draftSettings } from '../editing/draft-edits.ts';
import type { TopologyRequests } from '../requests.ts';
import { HostForm, type HostFormProps } from './settings-form.tsx';

export interface HostPropertiesProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly host: Host;
  /** The name of its group, if agents are shown as squares. */
  readonly group: string | null;
  readonly requests: TopologyRequests;
  readonly nowMs: number;
}

/** The draft and saved values of the host at the time its form opened. */
type FormSnapshot = Pick<HostFormProps, 'node' | 'variables'> & {
  readonly savedNode: FleetNode & Pick<HostDetails, 'variables'>;
};

/** Saved and desired values, facts, warnings and findings of one host. */
export function HostProperties({ canvas, store, host, group, requests, nowMs }: HostPropertiesProps) {
  const { node, desired } = host;
  // A snapshot, so that changes saved elsewhere while the form is open are detected as conflicts.
  const [editing, setEditing] = useState<FormSnapshot | null>(null);
  const opener = useRef<HTMLButtonElement>(null);
  const wasEditing = useRef(false);
  useEffect(() => {
    // Closing the form loses the focus, so return it to the button.
    if (wasEditing.current && editing === null && document.activeElement === document.body)
      opener.current?.focus();
    wasEditing.current = editing !== null;
  }, [editing]);
  const details = useDetails(host, requests);
  const savedNode = canvas.nodes.find(({ id }) => id === node.id) ?? node;
  const jump = canvas.nodes.find(({ id }) => id === node.jumpHostId);
  const words = text.topology;
  const route = [words.port(node.sshPort), ...(jump === undefined ? [] : [words.via(jump.hostname)])];
  const edit = canvas.edits.get(node.id)?.desired ?? {};
  const variables = edit.variables ?? details?.variables ?? {};
  return (
    <>
      <header className="prop-head">
        <div className="row">
          <b className="host" title={node.hostname}>
            {node.hostname}
          </b>
          <span className="tag">{roleText(desired)}</span>
          <span className="push" />
          <TerminalButton hostname={node.hostname} onOpen={() => requests.terminal(node)} />
        </div>
        <div className="row prop-address">
          <span className="mono muted">{sshAddressOf(node)}</span>
          <GridReference id={node.id} group={group} canvas={canvas} />
        </div>
        <div className="row">
          <span className="small muted">{route.join(' · ')}</span>
          <span className="push" />
          <button type="button" className="btn slim" onClick={() => requests.logs(node)}>
            {text.hostLog.open}
          </button>
        </div>
      </header>
      {editing?.node.id === node.id ? (
        <HostForm
          {...editing}
          onCancel={() => setEditing(null)}
          onApply={(newEdit) => {
            draftSettings(store, new Map([[node.id, { saved: editing.savedNode, edit: newEdit }]]));
            setEditing(null);
          }}
        />
      ) : (
        <StateTable
          rows={rowsOf({ host, savedNode, details, variables })}
          opener={opener}
          onEdit={
            details === null
              ? null
              : () =>
                  setEditing({ node, variables, savedNode: { ...savedNode, variables: details.variables } })
          }
        />
      )}
      <Facts host={host} details={details} nowMs={nowMs} />
      <RuleNotes canvas={canvas} id={node.id} />
      <Findings details={details} />
    </>
  );
}

function RuleNotes({ canvas, id }: { canvas: Canvas; id: NodeId }) {
  const statements = Object.values(canvas.zones)
    .flat()
    .find((card) => card.kind !== 'ghost' && card.host.node.id === id)?.statements;
  return (statements ?? []).map(({ severity, message, detail }) => (
    <div className="prop-part" key={message}>
      <Note
        tone={severity === 'block' ? 'red' : 'ochre'}
        mark={severity === 'block' ? 'blocks' : 'warns'}
        title={message}
      >
        {detail === null ? null : <p className="prose">{detail}</p>}
      </Note>
    </div>
  ));
}

type Row = readonly [name: string, saved: string, desired: string];

interface RowsInput {
  readonly host: Host;
  readonly savedNode: FleetNode;
  readonly details: HostDetails | null;
  readonly variables: HostDetails['variables'];
}

/** Omits settings that are empty in both columns. */
function rowsOf({ host, savedNode, details, variables }: RowsInput): readonly Row[] {
  const { node, saved, desired } = host;
  const words = text.topology;
  const yesNo = (value: boolean) => (value ? words.yes : words.no);
  const { rowNames: names, none } = words;
  const always: readonly Row[] = [
    [names.role, saved.role ?? none, desired.role ?? none],
    [names.initial, yesNo(saved.isInitial), yesNo(desired.isInitial)],
    [names.address, savedNode.internalIp, node.internalIp],
  ];
  const given: readonly Row[] = [
    [names.external, savedNode.externalIp ?? '', node.externalIp ?? ''],
    [names.ssh, sshText(savedNode), sshText(node)],
    [names.labels, formatLabels(savedNode.labels), formatLabels(node.labels)],
    [names.taints, formatTaints(savedNode.taints), formatTaints(node.taints)],
    [names.variables, formatVariables(details?.variables ?? {}), formatVariables(variables)],
  ];
  const shown = given.filter(([, before, after]) => before !== '' || after !== '');
  const filled = shown.map(([name, before, after]): Row => [name, before || none, after || none]);
  return [...always, ...filled, [names.status, describeNodeStatus(node), '']];
}

function sshText(node: FleetNode): string {
  return `${sshAddressOf(node)}, ${text.topology.port(node.sshPort)}`;
}

interface StateTableProps {
  readonly rows: readonly Row[];
  readonly opener: RefObject<HTMLButtonElement | null>;
  readonly onEdit: (() => void) | null;
}

function StateTable({ rows, opener, onEdit }: StateTableProps) {
  const words = text.topology;
  return (
    <div className="prop-part">
      <table className="state-table">
        <thead>
          <tr>
            <td />
            <th className="caption">{words.columns.saved}</th>
            <th className="caption plum">{words.columns.desired}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(([name, saved, desired]) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{saved}</td>
              <td className={desired === '' || isSameSetting(saved, desired) ? '' : 'plum changed'}>
                {desired}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <button
        type="button"
        className="btn slim"
        ref={opener}
        disabled={onEdit === null}
        onClick={onEdit ?? undefined}
      >
        {words.form.open}
      </button>
    </div>
  );
}

/** The grid reference of a host, such as C2. */
function GridReference({ id, group, canvas }: { id: NodeId; group: string | null; canvas: Canvas }) {
  const [square, setSquare] = useState<string | null>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a card's position depends on the whole canvas.
  useLayoutEffect(() => {
    const frame = document.querySelector('[data-canvas]');
    const card =
      frame?.querySelector(`[data-host="${CSS.escape(id)}"]`) ??
      (group === null ? null : frame?.querySelector(`[data-square="${CSS.escape(group)}"]`));
    const found =
      frame === null || card === null || card === undefined
        ? null
        : gridCellOf(frame.getBoundingClientRect(), card.getBoundingClientRect());
    setSquare(found);
  }, [id, group, canvas]);
  return square === null ? null : <span className="small muted">{text.topology.square(square)}</span>;
}

/** Loads the details that the fleet snapshot lacks. Reloads when the host changes and after a reconnect. */
function useDetails(host: Host, requests: TopologyRequests): HostDetails | null {
  const { id, status, facts } = host.node;
  const [loaded, setLoaded] = useState<{ readonly id: NodeId; readonly details: HostDetails | null } | null>(
    null,
  );
  const observedAt = facts?.observedAt;
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new status or new facts mean new details.
  useEffect(() => {
    let isStale = false;
    void requests.host(id).then((details) => {
      // Keep the old details if the request fails: an open form depends on them.
      if (!isStale) setLoaded((before) => (details === null && before?.id === id ? before : { id, details }));
    });
    return () => {
      isStale = true;
    };
  }, [requests, id, status, observedAt]);
  return loaded?.id === id ? loaded.details : null;
}

const GIB = 2 ** 30;
const oneDigit = (value: number) => Math.round(value * 10) / 10;

export function Facts({ host, details, nowMs }: { host: Host; details: HostDetails | null; nowMs: number }) {
  const { facts } = host.node;
  const words = text.topology;
  return (
    <div className="prop-part">
      <div className="row">
        <span className="caption">{words.facts}</span>
        <span className="small muted">
          {facts === null ? words.notChecked : words.factsChecked(formatTime(facts.observedAt, nowMs))}
        </span>
      </div>
      {facts === null ? null : (
        <dl className="fact-list">
          {systemFacts(details).map(([name, value]) => (
            <Fact key={name} name={name} value={value} />
          ))}
          <Fact name={words.cores} value={String(facts.cpus)} />
          <Fact name={words.memory} value={words.gib(oneDigit(facts.memoryBytes / GIB))} />
          <Fact name={words.architecture} value={facts.architecture} />
          {details?.facts == null ? null : (
            <Fact name={words.clock} value={words.ms(Math.round(details.facts.clockSkewMs))} />
          )}
        </dl>
      )}
    </div>
  );
}

function Fact({ name, value }: { name: string; value: string }) {
  return (
    <>
      <dt>{visible(name)}</dt>
      <dd>{visible(value)}</dd>
    </>
  );
}

function systemFacts(details: HostDetails | null): readonly (readonly [string, string])[] {
  const facts = details?.facts ?? null;
  if (facts === null) return [];
  const words = text.topology;
  const free = facts.mounts
    .filter(({ type }) => type !== 'tmpfs')
    .map(
      ({ path, freeBytes, totalBytes }) =>
        [words.freeAt(path), words.gibOf(oneDigit(freeBytes / GIB), Math.round(totalBytes / GIB))] as const,
    );
  return [[words.system, facts.os.name], [words.kernel, facts.kernel], ...free];
}

/** Findings from the latest run. */
export function Findings({ details }: { details: HostDetails | null }) {
  return (details?.findings ?? []).map((finding) => (
    <div className="prop-part" key={`${finding.rule} ${finding.fact}`}>
      <FindingNote finding={finding} subjects={null} />
    </div>
  ));
}
