import { text } from '../../../shared/words/text.ts';
import { Note } from '../../ui/parts.tsx';

/** Says which hosts a run is to continue without; nothing where there are none. */
export function WithoutNote({ hosts }: { readonly hosts: readonly string[] }) {
  if (hosts.length === 0) return null;
  return (
    <Note tone="ochre" mark="warns" title={text.without.title(hosts)}>
      <p className="say">{text.without.say}</p>
    </Note>
  );
}
