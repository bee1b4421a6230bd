import type { RunDurations, RunOptionsInput } from '../../../shared/contract/runs.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import type { OperationId } from '../../../shared/operations/index.ts';
import { type OperationInfo, operationInfo } from '../../../shared/operations/index.ts';
import { install } from '../../../shared/operations/install.ts';
import { onboard } from '../../../shared/operations/onboard.ts';
import type { VotersRow } from '../../../shared/rules/cluster/voters.ts';
import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';
import { profileFormText } from '../../../shared/words/run-settings.ts';
import { text } from '../../../shared/words/text.ts';
import { Stamp } from '../../ui/mark.tsx';
import { timeOfDay } from '../../ui/time.ts';
import { DryRunPanel } from './dry-run-panel.tsx';
import type { DryRunState } from './dry-run-verdict.ts';
import type { HostSelectionProps } from './host-selection.tsx';
import { PlanChanges } from './plan-changes.tsx';
import { PlanPhases, type PlanPhasesProps } from './plan-phases.tsx';
import { planAsText, planRows } from './plan-rows.ts';
import { PlanSide, PlanStart } from './plan-side.tsx';
import './plan.css';

export interface PlanScreenProps extends Pick<PlanPhasesProps, 'timeouts' | 'onTimeout'> {
  /** Opens the onboarding profile; null if the operation does not use it. */
  readonly onProfile: (() => void) | null;
  readonly clusterName: string;
  readonly operation: OperationId;
  /** Those that apply to the cluster. */
  readonly operations: readonly OperationInfo[];
  readonly onOperation: (operation: OperationId) => void;
  /** Whether the plan may restart or remove the nodes of a running cluster. */
  readonly compares: boolean;
  /** Null while it is being created. */
  readonly plan: Plan | null;
  /** Changes whenever the plan does, which clears the typed cluster name. */
  readonly planKey: string | null;
  readonly error: WireError | null;
  readonly durations: RunDurations | null;
  readonly votes: readonly VotersRow[];
  readonly skipWarnings: ReadonlyMap<string, string>;
  /** Hosts that the run can be limited to. */
  readonly hosts: HostSelectionProps['hosts'];
  readonly options: RunOptionsInput;
  readonly onOptions: (options: RunOptionsInput) => void;
  readonly hostOf: (id: NodeId) => string;
  readonly dryRun: DryRunState | null;
  readonly onDryRun: () => void;
  readonly onStopDryRun: () => void;
  readonly nowMs: number;
  /** Whether a new plan is being created to replace the one shown. */
  readonly updating: boolean;
  readonly starting: boolean;
  /** Whether another run is in progress on the cluster. */
  readonly busy: boolean;
  /** Opens the form that fixes a finding. */
  readonly onFix: (quickFix: QuickFix) => void;
  readonly onStart: (typedName: string) => void;
  readonly onSave: (text: string) => void;
  readonly onLeave: () => void;
}

/** Lets the user review the plan, its findings and a dry run before starting. */
export function PlanScreen(props: PlanScreenProps) {
  const { plan, error, durations, votes, options, onOptions, hostOf, starting, onLeave } = props;
  const rows = plan === null ? [] : planRows(plan, durations);
  return (
    <main
      className={props.dryRun === null ? 'plan-screen' : 'plan-screen has-dry-run'}
      aria-label={text.plan.title}
    >
      <PlanHead {...props} />
      <section className="plan-body" data-region="plan" aria-label={text.plan.phases}>
        {props.onProfile === null ? null : (
          <p className="row plan-profile">
            <span className="prose">{profileFormText.hint}</span>
            <span className="push" />
            <button type="button" className="btn slim" onClick={props.onProfile}>
              {profileFormText.open}
            </button>
          </p>
        )}
        <OnboardHint {...props} />
        {plan === null && error === null ? (
          <p className="prose plan-loading">{props.compares ? text.plan.comparing : text.plan.creating}</p>
        ) : null}
        {plan === null ? null : <PlanChanges plan={plan} />}
        {plan?.changes === undefined ? null : (
          <h2 className="caption plan-phases-title">{text.plan.phases}</h2>
        )}
        {plan === null ? null : (
          <PlanPhases
            rows={rows}
            hostOf={hostOf}
            skipWarnings={props.skipWarnings}
            timeouts={props.timeouts}
            onTimeout={props.onTimeout}
            options={options}
            onOptions={onOptions}
          />
        )}
      </section>
      <DryRunPanel
        dryRun={props.dryRun}
        nowMs={props.nowMs}
        onDryRun={props.onDryRun}
        onStop={props.onStopDryRun}
      />
      <aside className="plan-side" data-region="side" aria-label={text.plan.findings}>
        <div className="plan-notes">
          <PlanSide
            plan={plan}
            error={error}
            durations={durations}
            votes={votes}
            dryRun={props.dryRun}
            onFix={props.onFix}
          />
        </div>
        <PlanStart
          plan={plan}
          planKey={props.planKey}
          error={error}
          dryRun={props.dryRun}
          busy={props.busy}
          operation={props.operation}
          compares={props.compares}
          hosts={props.hosts}
          options={options}
          onOptions={onOptions}
          updating={props.updating}
          starting={starting}
          onStart={props.onStart}
          onLeave={onLeave}
        />
      </aside>
    </main>
  );
}

/** Onboard would leave out every other kind of change, so it is only suggested if nodes join and nothing else happens. */
function OnboardHint({ plan, onOperation }: PlanScreenProps) {
  const changes =
    plan?.operation === install.id && plan.stageBefore === 'completed' ? (plan.changes ?? []) : [];
  if (changes.length === 0 || changes.some(({ action }) => action !== 'join')) return null;
  return (
    <p className="row plan-profile">
      <span className="prose">{text.plan.onboardHint}</span>
      <span className="push" />
      <button type="button" className="btn slim" onClick={() => onOperation(onboard.id)}>
        {text.plan.switchToOnboard}
      </button>
    </p>
  );
}

function PlanHead(props: PlanScreenProps) {
  const { clusterName, operation, onOperation, plan, durations, options, hostOf, onSave } = props;
  const words = text.plan;
  return (
    <header className="screen-head plan-head" data-region="head">
      <h1>{words.heading(operationInfo(operation).title, clusterName)}</h1>
      {plan === null ? null : (
        <>
          <Stamp tone="ink">{words.planned(timeOfDay(plan.madeAt).slice(0, 5))}</Stamp>
          <span className="muted">{summaryOf(plan)}</span>
        </>
      )}
      <span className="push" />
      <span className="muted">{words.operationList}:</span>
      {/* biome-ignore lint/a11y/useSemanticElements: a fieldset cannot be laid out as part of a bar. */}
      <div className="segmented" role="group" aria-label={words.operationList}>
        {props.operations.map(({ id: name, title }) => (
          <button
            type="button"
            key={name}
            aria-pressed={name === operation}
            onClick={() => onOperation(name)}
          >
            {title}
          </button>
        ))}
      </div>
      <button
        type="button"
        className="btn"
        disabled={plan === null}
        onClick={() =>
          plan !== null && onSave(planAsText(plan, { rows: planRows(plan, durations), options, hostOf }))
        }
      >
        {words.save}
      </button>
    </header>
  );
}

function summaryOf({ phases }: Plan): string {
  return text.plan.summary(phases.length, phases.flatMap(({ batches }) => batches.flat()).length);
}
