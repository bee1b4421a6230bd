import type { ReactNode } from 'react';
import type { FleetCluster, FleetNode } from '../../../shared/contract/fleet.ts';
import { isReadOnly } from '../../../shared/model/cluster.ts';
import type { ClusterId, RunId } from '../../../shared/model/ids.ts';
import type { NodeFault } from '../../../shared/model/last-reading.ts';
import { sshAddressOf } from '../../../shared/model/node.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import { isBootstrapped } from '../../../shared/rules/cluster/lifecycle.ts';
import { adoptText } from '../../../shared/words/adopt.ts';
import { summaryText } from '../../../shared/words/live-summary.ts';
import { describeNodeStatus } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import { HostName } from '../../ui/hosts/host-name.tsx';
import { hostSize } from '../../ui/hosts/host-size.ts';
import { TerminalButton } from '../../ui/hosts/terminal-button.tsx';
import { LiveSummary } from '../../ui/live-summary.tsx';
import { InitialFlag, Mark } from '../../ui/mark.tsx';
import { formatTime } from '../../ui/time.ts';
import { type ClusterRow, faultTolerance } from './fleet-rows.ts';
import './cluster-card.css';

/** Further nodes in a zone are only counted. */
const CARD_LIMIT = 60;

export interface ClusterCardProps {
  readonly row: ClusterRow;
  readonly now: number;
  readonly onOpenRun: (runId: RunId) => void;
  readonly onInstall: (clusterId: ClusterId) => void;
  readonly onAdopt: (cluster: FleetCluster) => void;
  readonly onManage: (clusterId: ClusterId) => void;
  readonly onTopology: (clusterId: ClusterId) => void;
  readonly onLiveState: (cluster: { readonly id: ClusterId; readonly name: string }) => void;
  readonly onVerifyKeys: (nodes: readonly FleetNode[]) => void;
  readonly onTerminal: (node: FleetNode) => void;
}

/** The expanded row of a cluster: its nodes by role, its details and its actions. */
export function ClusterCard(props: ClusterCardProps) {
  const { row, now } = props;
  const { servers, agents } = row;
  if (servers.length + agents.length === 0) {
    return (
      <div className="cluster-panel">
        <NoHosts />
        <footer className="cluster-foot">
          <Actions {...props} />
        </footer>
      </div>
    );
  }
  return (
    <div className="cluster-panel">
      {isReadOnly(row.cluster) ? <p className="prose read-only-note">{adoptText.readOnlyNote}</p> : null}
      {isBootstrapped(row.cluster) ? (
        <LiveSummary
          clusterId={row.cluster.id}
          isBusy={row.run !== null && isBusy(row.run.run)}
          maxProblems={3}
          nowMs={now}
          onDetails={() => props.onLiveState(row.cluster)}
        />
      ) : null}
      <Zone
        title={text.fleet.serversZone}
        hint={text.fleet.serversHint}
        nodes={shownOf(row, servers)}
        faults={row.faults}
        onTerminal={props.onTerminal}
      >
        <ServerRing servers={servers} faults={row.faults} />
      </Zone>
      <Zone
        title={text.fleet.agentsZone}
        hint={agents.length === 0 ? text.fleet.noAgents : text.fleet.agentsHint}
        nodes={shownOf(row, agents)}
        faults={row.faults}
        onTerminal={props.onTerminal}
      />
      <footer className="cluster-foot">
        <Details row={row} now={now} />
        <Actions {...props} />
      </footer>
    </div>
  );
}

function shownOf({ shown }: ClusterRow, nodes: readonly FleetNode[]): readonly FleetNode[] {
  return shown === null ? nodes : nodes.filter(({ id }) => shown.has(id));
}

/** After a rollback or uninstall, a cluster keeps its settings but has no hosts. */
function NoHosts() {
  return (
    <p className="prose">
      <b>{text.fleet.noHosts}</b> {text.fleet.noHostsHint}
    </p>
  );
}

