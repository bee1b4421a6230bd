import { useRef } from 'react';
import { useStore } from 'zustand';
import type { Site } from '../../../shared/model/site.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { type FleetFilter, healthStatuses, noFilter } from '../../stores/view/fleet-filter.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import { Choice } from '../../ui/forms/field.tsx';
import { useSearchKey } from '../../ui/keyboard.ts';
import { isFiltering } from './filter-rows.ts';
import './fleet-tools.css';

export interface FleetToolsProps {
  readonly view: ViewStore;
  readonly sites: readonly Site[];
  readonly racks: readonly string[];
  /** The number of hosts that match the filter. */
  readonly found: number;
  readonly all: number;
}

const roles = ['server', 'agent', 'none'] as const;

/** `/` focuses the search field, and Esc in it clears all filters. */
export function FleetTools({ view, sites, racks, found, all }: FleetToolsProps) {
  const filter = useStore(view, (state) => state.fleet);
  const search = useRef<HTMLInputElement>(null);
  useSearchKey(() => search.current?.focus());
  const change = (part: Partial<FleetFilter>) =>
    view.setState((state) => ({ fleet: { ...state.fleet, ...part } }));
  const labels = text.fleetTools;
  return (
    <search className="fleet-tools" aria-label={labels.title}>
      <label className="fleet-search">
        <span className="small">
          {labels.search} <kbd>/</kbd>
        </span>
        <input
          ref={search}
          className="inline-field"
          value={filter.text}
          placeholder={labels.example}
          spellCheck={false}
          autoComplete="off"
          onChange={(event) => change({ text: event.target.value })}
          onKeyDown={(event) => {
            if (event.key !== 'Escape') return;
            view.setState({ fleet: noFilter });
            event.currentTarget.blur();
          }}
        />
      </label>
      <Choice
        label={labels.state}
        value={filter.state ?? ''}
        options={[
          ['', labels.any],
          ...healthStatuses.map((health) => [health, text.health[health]] as const),
        ]}
        onChoose={(value) => change({ state: healthStatuses.find((health) => health === value) ?? null })}
      />
      <Choice
        label={labels.role}
        value={filter.role ?? ''}
        options={[['', labels.any], ...roles.map((role) => [role, labels.roles[role]] as const)]}
        onChoose={(value) => change({ role: roles.find((role) => role === value) ?? null })}
      />
      {sites.length < 2 ? null : (
        <Choice
          label={labels.site}
          value={filter.siteId ?? ''}
          options={[['', labels.any], ...sites.map(({ id, name }) => [id, visible(name)] as const)]}
          onChoose={(value) => change({ siteId: value === '' ? null : value })}
        />
      )}
      {racks.length === 0 ? null : (
        <Choice
          label={labels.rack}
          value={filter.rack ?? ''}
          options={[['', labels.any], ...racks.map((rack) => [rack, visible(rack)] as const)]}
          onChoose={(value) => change({ rack: value === '' ? null : value })}
        />
      )}
      {isFiltering(filter) ? (
        <>
          <span className="fleet-result-count" role="status">
            {labels.found(found, all)}
          </span>
          <button type="button" className="btn slim" onClick={() => view.setState({ fleet: noFilter })}>
            {labels.showAll}
          </button>
        </>
      ) : null}
    </search>
  );
}
