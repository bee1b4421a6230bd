import { useStore } from 'zustand';
import type { FleetNode, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { VaultStatus } from '../../../shared/contract/vault.ts';
import { isReadOnly } from '../../../shared/model/cluster.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { desiredRoleOf } from '../../../shared/model/node.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { toleranceOf } from '../../../shared/rules/cluster/quorum.ts';
import { blockingSkewMs, warningSkewMs } from '../../../shared/rules/preflight/clocks.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { seconds } from '../../../shared/words/units.ts';
import type { Transfer, Transfers } from '../../features/terminals/transfers.ts';
import { sizeText } from '../../features/terminals/transfers.ts';
import type { Live } from '../../stores/projections/live.ts';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { formatTime } from '../../ui/time.ts';
import './status-bar.css';

export interface StatusBarProps {
  /** Null until loaded. */
  readonly vault: VaultStatus | null;
  readonly onVault: () => void;
  readonly live: Live<FleetSnapshot>;
  readonly clusterId: ClusterId | null;
  readonly files: Transfers;
  readonly refusesChanges: boolean;
}

/** The bar at the bottom of every screen. */
export function StatusBar({ vault, onVault, live, clusterId, files, refusesChanges }: StatusBarProps) {
  const transfers = useStore(files.state);
  const cells =
    live.known === null
      ? []
      : statusCells({
          fleet: live.known,
          clusterId,
          vault,
          nowMs: Date.now(),
          files: transfers,
        });
  return (
    <aside className="status-bar" aria-label={text.statusBar.title}>
      <dl>
        {[...(refusesChanges ? [readOnlyCell] : []), ...cells].map(
          ({ name, value, mark, isLong = false, opensVault = false }) => (
            <div key={name} className={`${mark === null ? 'ok' : ''} ${isLong ? 'long' : ''}`.trim()}>
              <dt>{name}</dt>
              <dd title={isLong ? value : undefined}>
                {mark === null ? null : <Mark name={mark} size={16} label="" />}{' '}
                {opensVault ? (
                  <button type="button" onClick={onVault}>
                    {value}
                  </button>
                ) : (
                  <span>{value}</span>
                )}
              </dd>
            </div>
          ),
        )}
      </dl>
    </aside>
  );
}

/** A cell of the status bar. It has a mark only if there is something to notice. */
export interface StatusCell {
  readonly name: string;
  readonly value: string;
  readonly mark: MarkName | null;
  /** This cell is truncated first when space runs out. */
  readonly isLong?: boolean;
  /** Clicking the cell opens the vault dialog. */
  readonly opensVault?: boolean;
}

export interface StatusBarInput {
  readonly fleet: FleetSnapshot;
  /** The cluster of the current screen. Null means all clusters. */
  readonly clusterId: ClusterId | null;
  /** Null until loaded. */
  readonly vault: Pick<VaultStatus, 'state' | 'keyStorage'> | null;
  /** By this window's clock. */
  readonly nowMs: number;
  /** File transfers to hosts. */
  readonly files: readonly Transfer[];
}

/** Always returns the same cells in the same order. */
export function statusCells(request: StatusBarInput): readonly StatusCell[] {
  const { fleet, clusterId } = request;
  const nodes = fleet.nodes.filter((node) => clusterId === null || node.clusterId === clusterId);
  return [
    seenCell(nodes.filter(({ status }) => status !== 'removed')),
    votersCell(request, nodes),
    failedCell(nodes.filter(({ status }) => status === 'failed').length),
    lockCell(request),
    bundleCell(request),
    clocksCell(nodes),
    vaultCell(request.vault),
    filesCell(request.files),
  ];
}

const labels = text.statusBar;

const readOnlyCell: StatusCell = { name: labels.mode, value: labels.readOnly, mark: 'warns' };

function seenCell(nodes: readonly FleetNode[]): StatusCell {
  const checked = nodes.filter(({ facts }) => facts !== null).length;
  return {
    name: labels.checked,
    value: labels.of(checked, nodes.length),
    mark: checked < nodes.length ? 'unchecked' : null,
  };
}

/**
 * Shows the current cluster, or else the one with the fewest voters. Counts the etcd voters that a run last saw, or the saved
 * servers if no run has checked.
 */
function votersCell({ fleet, clusterId, nowMs }: StatusBarInput, nodes: readonly FleetNode[]): StatusCell {
  const clusters = fleet.clusters.filter(({ id }) => clusterId === null || id === clusterId);
  // Zero voters is a problem for an installed cluster, but normal for one that is not installed.
  const votes = clusters
    .map(({ id, installStage }) => ({
      ...votesOf(fleet, nodes, id),
      isInstalled: installStage === 'completed',
    }))
    .filter(({ count, isInstalled }) => count > 0 || isInstalled)
    .toSorted((a, b) => a.count - b.count);
  const [least] = votes;
  if (least === undefined) return { name: labels.voters, value: labels.none, mark: null };
  const desired = nodes.filter(
    (node) => desiredRoleOf(node) === 'server' && node.clusterId === clusterId,
  ).length;
  const mark = least.count === 0 ? 'blocks' : clusterId !== null && least.count < desired ? 'warns' : null;
  const source = least.at === null ? labels.saved : labels.checkedAt(formatTime(least.at, nowMs));
  return {
    name: labels.voters,
    value: `${labels.tolerance(least.count, toleranceOf(least.count))} (${source})`,
    mark,
  };
}

interface Votes {
  readonly count: number;
  /** When a run saw the voters. Null if the count comes from saved data. */
  readonly at: string | null;
}

function votesOf(fleet: FleetSnapshot, nodes: readonly FleetNode[], clusterId: ClusterId): Votes {
  const servers = nodes.filter(
    (node) => node.clusterId === clusterId && node.role === 'server' && node.status === 'active',
  );
  const checked = fleet.runs.find(({ run }) => run.clusterId === clusterId)?.votes ?? null;
  if (checked === null) return { count: servers.length, at: null };
  return { count: servers.filter(({ id }) => checked.nodeIds.includes(id)).length, at: checked.at };
}

function failedCell(failed: number): StatusCell {
  return { name: labels.failed, value: String(failed), mark: failed === 0 ? null : 'failed' };
}

function lockCell({ fleet, clusterId }: StatusBarInput): StatusCell {
  const running = fleet.runs.filter(
    ({ run }) => isBusy(run) && (clusterId === null || run.clusterId === clusterId),
  );
  const [first] = running;
  if (first === undefined) return { name: labels.lock, value: labels.free, mark: null };
  const value = running.length === 1 ? labels.lockedBy(first.run.id) : labels.lockedByRuns(running.length);
  return { name: labels.lock, value, mark: 'running', isLong: true };
}

function bundleCell({ fleet, clusterId }: StatusBarInput): StatusCell {
  const clusters = fleet.clusters.filter(
    (cluster) => (clusterId === null || cluster.id === clusterId) && !isReadOnly(cluster),
  );
  const without = clusters.filter(({ bundlePath }) => bundlePath === null);
  if (clusters.length === 0) return { name: labels.bundle, value: labels.none, mark: null };
  if (without.length > 0) return { name: labels.bundle, value: labels.noBundle, mark: 'warns' };
  const [only] = clusters;
  const value =
    clusters.length === 1
      ? (only?.bundlePath?.split(/[\\/]/).at(-1) ?? '')
      : labels.bundlesSet(clusters.length);
  return { name: labels.bundle, value, mark: null, isLong: true };
}

/** Finds the clock furthest from its cluster's initial server, as preflight does. */
function clocksCell(nodes: readonly FleetNode[]): StatusCell {
  const checked = nodes.filter(({ facts, clusterId }) => facts !== null && clusterId !== null);
  const skewOf = ({ facts }: FleetNode) => facts?.clockSkewMs ?? 0;
  const references = new Map(
    [...Map.groupBy(checked, ({ clusterId }) => clusterId)].map(([id, others]) => [
      id,
      others.find(({ isInitial }) => isInitial) ?? others[0],
    ]),
  );
  const skews = checked.map((node) => ({
    hostname: node.hostname,
    offMs: skewOf(node) - skewOf(references.get(node.clusterId) ?? node),
  }));
  const [worst] = skews.toSorted((a, b) => Math.abs(b.offMs) - Math.abs(a.offMs));
  if (worst === undefined) return { name: labels.clocks, value: labels.none, mark: null };
  const offMs = Math.abs(worst.offMs);
  if (offMs < warningSkewMs) return { name: labels.clocks, value: labels.inSync, mark: null };
  const mark = offMs < blockingSkewMs ? 'warns' : 'blocks';
  return {
    name: labels.clocks,
    value: labels.off(oneLine(worst.hostname), seconds(offMs)),
    mark,
    isLong: true,
  };
}

function filesCell(files: readonly Transfer[]): StatusCell {
  const failed = files.filter(({ status }) => status === 'failed');
  const sending = files.filter(({ status }) => status === 'sending');
  const unconfirmed = files.filter(({ status }) => status === 'asking');
  const [first] = sending;
  if (first !== undefined) {
    const done = sending.reduce((sum, one) => sum + one.done, 0);
    const size = sending.reduce((sum, one) => sum + one.file.size, 0);
    const target = sending.length === 1 ? labels.fileTo(first.hostname) : labels.files(sending.length);
    return {
      name: labels.sending,
      value: `${target}, ${labels.of(sizeText(done), sizeText(size))}`,
      mark: 'running',
    };
  }
  if (failed.length > 0)
    return { name: labels.sending, value: labels.filesFailed(failed.length), mark: 'failed' };
  if (unconfirmed.length > 0)
    return { name: labels.sending, value: labels.filesToConfirm(unconfirmed.length), mark: 'warns' };
  return { name: labels.sending, value: labels.none, mark: null };
}

function vaultCell(vault: StatusBarInput['vault']): StatusCell {
  const cell = { name: labels.vault, opensVault: true };
  if (vault === null) return { ...cell, value: '', mark: null };
  if (vault.state === 'locked') return { ...cell, value: labels.vaultStates.locked, mark: 'blocks' };
  if (vault.state === 'empty') return { ...cell, value: labels.vaultStates.empty, mark: null };
  return { ...cell, value: protectionOf(vault.keyStorage), mark: null };
}

function protectionOf(keyStorage: VaultStatus['keyStorage']): string {
  if (keyStorage.includes('key-file')) return labels.vaultStates.keyFile;
  // Without a passphrase, a backup can only be opened on this computer.
  return keyStorage.includes('passphrase') ? labels.vaultStates.unlocked : labels.vaultStates.keychain;
}
