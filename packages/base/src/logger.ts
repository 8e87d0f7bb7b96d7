export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal'

/** Structured fields of a log line. User-supplied values are escaped, never interpreted. */
export type LogFields = Readonly<Record<string, unknown>>

/** All log levels, in increasing severity. */
export const logLevels: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal']

/** The logging interface. `child` returns a logger that adds fields (node, listener, partition) to every line. */
export interface Logger {
  isEnabled(level: LogLevel): boolean
  log(level: LogLevel, message: string, fields?: LogFields): void
  child(fields: LogFields): Logger
  /** Returns a logger with the same destination and a different minimum level. */
  atLevel(level: LogLevel): Logger
}

/** A logger that discards everything, for the simulation and most unit tests. */
export const silentLogger: Logger = {
  isEnabled: () => false,
  log: () => {},
  child: () => silentLogger,
  atLevel: () => silentLogger,
}
