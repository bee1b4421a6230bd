import type { LogLevel } from '../../shared/model/event.ts';

export interface LogFields {
  readonly run?: string;
  readonly phase?: string;
  readonly node?: string;
}

export interface LogRecord extends LogFields {
  readonly at: string;
  readonly level: LogLevel;
  readonly text: string;
}

/** A sink must not throw. */
export type LogSink = (record: LogRecord) => void;

/** Every text is redacted before it reaches the sink. */
export interface Logger {
  debug(text: string): void;
  info(text: string): void;
  warn(text: string): void;
  error(text: string): void;
  success(text: string): void;
  progress(text: string): void;
  with(fields: LogFields): Logger;
}

export interface LoggerOptions {
  readonly sink: LogSink;
  readonly redact: (text: string) => string;
  readonly fields?: LogFields;
}

export function createLogger(options: LoggerOptions): Logger {
  const { sink, redact, fields = {} } = options;
  const write = (level: LogLevel) => (text: string) =>
    sink({ ...fields, at: new Date().toISOString(), level, text: redact(text) });
  return {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
    success: write('success'),
    progress: write('progress'),
    with: (more) => createLogger({ ...options, fields: { ...fields, ...more } }),
  };
}

export const silentLogger: Logger = createLogger({ sink: () => undefined, redact: (text) => text });
