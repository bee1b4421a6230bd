import { charactersOf, MASK_CHARACTER } from '../../../shared/rules/hosts/fingerprint.ts';

export interface FingerprintLetter {
  readonly letter: string;
  readonly kind: 'same' | 'differs' | 'covered';
}

/** Fingerprints are easier to compare in groups of this many characters. */
const GROUP = 8;

/**
 * Splits a fingerprint into groups, without its prefix. Hidden characters become blocks. Characters that differ from `other` are
 * marked.
 */
export function fingerprintGroups(
  shown: string,
  other: string | null = null,
): readonly (readonly FingerprintLetter[])[] {
  const letters = charactersOf(shown);
  const against = other === null ? null : charactersOf(other);
  const all = letters.split('').map((letter, index): FingerprintLetter => {
    if (letter === MASK_CHARACTER) return { letter: '▮', kind: 'covered' };
    return { letter, kind: against === null || against[index] === letter ? 'same' : 'differs' };
  });
  return Array.from({ length: Math.ceil(all.length / GROUP) }, (_, group) =>
    all.slice(group * GROUP, (group + 1) * GROUP),
  );
}

/** Hidden characters are not counted. */
export function countDifferences(groups: readonly (readonly FingerprintLetter[])[]): number {
  return groups.flat().filter(({ kind }) => kind === 'differs').length;
}

/** Characters that differ are underlined. Hidden ones are shown as blocks. */
export function Fingerprint({
  groups,
  label,
}: {
  groups: readonly (readonly FingerprintLetter[])[];
  label: string;
}) {
  return (
    <div className="fingerprint" role="img" aria-label={label}>
      {groups.map((group, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a group is identified only by its position.
        <span key={index}>
          {group.map(({ letter, kind }, position) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a character is identified only by its position.
            <span key={position} className={`fingerprint-${kind}`}>
              {letter}
            </span>
          ))}
        </span>
      ))}
    </div>
  );
}
