import type { RunSnapshot } from '../../../shared/contract/runs.ts';
import type { PhaseStatus, StepStatus } from '../../../shared/model/run.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { phaseStatusText, stepStatusText } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import { Mark } from '../../ui/mark.tsx';
import { clockDuration, formatTime } from '../../ui/time.ts';

/** Null if a run does not have the value. */
export interface Pair<T> {
  readonly older: T | null;
  readonly newer: T | null;
}

export interface ComparedPhase {
  readonly id: string;
  readonly title: string;
  readonly status: Pair<PhaseStatus>;
  /** Milliseconds. */
  readonly duration: Pair<number>;
}

export interface Comparison {
  /** ISO 8601. */
  readonly startedAt: Pair<string>;
  readonly total: Pair<number>;
  readonly phases: readonly ComparedPhase[];
  /** Steps that are in both runs and have different results. */
  readonly steps: readonly {
    readonly id: string;
    readonly title: string;
    readonly status: Pair<StepStatus>;
  }[];
  readonly findings: readonly { readonly description: string; readonly only: 'older' | 'newer' }[];
  /** Settings that differ, and the version of Muster. */
  readonly settings: readonly { readonly name: string; readonly value: Pair<string> }[];
}

/** The order of the arguments does not matter. */
export function compareRuns(one: RunSnapshot, other: RunSnapshot): Comparison {
  const [older, newer] = one.run.startedAt <= other.run.startedAt ? [one, other] : [other, one];
  const pair = <T,>(of: (run: RunSnapshot) => T | null): Pair<T> => ({ older: of(older), newer: of(newer) });
  const titles = new Map(
    [...newer.run.plan.phases, ...older.run.plan.phases].map(({ id, title }) => [id, title]),
  );
  return {
    startedAt: pair(({ run }) => run.startedAt),
    total: pair(({ run }) => durationOf(run)),
    phases: [...titles].map(([id, title]) => {
      const row = ({ phases }: RunSnapshot) => phases.find(({ phaseId }) => phaseId === id);
      return {
        id,
        title,
        status: pair((run) => row(run)?.status ?? null),
        duration: pair((run) => durationOf(row(run))),
      };
    }),
    steps: older.steps.flatMap(({ stepId, title, status }) => {
      const now = newer.steps.find((step) => step.stepId === stepId);
      const differs = now !== undefined && now.status !== status;
      return differs ? [{ id: stepId, title, status: { older: status, newer: now.status } }] : [];
    }),
    findings: [...findingsOnlyIn(older, newer, 'older'), ...findingsOnlyIn(newer, older, 'newer')],
    settings: settingDifferences(older, newer),
  };
}

function durationOf(
  row: { readonly startedAt: string | null; readonly finishedAt: string | null } | undefined,
): number | null {
  const ms = Date.parse(row?.finishedAt ?? '') - Date.parse(row?.startedAt ?? '');
  return Number.isNaN(ms) ? null : Math.max(0, ms);
}

function findingsOnlyIn(
  run: RunSnapshot,
  other: RunSnapshot,
  which: 'older' | 'newer',
): Comparison['findings'] {
  const describeFindings = ({ findings }: RunSnapshot) =>
    findings
      .filter(({ severity }) => severity !== 'ok')
      .map(({ rule, subject, fact }) => `${rule} ${subject.name}: ${fact}`);
  const there = new Set(describeFindings(other));
  return describeFindings(run).flatMap((line) =>
    there.has(line) ? [] : [{ description: line, only: which }],
  );
}

function settingDifferences(older: RunSnapshot, newer: RunSnapshot): Comparison['settings'] {
  const all = ({ run: { plan } }: RunSnapshot): ReadonlyMap<string, string> =>
    new Map([['madeWith', plan.madeWith], ...Object.entries(plan.desired)]);
  const [before, now] = [all(older), all(newer)];
  return [...new Set([...before.keys(), ...now.keys()])].flatMap((name) => {
    const value = { older: before.get(name) ?? null, newer: now.get(name) ?? null };
    return value.older === value.newer ? [] : [{ name, value }];
  });
}

export interface ComparisonViewProps {
  readonly comparison: Comparison;
  /** Times from today are shown without a date. */
  readonly nowMs: number;
}

export function ComparisonView({ comparison, nowMs }: ComparisonViewProps) {
  const labels = text.history.compare;
  const { startedAt, total, phases, steps, findings, settings: query } = comparison;
  return (
    <section className="comparison" data-region="comparison" aria-label={labels.title}>
      <h2>{labels.title}</h2>
      <table>
        <thead>
          <tr>
            <th scope="col">{labels.phase}</th>
            <th scope="col">{labels.older(formatTime(startedAt.older ?? '', nowMs))}</th>
            <th scope="col">{labels.newer(formatTime(startedAt.newer ?? '', nowMs))}</th>
            <th scope="col">{labels.difference}</th>
          </tr>
        </thead>
        <tbody>
          {phases.map(({ id, title, status, duration }) => (
            <tr key={id}>
              <th scope="row">{title}</th>
              <PhaseCell status={status.older} ms={duration.older} />
              <PhaseCell status={status.newer} ms={duration.newer} />
              <td className="mono">{difference(duration)}</td>
            </tr>
          ))}
          <tr>
            <th scope="row">{labels.total}</th>
            <td className="mono">{total.older === null ? '' : clockDuration(total.older)}</td>
            <td className="mono">{total.newer === null ? '' : clockDuration(total.newer)}</td>
            <td className="mono">{difference(total)}</td>
          </tr>
        </tbody>
      </table>
      <Differing title={labels.steps} none={labels.stepsNone}>
        {steps.map(({ title, status }) =>
          labels.change(title, stepText(status.older), stepText(status.newer)),
        )}
      </Differing>
      <Differing title={labels.findings} none={labels.findingsNone}>
        {findings.map(
          ({ description: describeFindings, only: findingsOnlyIn }) =>
            `${describeFindings} (${labels.onlyIn[findingsOnlyIn]})`,
        )}
      </Differing>
      <Differing title={labels.settings} none={labels.settingsNone}>
        {query.map(({ name, value }) =>
          labels.change(
            name === 'madeWith' ? labels.madeWith : name,
            value.older ?? labels.none,
            value.newer ?? labels.none,
          ),
        )}
      </Differing>
    </section>
  );
}

function PhaseCell({ status, ms }: { readonly status: PhaseStatus | null; readonly ms: number | null }) {
  if (status === null) return <td className="muted">{text.history.compare.none}</td>;
  return (
    <td>
      <span className="row">
        <Mark name={status} size={16} label="" /> {phaseStatusText[status]}
        <span className="mono muted">{ms === null ? '' : clockDuration(ms)}</span>
      </span>
    </td>
  );
}

function stepText(status: StepStatus | null): string {
  return status === null ? '' : stepStatusText[status];
}

function difference({ older, newer }: Pair<number>): string {
  if (older === null || newer === null) return '';
  const ms = newer - older;
  if (Math.abs(ms) < 1000) return '';
  return `${ms < 0 ? '−' : '+'}${clockDuration(Math.abs(ms))}`;
}

/** The lines can contain text from hosts and files, so control characters are made visible. */
function Differing({
  title,
  none,
  children,
}: {
  readonly title: string;
  readonly none: string;
  readonly children: readonly string[];
}) {
  return (
    <>
      <h2 className="caption">{title}</h2>
      {children.length === 0 ? <p className="prose muted">{none}</p> : null}
      <ul className="mono">
        {children.map((line) => (
          <li key={line}>{visible(line)}</li>
        ))}
      </ul>
    </>
  );
}
