const GIB = 1024 ** 3;

/** Formats `3.8 GiB`, without a decimal from 100 GiB. */
export function gib(bytes: number): string {
  const value = bytes / GIB;
  return `${value >= 100 ? Math.round(value) : Math.round(value * 10) / 10} GiB`;
}

/** Formats `4.2 s`, `3 min 20 s` or `5 h`, without the sign. */
export function seconds(milliseconds: number): string {
  const total = Math.abs(milliseconds) / 1000;
  if (total < 60) return `${Math.round(total * 10) / 10} s`;
  const minutes = Math.floor(total / 60);
  return minutes < 120 ? `${minutes} min ${Math.round(total % 60)} s` : `${Math.round(total / 3600)} h`;
}

/** Formats `312 MiB`, rounded up. */
export function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 1024 ** 2)} MiB`;
}

/** Formats `14 s`, `3 min 2 s`, `18 min` or `1 h 4 min`. A negative duration, after the clock was set back, is `0 s`. */
export function formatDuration(ms: number): string {
  const total = Math.max(0, Math.round(ms / 1000));
  if (total < 60) return `${total} s`;
  const minutes = Math.floor(total / 60);
  if (minutes < 60) return total % 60 === 0 ? `${minutes} min` : `${minutes} min ${total % 60} s`;
  const hours = Math.floor(minutes / 60);
  return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
}

/** Like {@link formatDuration}, but with tenths below ten seconds: `0.4 s`. */
export function preciseDuration(ms: number): string {
  return ms < 9950 ? `${(Math.max(0, ms) / 1000).toFixed(1)} s` : formatDuration(ms);
}

/** A file name such as `edge-20261226-140209.log`, with the time in UTC. It is valid on every operating system. */
export function stampedFileName(subject: string, iso: string, extension: string): string {
  const time = iso.slice(0, 19).replace(/[-:]/g, '').replace('T', '-');
  return `${subject.replace(/[^\w.-]+/g, '-')}-${time}.${extension}`;
}
