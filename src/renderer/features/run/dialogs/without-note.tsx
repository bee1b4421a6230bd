import { text } from '../../../../shared/words/text.ts';
import { Note } from '../../../ui/notes/note.tsx';

export function WithoutNote({ hosts }: { readonly hosts: readonly string[] }) {
  if (hosts.length === 0) return null;
  return (
    <Note tone="ochre" mark="warns" title={text.without.title(hosts)}>
      <p className="prose">{text.without.body}</p>
    </Note>
  );
}
