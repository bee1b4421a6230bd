import { useStore } from 'zustand';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { VaultStatus } from '../../../shared/contract/vault.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { text } from '../../../shared/words/text.ts';
import type { Files } from '../../features/terminals/sending.ts';
import type { Live } from '../../stores/projections/live.ts';
import { Mark } from '../../ui/mark.tsx';
import { stripCells } from './strip-cells.ts';
import './strip.css';

export interface StripProps {
  /** What protects the stored secrets; null until the app has answered. */
  readonly vault: VaultStatus | null;
  readonly onVault: () => void;
  readonly live: Live<FleetSnapshot>;
  readonly clusterId: ClusterId | null;
  readonly files: Files;
}

/** The strip at the very foot: a few fixed cells that stay quiet when all is well. */
export function Strip({ vault, onVault, live, clusterId, files }: StripProps) {
  const onTheirWay = useStore(files.state);
  const cells =
    live.known === null
      ? []
      : stripCells({
          fleet: live.known,
          clusterId,
          vault,
          nowMs: Date.now(),
          files: onTheirWay,
        });
  return (
    <aside className="strip" aria-label={text.strip.title}>
      <dl>
        {cells.map(({ name, says, mark, isLong = false, opensVault = false }) => (
          <div key={name} className={`${mark === null ? 'well' : ''} ${isLong ? 'long' : ''}`.trim()}>
            <dt>{name}</dt>
            <dd title={isLong ? says : undefined}>
              {mark === null ? null : <Mark name={mark} size={16} label="" />}{' '}
              {opensVault ? (
                <button type="button" onClick={onVault}>
                  {says}
                </button>
              ) : (
                <span>{says}</span>
              )}
            </dd>
          </div>
        ))}
      </dl>
    </aside>
  );
}
