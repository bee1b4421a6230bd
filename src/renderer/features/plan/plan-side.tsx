import type { RunDurations, RunOptionsInput } from '../../../shared/contract/runs.ts';
import { quorumOverrideOf, removedNames } from '../../../shared/model/change.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import type { OperationId } from '../../../shared/operations/index.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import type { VotersRow } from '../../../shared/rules/cluster/voters.ts';
import { type QuickFix, quickFixForFinding } from '../../../shared/rules/runs/quick-fix.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';
import { ConfirmName, isNameTyped } from '../../ui/forms/confirm-name.tsx';
import { useKeyedState } from '../../ui/forms/use-keyed-state.ts';
import { Mark } from '../../ui/mark.tsx';
import { FindingNote, groupFindings } from '../../ui/notes/finding-note.tsx';
import { FixButton } from '../../ui/notes/fix-button.tsx';
import { NetworkMatrix } from '../../ui/notes/network-matrix.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { ChangeOptions, OperationSwitches } from './change-options.tsx';
import type { DryRunState } from './dry-run-verdict.ts';
import { dryRunVerdict, mergeFindings } from './dry-run-verdict.ts';
import { HostSelection, type HostSelectionProps } from './host-selection.tsx';

export interface PlanSideProps {
  readonly plan: Plan | null;
  readonly error: WireError | null;
  readonly durations: RunDurations | null;
  readonly votes: readonly VotersRow[];
  readonly dryRun: DryRunState | null;
  readonly onFix: (quickFix: QuickFix) => void;
}

export function PlanSide({ plan, error, durations, votes, dryRun, onFix }: PlanSideProps) {
  const dryRunResult = dryRun?.end ?? null;
  const checked = dryRunResult?.findings ?? [];
  const findings = mergeFindings(plan?.findings ?? [], checked);
  const isChecked = dryRunResult !== null || plan?.changes !== undefined;
  const blocks = findings.filter(({ severity }) => severity === 'block').length;
  const words = text.plan;
  return (
    <>
      <ErrorNote error={error} />
      {plan === null ? null : (
        <section>
          <h2 className="caption side-head">
            {words.findings} <span className="push" /> {words.findingCount(blocks, findings.length - blocks)}
          </h2>
          {findings.length === 0 ? (
            <p className="prose muted">{isChecked ? words.noFindingsAfterCheck : words.noFindings}</p>
          ) : null}
          {groupFindings(findings).map((same) => {
            const [finding] = same;
            const subjects = same.map(({ subject }) => subject.name);
            const quickFix = quickFixForFinding(finding, subjects);
            return (
              <FindingNote
                key={`${finding.rule}/${finding.subject.name}/${finding.fact}`}
                finding={finding}
                subjects={subjects}
              >
                {/* A new cluster is confirmed when the blocked run is resumed. */}
                <FixButton quickFix={quickFix?.kind === 'new-cluster' ? null : quickFix} onFix={onFix} />
              </FindingNote>
            );
          })}
        </section>
      )}
      <NetworkMatrix findings={checked} />
      <Votes rows={votes} />
      <Estimate plan={plan} durations={durations} />
    </>
  );
}

/** Not shown for a running cluster: earlier runs made other changes, so their total says nothing about this one. */
function Estimate({ plan, durations }: Pick<PlanSideProps, 'plan' | 'durations'>) {
  if (plan?.changes !== undefined) return null;
  return (
    <section>
      <h2 className="caption">{text.plan.time.title}</h2>
      <p className="prose">{estimateText(durations)}</p>
    </section>
  );
}

function estimateText(durations: RunDurations | null): string {
  if (durations === null) return '';
  if (durations.total === null) return text.plan.time.unknown;
  const [min, max] = [formatDuration(durations.total.minMs), formatDuration(durations.total.maxMs)];
  return text.plan.time.range(min === max ? min : text.plan.time.between(min, max), durations.runs);
}

/** Fault tolerance after each step that changes the etcd voters. */
function Votes({ rows }: { readonly rows: readonly VotersRow[] }) {
  if (rows.length === 0) return null;
  const words = text.plan.votes;
  const danger = rows.find(({ isDangerous }) => isDangerous);
  return (
    <section>
      <h2 className="caption">{words.title}</h2>
      <table className="quorum-table">
        <thead>
          <tr>
            <th scope="col">{words.columns.when}</th>
            <th scope="col">{words.columns.votes}</th>
            <th scope="col">{words.columns.quorum}</th>
            <th scope="col">{words.columns.mayFail}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ host, leaves, votes, quorum, mayFail, isDangerous }) => (
            <tr key={whenText({ host, leaves })} className={isDangerous ? 'danger' : ''}>
              <th scope="row">{whenText({ host, leaves })}</th>
              <td>{votes}</td>
              <td>{quorum}</td>
              <td>
                {isDangerous ? <Mark name="warns" size={16} label={words.danger} /> : null} {mayFail}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {danger === undefined ? null : <p className="small">{dangerText(danger)}</p>}
    </section>
  );
}

