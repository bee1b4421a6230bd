import type { NodeId } from '../../model/ids.ts';
import type { Plan } from '../../model/plan.ts';
import type { RunStep } from '../../model/run.ts';
import { operationInfo } from '../../operations/index.ts';

export interface PhaseResult {
  /** The phase and its nodes, such as "Check network (a1, a2)". */
  readonly subject: string;
  /** It can contain output from hosts. */
  readonly evidence: string;
}

/** The evidence of the operation's result phases. Nodes with the same evidence share an entry. */
export function phaseResults(
  { operation, phases }: Pick<Plan, 'operation' | 'phases'>,
  steps: readonly Pick<RunStep, 'phaseId' | 'nodeId' | 'status' | 'output'>[],
  nameOf: (id: NodeId) => string | undefined,
): readonly PhaseResult[] {
  const { resultPhases = [] } = operationInfo(operation);
  return phases
    .filter(({ id }) => resultPhases.includes(id))
    .flatMap(({ id, title }) => {
      const done = steps.filter(
        ({ phaseId, status }) => phaseId === id && (status === 'done' || status === 'unchanged'),
      );
      return [...Map.groupBy(done, ({ output }) => output)].map(([output, same]) => {
        const names = same.flatMap(({ nodeId }) => (nodeId && nameOf(nodeId)) ?? []);
        return {
          subject: names.length === 0 ? title : `${title} (${names.join(', ')})`,
          evidence: output ?? '',
        };
      });
    });
}
