/** Names up to this length are never shortened. */
const SHORT = 20;
/** This many final characters are always shown, because names at one site tend to differ only at the end. */
const END = 9;

/** Splits a long name into a start that may be truncated and an end that may not. Null for a short name. */
export function splitName(name: string): readonly [start: string, end: string] | null {
  return name.length <= SHORT ? null : [name.slice(0, -END), name.slice(-END)];
}

/** Truncates the name in the middle if it does not fit. */
export function HostName({ name }: { readonly name: string }) {
  const parts = splitName(name);
  return (
    <span className={parts === null ? 'host' : 'host long-host'} title={name}>
      {parts === null ? (
        name
      ) : (
        <>
          <span>{parts[0]}</span>
          <span>{parts[1]}</span>
        </>
      )}
    </span>
  );
}