function whenText({ host, leaves }: Pick<VotersRow, 'host' | 'leaves'>): string {
  const words = text.plan.votes;
  if (host === null) return words.now;
  return leaves ? words.leaves(host) : words.joins(host);
}

function dangerText(row: VotersRow): string {
  const words = text.plan.votes;
  if (row.host === null) return '';
  return row.votes === 2 && !row.leaves ? words.dangerBody(row.host) : words.noTolerance(whenText(row));
}

export interface PlanStartProps {
  readonly operation: OperationId;
  readonly plan: Plan | null;
  /** Changes whenever the plan does, which clears the typed cluster name. */
  readonly planKey: string | null;
  readonly dryRun: DryRunState | null;
  readonly error: WireError | null;
  /** Whether another run is in progress on the cluster. */
  readonly busy: boolean;
  /** Whether the plan may restart or remove the nodes of a running cluster. */
  readonly compares: boolean;
  /** Hosts that the run can be limited to. */
  readonly hosts: HostSelectionProps['hosts'];
  readonly options: RunOptionsInput;
  readonly onOptions: (options: RunOptionsInput) => void;
  readonly updating: boolean;
  readonly starting: boolean;
  readonly onStart: (typedName: string) => void;
  readonly onLeave: () => void;
}

/** Why the cluster's name must be typed; null if the plan deletes no data and keeps quorum. */
function warningOf({ operation, clusterName, changes }: Plan): string | null {
  const { confirmation } = operationInfo(operation);
  if (confirmation !== null) return confirmation.warning(clusterName);
  const removed = removedNames(changes);
  const warnings = [
    ...(removed.length === 0 ? [] : [text.plan.removes(removed, clusterName)]),
    ...(quorumOverrideOf(changes) === undefined ? [] : [text.plan.quorum.warning]),
  ];
  return warnings.length === 0 ? null : warnings.join(' ');
}

/** Asks for the cluster's name only if the plan deletes data or overrides the quorum check. */
export function PlanStart(props: PlanStartProps) {
  const { plan, options, onOptions, starting, onStart, onLeave } = props;
  const [typed, onTyped] = useKeyedState(props.planKey, '');
  const words = text.plan;
  const warning = plan === null ? null : warningOf(plan);
  const asksName = plan !== null && warning !== null;
  const isTyped = !asksName || isNameTyped(typed, plan.clusterName);
  const blocker = whyCannotStart(props);
  const disabled = blocker !== null || starting || !isTyped;
  return (
    <form
      className="plan-start"
      onKeyDown={(event) => {
        // Browsers submit a form on Enter in a checkbox or list. That would start a run on the host that the user meant to deselect.
        const { key, target } = event;
        const isCheckbox = target instanceof HTMLInputElement && target.type === 'checkbox';
        if (key === 'Enter' && (isCheckbox || target instanceof HTMLSelectElement)) event.preventDefault();
      }}
      onSubmit={(event) => {
        event.preventDefault();
        if (!disabled) onStart(typed.trim());
      }}
    >
      <div className="plan-run-options">
        <HostSelection
          hosts={props.hosts}
          limit={options.limit}
          onLimit={(limit) => onOptions({ ...options, limit })}
        />
        <label className="checkbox">
          <input
            type="checkbox"
            checked={options.pauseBetween}
            onChange={() => onOptions({ ...options, pauseBetween: !options.pauseBetween })}
          />
          {words.pauseBetween}
        </label>
        <OperationSwitches operation={props.operation} options={options} onOptions={onOptions} />
        {props.compares ? <ChangeOptions plan={plan} options={options} onOptions={onOptions} /> : null}
      </div>
      <p className="prose">{starting ? words.starting : (blocker ?? startHint(props.dryRun, asksName))}</p>
      {asksName ? (
        <ConfirmName
          label={words.typeName(warning)}
          typed={typed}
          onTyped={onTyped}
          isDestructive
          data-start
        />
      ) : null}
      <div className="row">
        <button type="button" className="btn" onClick={onLeave}>
          {starting ? text.close : words.cancel}
        </button>
        <span className="push" />
        <button
          type="submit"
          data-start
          className={asksName ? 'btn danger' : 'btn primary'}
          disabled={disabled}
        >
          {words.start}
        </button>
      </div>
    </form>
  );
}

/** Null if the plan can be started. */
export function whyCannotStart({
  plan,
  error,
  options,
  updating,
  busy,
}: Pick<PlanStartProps, 'plan' | 'error' | 'options' | 'updating' | 'busy'>): string | null {
  const words = text.plan;
  if (plan === null) return error === null ? words.creating : words.noPlan;
  if (busy) return words.busy;
  if (plan.findings.some(({ severity }) => severity === 'block')) return words.blocked;
  if (options.skip.some(({ reason }) => reason.trim() === '')) return words.reasonMissing;
  return updating ? words.updating : null;
}

function startHint(dryRun: DryRunState | null, asksName: boolean): string {
  const isBad = dryRun !== null && dryRun.endedAtMs !== null && dryRunVerdict(dryRun, '').tone === 'red';
  if (isBad) return text.plan.dryRunFailed;
  return asksName ? '' : text.plan.safe;
}
