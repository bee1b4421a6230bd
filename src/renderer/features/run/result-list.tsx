import { useMemo } from 'react';
import type { RunSnapshot } from '../../../shared/contract/runs.ts';
import { phaseResults } from '../../../shared/rules/runs/phase-results.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';

/** A cell alone does not say whether its check passed or the component is not installed. Other runs need the room for their problems. */
export function ResultList({ snapshot }: { readonly snapshot: RunSnapshot }) {
  const results = useMemo(() => {
    const { run, steps, nodes } = snapshot;
    if (run.status !== 'done' && run.status !== 'unchanged') return [];
    const names = new Map(nodes.map(({ id, hostname }) => [id, hostname]));
    return phaseResults(run.plan, steps, (id) => names.get(id));
  }, [snapshot]);
  if (results.length === 0) return null;
  return (
    <section className="run-results" aria-label={text.run.results}>
      <h2 className="caption">{text.run.results}</h2>
      {results.map(({ subject, evidence }) => (
        <p key={subject + evidence} className="small">
          <b>{subject}:</b> {visible(evidence)}
        </p>
      ))}
    </section>
  );
}