function Zone({
  title,
  hint,
  nodes,
  faults,
  onTerminal,
  children,
}: {
  title: string;
  hint: string;
  nodes: readonly FleetNode[];
  faults: ClusterRow['faults'];
  onTerminal: (node: FleetNode) => void;
  children?: ReactNode;
}) {
  const more = nodes.length - CARD_LIMIT;
  return (
    <section className="zone" aria-label={title}>
      <h3>
        {title} <span className="small muted">{hint}</span>
      </h3>
      <div className="cards">
        {nodes.slice(0, CARD_LIMIT).map((node) => (
          <NodeCard key={node.id} node={node} fault={faults.get(node.hostname)} onTerminal={onTerminal} />
        ))}
        {more > 0 ? <span className="muted">{text.fleet.more(more)}</span> : null}
      </div>
      {children}
    </section>
  );
}

function NodeCard({
  node,
  fault,
  onTerminal,
}: { node: FleetNode; fault: NodeFault | undefined } & Pick<ClusterCardProps, 'onTerminal'>) {
  const { status } = node;
  return (
    <article
      className={`card card-${fault === undefined ? status : 'fault'}`}
      data-node={node.hostname}
      data-status={status}
    >
      <div className="row">
        <Mark name={fault === undefined ? status : 'warns'} label="" />
        <HostName name={node.hostname} />
        {node.isInitial ? <InitialFlag /> : null}
        <span className="push" />
        <TerminalButton hostname={node.hostname} onOpen={() => onTerminal(node)} />
      </div>
      <div className="mono">{sshAddressOf(node)}</div>
      <div className="small muted">{hostSize(node.facts)}</div>
      <div className="small">
        {fault === undefined ? describeNodeStatus(node) : summaryText.faults[fault]}
        {node.jumpHostId === null ? '' : `, ${text.fleet.via}`}
      </div>
    </article>
  );
}

