import { useMemo, useState } from 'react';
import { isRemoval } from '../../../shared/model/change.ts';
import type { Plan, PlannedDiff } from '../../../shared/model/plan.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { type ChangeRow, changeRows, changeText } from '../../../shared/words/changes.ts';
import { text } from '../../../shared/words/text.ts';
import { Mark } from '../../ui/mark.tsx';
import { Diff } from './dry-run-panel.tsx';
import { describeNoChanges } from './plan-rows.ts';
import './plan-changes.css';

/** Longer lists are collapsed. Removals are always shown. */
const SHOWN_ROWS = 12;
const SHOWN_HOSTS = 6;
const SHOWN_DETAILS = 4;
const SHOWN_DIFFS = 2;

const words = text.plan.changes;

/** The difference between desired and actual state. An install has none, because there is no cluster to compare with. */
export function PlanChanges({ plan }: { readonly plan: Plan }) {
  const { changes } = plan;
  const rows = useMemo(() => changeRows(changes ?? []), [changes]);
  const [isOpen, setOpen] = useState(false);
  if (changes === undefined) return null;
  const short = rows.filter((row, index) => index < SHOWN_ROWS || isRemoval(row));
  const nodes = new Set(changes.map(({ nodeId }) => nodeId)).size;
  return (
    <section className="plan-changes" aria-label={changeText.title}>
      {rows.length === 0 ? (
        <NoChanges plan={plan} />
      ) : (
        <>
          <h2>
            {changeText.title} <span className="small muted">{words.nodes(nodes)}</span>
          </h2>
          <ol>
            {(isOpen ? rows : short).map((row) => (
              <Change key={`${row.action} ${row.hosts[0]} ${row.details[0]}`} row={row} />
            ))}
          </ol>
          {short.length === rows.length ? null : (
            <Toggle label={words.moreRows(rows.length - short.length)} isOpen={isOpen} onToggle={setOpen} />
          )}
        </>
      )}
      <Diffs diffs={plan.diffs ?? []} />
    </section>
  );
}

function Diffs({ diffs }: { readonly diffs: readonly PlannedDiff[] }) {
  const [shown, toggle] = useCollapsed(diffs, SHOWN_DIFFS);
  return (
    <>
      {shown.map(({ stepId, title, diff }) => (
        <figure className="plan-diff" key={stepId}>
          <figcaption>{visible(title)}</figcaption>
          <Diff text={diff} />
        </figure>
      ))}
      {toggle}
    </>
  );
}

function NoChanges({ plan }: { readonly plan: Plan }) {
  const { isMatch, body } = describeNoChanges(plan);
  return (
    <>
      <h2 className="row">
        <Mark name={isMatch ? 'unchanged' : 'warns'} label="" /> {isMatch ? words.none : changeText.title}
      </h2>
      <p className="prose">{body}</p>
    </>
  );
}

function Change({ row }: { readonly row: ChangeRow }) {
  const [hosts, hostsToggle] = useCollapsed(row.hosts, SHOWN_HOSTS);
  const [details, detailsToggle] = useCollapsed(row.details, SHOWN_DETAILS);
  const removes = isRemoval(row);
  const mark = row.action === 'join' ? 'adds' : 'changes';
  return (
    <li className={removes ? 'plan-change is-removal' : 'plan-change'} data-change={row.action}>
      <Mark name={removes ? 'leaves' : mark} label="" />
      <div className="plan-change-hosts">
        {hosts.map((host) => (
          <span className="host" key={host}>
            {host}
          </span>
        ))}
        {hostsToggle}
      </div>
      <div>
        <b className={removes ? 'tone-red' : ''}>{row.text}</b>
        {[...new Set(details)].map((detail) => (
          <p key={detail}>{visible(detail)}</p>
        ))}
        {detailsToggle}
        {row.quorum === null ? null : <p className="small muted">{changeText.afterwards(row.quorum)}</p>}
      </div>
    </li>
  );
}

/** The items to show, and the button for the others. A single hidden item would take as much room as the button. */
function useCollapsed<T>(items: readonly T[], limit: number) {
  const [isOpen, setOpen] = useState(false);
  if (items.length <= limit + 1) return [items, null] as const;
  const toggle = <Toggle label={words.more(items.length - limit)} isOpen={isOpen} onToggle={setOpen} />;
  return [isOpen ? items : items.slice(0, limit), toggle] as const;
}

interface ToggleProps {
  readonly label: string;
  readonly isOpen: boolean;
  readonly onToggle: (isOpen: boolean) => void;
}

function Toggle({ label, isOpen, onToggle }: ToggleProps) {
  return (
    <button type="button" className="btn slim" aria-expanded={isOpen} onClick={() => onToggle(!isOpen)}>
      {isOpen ? words.fewer : label}
    </button>
  );
}
