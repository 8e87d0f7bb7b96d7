import type { Clock } from './doors/clock.ts'
import { isAtLeast } from './log-level.ts'
import { escapeUnprintable, fieldsText } from './log-text.ts'
import type { LogFields, Logger, LogLevel } from './logger.ts'
import { isoTime } from './time-text.ts'

export interface PlainLoggerOptions {
  readonly clock: Clock
  /** Synchronously writes one line, which is passed without its line feed. */
  readonly writeLine: (line: string) => void
  /** Minimum level to write. Default `info`. */
  readonly level?: LogLevel | 'silent'
  readonly fields?: LogFields
}

/**
 * Creates a logger with human-readable lines: time, level, message, then fields as `key=value`. An error's stack
 * follows on separate lines. Unprintable characters are escaped.
 */
export function plainLogger(options: PlainLoggerOptions): Logger {
  return new PlainLogger(options, options.fields ?? {})
}

class PlainLogger implements Logger {
  readonly #options: PlainLoggerOptions
  readonly #fields: LogFields
  readonly #suffix: string

  constructor(options: PlainLoggerOptions, fields: LogFields) {
    this.#options = options
    this.#fields = fields
    this.#suffix = fieldsText(fields)
  }

  isEnabled(level: LogLevel): boolean {
    return isAtLeast(level, this.#options.level ?? 'info')
  }

  log(level: LogLevel, message: string, fields?: LogFields): void {
    if (!this.isEnabled(level)) return
    const { clock, writeLine } = this.#options
    const own = fields === undefined ? '' : fieldsText(fields)
    const head = `${isoTime(clock.wallMs())} ${level.toUpperCase().padEnd(5)}`
    writeLine(`${head} ${escapeUnprintable(`${message}${own}${this.#suffix}`)}`)
    for (const value of Object.values(fields ?? {})) {
      if (value instanceof Error) for (const line of stackLines(value)) writeLine(line)
    }
  }

  child(fields: LogFields): Logger {
    return new PlainLogger(this.#options, { ...this.#fields, ...fields })
  }

  atLevel(level: LogLevel): Logger {
    return new PlainLogger({ ...this.#options, level }, this.#fields)
  }
}

function stackLines(error: Error): readonly string[] {
  const lines = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line))
  return lines.map((line) => escapeUnprintable(line))
}
