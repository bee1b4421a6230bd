import { useStore } from 'zustand';
import { quorumOf, toleranceOf } from '../../../../shared/rules/cluster/quorum.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import { previewDrop } from '../editing/draft-edits.ts';
import { type Canvas, type Host, shortName } from './canvas.ts';

/** More dots than this would overlap. */
const MAX_DOTS = 9;
const CENTER = 58;
const RADIUS = 42;

type Voter = 'voting' | 'saved' | 'draft' | 'drop';

interface RingServer {
  readonly id: string;
  readonly name: string;
  readonly voter: Voter;
}

/** The servers as a ring, with quorum and fault tolerance: now, as saved, in the draft, and after the drop. */
export function VoterRing({ canvas, store }: { canvas: Canvas; store: TopologyStore }) {
  const drag = useStore(store, (state) => state.drag);
  const over = drag === null || drag.over === null ? null : previewDrop(canvas, drag.ids, drag.over);
  const after = over === null || over.refusal !== null ? canvas.hosts : over.hosts;
  const servers = ringServers(canvas.hosts, after);
  const savedCount = canvas.hosts.filter((host) => host.saved.role === 'server').length;
  const drafted = serversOf(canvas.hosts).length;
  const votes = canvas.hosts.filter((host) => voterOf(host) === 'voting').length;
  const rows = [
    // A saved server that is not installed adds no fault tolerance yet.
    ...(votes === savedCount ? [] : [['now', votes] as const]),
    ['saved', savedCount],
    ...(drafted === savedCount ? [] : [['draft', drafted] as const]),
    ...(servers.length === drafted ? [] : [['drop', serversOf(after).length] as const]),
  ] as const;
  return (
    <figure className="voter-ring" aria-label={text.topology.ring}>
      <svg width="116" height="116" viewBox="0 0 116 116" aria-hidden="true">
        <circle cx={CENTER} cy={CENTER} r={RADIUS} fill="none" stroke="var(--edge)" strokeWidth={1.5} />
        {servers.slice(0, MAX_DOTS).map((server, index, all) => (
          <Dot key={server.id} server={server} angle={(index / all.length) * 2 * Math.PI - Math.PI / 2} />
        ))}
        <text x={CENTER} y={CENTER - 2} textAnchor="middle" className="ring-number">
          {drafted}
        </text>
        <text x={CENTER} y={CENTER + 12} textAnchor="middle" className="ring-word">
          {text.topology.voters(drafted)}
        </text>
      </svg>
      <table className="voter-table">
        <thead>
          <tr>
            <td />
            <th scope="col">{text.topology.votes}</th>
            <th scope="col">{text.topology.quorum}</th>
            <th scope="col">{text.topology.mayFail}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(([name, votes]) => (
            <tr key={name} className={`voters-${name}`}>
              <th scope="row">{text.topology.rows[name]}</th>
              <td>{votes}</td>
              <td>{votes === 0 ? 0 : quorumOf(votes)}</td>
              <td>{toleranceOf(votes)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </figure>
  );
}

function serversOf(hosts: readonly Host[]): readonly Host[] {
  return hosts.filter(({ desired }) => desired.role === 'server');
}

/** The servers after the drop, with the added ones marked. */
function ringServers(drafted: readonly Host[], after: readonly Host[]): readonly RingServer[] {
  const keptIds = new Set(serversOf(after).map(({ node }) => node.id));
  const before = new Set(serversOf(drafted).map(({ node }) => node.id));
  const remaining = serversOf(drafted).flatMap((host) =>
    keptIds.has(host.node.id) ? [ringServer(host, voterOf(host))] : [],
  );
  const added = serversOf(after).filter(({ node }) => !before.has(node.id));
  return [...remaining, ...added.map((host) => ringServer(host, 'drop'))];
}

function ringServer({ node }: Host, voter: Voter): RingServer {
  return { id: node.id, name: shortName(node.hostname), voter };
}

/** A server votes once it is active, and until a run has removed it. */
function voterOf({ node, saved }: Host): Voter {
  if (node.role === 'server' && node.status === 'active') return 'voting';
  return saved.role === 'server' ? 'saved' : 'draft';
}

const dotStyles: Readonly<Record<Voter, { fill: string; stroke: string; ink: string; dash?: string }>> = {
  voting: { fill: 'var(--green)', stroke: 'var(--green)', ink: 'var(--paper)' },
  saved: { fill: 'var(--paper)', stroke: 'var(--ink3)', ink: 'var(--ink2)', dash: '3 2.2' },
  draft: { fill: 'var(--paper)', stroke: 'var(--plum)', ink: 'var(--plum)' },
  drop: { fill: 'var(--paper)', stroke: 'var(--plum)', ink: 'var(--plum)', dash: '3 2.5' },
};

function Dot({ server, angle }: { server: RingServer; angle: number }) {
  const { fill, stroke, ink, dash } = dotStyles[server.voter];
  const x = CENTER + RADIUS * Math.cos(angle);
  const y = CENTER + RADIUS * Math.sin(angle);
  return (
    <>
      <circle cx={x} cy={y} r={13} fill={fill} stroke={stroke} strokeWidth={2} strokeDasharray={dash} />
      <text x={x} y={y + 4} textAnchor="middle" className="voter-name" fill={ink}>
        {server.name}
      </text>
    </>
  );
}
