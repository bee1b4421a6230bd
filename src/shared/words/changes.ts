import type { ChangeAction, NodeChange } from '../model/change.ts';
import { count } from './grammar.ts';

const actions: Readonly<Record<ChangeAction, (change: NodeChange) => string>> = {
  join: ({ role, watch }) => {
    if (watch === undefined) return `join as ${role}`;
    return watch === 'new' ? `wait until it joins as ${role}, then take it over` : `take over ${role}`;
  },
  repair: () => 'check the service, and start it if necessary',
  prepare: () => 'prepare host',
  relabel: () => 'update labels and taints',
  restart: () => 'restart',
  remove: ({ role }) => `drain and remove ${role}`,
  'remove-dead': ({ role }) => `remove dead ${role}`,
  'remove-member': () => 'remove etcd member',
};

const marks: Readonly<Record<ChangeAction, string>> = {
  join: '+',
  repair: '~',
  prepare: '~',
  relabel: '~',
  restart: '~',
  remove: '-',
  'remove-dead': '-',
  'remove-member': '-',
};

/** One or more nodes with the same change. */
export interface ChangeRow {
  readonly action: ChangeAction;
  /** `+`, `-` or `~`. */
  readonly mark: string;
  readonly hosts: readonly string[];
  readonly text: string;
  readonly details: readonly string[];
  /** etcd after the change; null if it is not affected. */
  readonly quorum: string | null;
}

/** Neighbouring changes that read the same share a row. Removals never do, so that each one is seen. */
export function changeRows(changes: readonly NodeChange[]): readonly ChangeRow[] {
  const rows: ChangeRow[] = [];
  for (const change of changes) {
    const { action, hostname, quorumOverride } = change;
    const details = [
      ...change.details,
      ...(quorumOverride === undefined ? [] : [`quorum check overridden: ${quorumOverride}`]),
    ];
    const row = {
      action,
      mark: marks[action],
      text: actions[action](change),
      details,
      quorum: quorumText(change),
    };
    const { hosts = [], ...last } = rows.at(-1) ?? {};
    const isSame = row.mark !== '-' && JSON.stringify(last) === JSON.stringify(row);
    if (isSame) rows.pop();
    rows.push({ ...row, hosts: isSame ? [...hosts, hostname] : [hostname] });
  }
  return rows;
}

function quorumText({ etcd }: NodeChange): string | null {
  if (etcd === null) return null;
  return `${etcd.healthy} of ${count(etcd.voters, 'voter', 'voters')} healthy, quorum needs ${Math.floor(etcd.voters / 2) + 1}`;
}

/** The changes as lines of text. They can contain output from hosts, so escape them before showing them. */
export function changeLines(changes: readonly NodeChange[]): readonly string[] {
  return changeRows(changes).flatMap(({ mark, hosts, text, details, quorum }) => [
    `  ${mark} ${hosts.join(', ')}: ${text}`,
    ...details.map((detail) => `      ${detail}`),
    ...(quorum === null ? [] : [`      ${changeText.afterwards(quorum)}`]),
  ]);
}

export const changeText = {
  title: 'Changes',
  afterwards: (quorum: string) => `etcd afterwards: ${quorum}`,
  mayDiffer:
    'Nothing was changed. The findings above list differences that Muster cannot fix or could not check.',
  /** After a shortcut has edited the saved site. */
  updateSiteFile: (file: string) =>
    `If you keep a site file, make the same change in ${file}, or write a new one with \`muster export\`. Otherwise the next \`muster up\` tries to restore the nodes that the old file lists.`,
} as const;
