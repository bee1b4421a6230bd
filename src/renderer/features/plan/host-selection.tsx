import type { Node } from '../../../shared/model/node.ts';
import { text } from '../../../shared/words/text.ts';

export interface HostSelectionProps {
  readonly hosts: readonly Pick<Node, 'hostname' | 'role'>[];
  /** Names of the selected hosts; undefined for all. */
  readonly limit: readonly string[] | undefined;
  readonly onLimit: (limit: string[] | undefined) => void;
}

/** Limits a run to the selected hosts. */
export function HostSelection({ hosts, limit, onLimit }: HostSelectionProps) {
  if (hosts.length < 2 && limit === undefined) return null;
  const words = text.plan.limit;
  const selected = new Set(limit);
  const select = (matches: (host: (typeof hosts)[number]) => boolean) =>
    onLimit(hosts.filter(matches).map(({ hostname }) => hostname));
  return (
    <>
      <label className="checkbox">
        <input
          type="checkbox"
          checked={limit !== undefined}
          onChange={() => (limit === undefined ? select(() => true) : onLimit(undefined))}
        />
        {words.enable}
      </label>
      {limit === undefined ? null : (
        <fieldset className="plan-hosts" aria-label={words.hosts}>
          <div className="row">
            {(['server', 'agent'] as const).map((role) => (
              <button
                type="button"
                className="btn"
                key={role}
                onClick={() => select((host) => host.role === role)}
              >
                {words.select[role]}
              </button>
            ))}
            <button type="button" className="btn" onClick={() => onLimit([])}>
              {words.clear}
            </button>
          </div>
          <div className="plan-host-list">
            {hosts.map(({ hostname }) => (
              <label className="checkbox" key={hostname}>
                <input
                  type="checkbox"
                  checked={selected.has(hostname)}
                  onChange={({ target }) =>
                    select((host) =>
                      host.hostname === hostname ? target.checked : selected.has(host.hostname),
                    )
                  }
                />
                {hostname}
              </label>
            ))}
          </div>
          <p className="small muted">{words.others}</p>
        </fieldset>
      )}
    </>
  );
}
