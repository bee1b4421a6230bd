import type { ReactNode } from 'react';
import type { Finding } from '../../../shared/model/finding.ts';
import { capitalizeFact, sentence } from '../../../shared/words/grammar.ts';
import { text } from '../../../shared/words/text.ts';
import { Message } from './message.tsx';
import { FixSteps, Note, type NoteProps } from './note.tsx';

/** Further names in a note's title are only counted. */
const NAME_LIMIT = 4;

export interface FindingNoteProps extends Pick<NoteProps, 'collapsed' | 'onToggle'> {
  readonly finding: Finding;
  /** The hosts that have this finding. Null if the note is already shown next to its host. */
  readonly subjects: readonly string[] | null;
  readonly children?: ReactNode;
}

/** A finding: subjects, fact, impact and fix. Control characters from hosts are made visible. */
export function FindingNote({ finding, subjects, children, ...note }: FindingNoteProps) {
  const { rule, severity, why, fix } = finding;
  const fact = capitalizeFact(finding.fact);
  const blocks = severity === 'block';
  return (
    <Note
      tone={blocks ? 'red' : 'ochre'}
      mark={blocks ? 'blocks' : 'warns'}
      title={subjects === null ? fact : listNames(subjects)}
      tag={rule}
      {...note}
    >
      <p className="prose">
        {subjects === null ? null : (
          <b>
            <Message text={sentence(fact)} />
          </b>
        )}{' '}
        <Message text={why} />
      </p>
      <FixSteps steps={fix} />
      {children}
    </Note>
  );
}

function listNames(subjects: readonly string[]): string {
  const more = subjects.length - NAME_LIMIT;
  const names = subjects.slice(0, NAME_LIMIT).join(', ');
  return more > 0 ? `${names} ${text.run.andMore(more)}` : names;
}

/** Groups findings that differ only by subject, so that one note shows them. Keeps the order of first appearance. */
export function groupFindings(findings: readonly Finding[]): readonly (readonly [Finding, ...Finding[]])[] {
  const groups = new Map<string, [Finding, ...Finding[]]>();
  for (const finding of findings) {
    const { rule, severity, fact, why, fix } = finding;
    const key = JSON.stringify([rule, severity, fact, why, fix]);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [finding]);
    else group.push(finding);
  }
  return [...groups.values()];
}
