import type { RunId } from '../../../shared/model/ids.ts';
import type { ReadTools } from '../../orchestrator/engine/phase.ts';
import type { AppDeps } from '../deps.ts';

/** The observations that the phases of a run have saved, for later phases and for the report. */
export function runDataOf({ stores }: Pick<AppDeps, 'stores'>, runId: RunId): ReadTools['runData'] {
  const keyOf = (name: string) => `run-data/${runId}/${name}`;
  return {
    read: (name) => stores.settings.text(keyOf(name)),
    save: (name, text) => stores.settings.setText(keyOf(name), text),
  };
}