function Details({ row, now }: { row: ClusterRow; now: number }) {
  const { cluster, servers, checkedAt } = row;
  const initial = servers.find(({ isInitial }) => isInitial);
  const cells = [
    [text.fleet.joinAddress, cluster.apiAddress ?? initial?.internalIp ?? ''],
    [text.fleet.cni, cluster.cni],
    [text.fleet.lastChecked, checkedAt === null ? text.fleet.neverChecked : formatTime(checkedAt, now)],
  ] as const;
  return (
    <dl className="info-block">
      {cells.map(([title, value]) => (
        <div key={title}>
          <dt className="caption">{title}</dt>
          <dd className={title === text.fleet.joinAddress ? 'mono' : ''}>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function Actions(props: ClusterCardProps) {
  const { row, onOpenRun, onTopology, onVerifyKeys } = props;
  const { cluster, run } = row;
  const onlyRun = run !== null && (isBusy(run.run) || isLeaving(run.run));
  const nodes = [...row.servers, ...row.agents];
  return (
    <div className="cluster-actions">
      {nodes.length === 0 ? null : (
        <button type="button" className="btn" onClick={() => onVerifyKeys(nodes)}>
          {text.hostKeys.button}
        </button>
      )}
      <button type="button" className="btn" onClick={() => onTopology(cluster.id)}>
        {text.topology.open}
      </button>
      {run === null ? null : (
        <button
          type="button"
          className={`btn ${onlyRun ? 'primary' : ''}`}
          onClick={() => onOpenRun(run.run.id)}
        >
          {text.fleet.openRun}
        </button>
      )}
      {onlyRun ? null : <PlanActions {...props} />}
    </div>
  );
}

function PlanActions({ row, onInstall, onAdopt, onManage }: ClusterCardProps) {
  const { cluster } = row;
  if (isReadOnly(cluster)) {
    return (
      <>
        <button type="button" className="btn" onClick={() => onAdopt(cluster)}>
          {adoptText.readAgain}
        </button>
        <button type="button" className="btn" onClick={() => onManage(cluster.id)}>
          {adoptText.manage}
        </button>
      </>
    );
  }
  if (row.servers.length === 0) return null;
  const isSettled = cluster.installStage === 'completed' && !hasPendingHosts(row) && !hasReassignments(row);
  return (
    <button
      type="button"
      className={`btn ${isSettled ? '' : 'primary'}`}
      onClick={() => onInstall(cluster.id)}
    >
      {installLabel(row)}
    </button>
  );
}

/** An incomplete rollback or uninstall can only be continued from its run, so no install is offered. */
function isLeaving({ operation, status }: NonNullable<ClusterRow['run']>['run']): boolean {
  if (status === 'needs-attention') return true;
  return operationInfo(operation).deletesCluster && status !== 'done' && status !== 'unchanged';
}

function hasPendingHosts({ servers, agents }: ClusterRow): boolean {
  return [...servers, ...agents].some(({ status }) => status === 'pending');
}

function hasReassignments({ servers, agents }: ClusterRow): boolean {
  return [...servers, ...agents].some(({ reassignment }) => reassignment !== null);
}

function installLabel(row: ClusterRow): string {
  const { cluster, run } = row;
  if (hasReassignments(row)) return text.fleet.reviewChanges;
  if (cluster.installStage === 'completed')
    return hasPendingHosts(row) ? text.fleet.installPending : text.fleet.reviewPlan;
  return run === null || run.run.status === 'rolled-back' ? text.fleet.install : text.fleet.continueInstall;
}

/** More dots than this would overlap. */
const DOT_LIMIT = 7;
const CENTER = 46;
const RADIUS = 30;

/** The servers as dots on a ring: solid if active, dashed if not yet. A server is active once it votes in etcd. */
function ServerRing({ servers, faults }: { servers: readonly FleetNode[]; faults?: ClusterRow['faults'] }) {
  const statusOf = ({ hostname, status }: FleetNode) => (faults?.has(hostname) ? 'failed' : status);
  const active = servers.filter((server) => statusOf(server) === 'active').length;
  const dots = servers.slice(0, DOT_LIMIT);
  return (
    <figure className="ring">
      <svg width="92" height="92" viewBox="0 0 92 92" aria-hidden="true">
        <circle cx={CENTER} cy={CENTER} r={RADIUS} fill="none" stroke="var(--edge)" strokeWidth={1.5} />
        {dots.map((server, index) => (
          <ServerDot
            key={server.id}
            status={statusOf(server)}
            angle={(index / dots.length) * 2 * Math.PI - Math.PI / 2}
          />
        ))}
        <text x={CENTER} y={CENTER + 6} textAnchor="middle" className="ring-count">
          {servers.length}
        </text>
      </svg>
      <figcaption>
        <b>
          {servers.length} {text.fleet.ofServers(servers.length)}
        </b>
        <span className="small">{text.fleet.tolerates(faultTolerance(servers.length))}</span>
        {active === servers.length ? null : (
          <span className="small muted">{text.fleet.activeNow(active)}</span>
        )}
      </figcaption>
    </figure>
  );
}

function ServerDot({ status, angle }: { status: FleetNode['status']; angle: number }) {
  const x = CENTER + RADIUS * Math.cos(angle);
  const y = CENTER + RADIUS * Math.sin(angle);
  if (status === 'active') return <circle cx={x} cy={y} r={9} fill="var(--green)" />;
  if (status === 'failed') return <path d={`M${x - 8} ${y - 8}h16v16h-16z`} fill="var(--red)" />;
  const moving = status === 'installing';
  return (
    <circle
      cx={x}
      cy={y}
      r={9}
      fill="var(--sheet)"
      stroke={moving ? 'var(--blue)' : 'var(--edge)'}
      strokeWidth={moving ? 2.5 : 1.5}
      strokeDasharray={moving ? undefined : '3 2.5'}
    />
  );
}
