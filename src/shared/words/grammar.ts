/** A number with what it counts: `1 host`, `5,000 hosts`. */
export function count(n: number, one: string, many: string): string {
  return `${n.toLocaleString('en-GB')} ${n === 1 ? one : many}`;
}

export function capitalize(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

/** Adds a period if the text has no final punctuation. */
export function sentence(clause: string): string {
  const text = clause.trim();
  return text === '' || /[.!?]$/.test(text) ? text : `${text}.`;
}

/** Capitalizes only a common first word. Any other may be a host name, a path or a command, whose case matters. */
export function capitalizeFact(fact: string): string {
  return /^(the|an?|this|no|not|only|cannot) /.test(fact) ? capitalize(fact) : fact;
}
