import { pino } from 'pino'

import type { Clock } from './doors/clock.ts'
import { escapeUnprintable, plainFields } from './log-text.ts'
import type { LogFields, Logger, LogLevel } from './logger.ts'
import { isoTime } from './time-text.ts'

export interface PinoLoggerOptions {
  readonly clock: Clock
  /** Synchronously writes one JSON line, including its line feed. */
  readonly write: (line: string) => void
  /** Minimum level to write. Default `info`. */
  readonly level?: LogLevel | 'silent'
  readonly fields?: LogFields
}

/**
 * Creates a logger that writes JSON lines through pino: `{"level":"info","time":"…Z",…fields,"msg":"…"}`. Writes
 * are synchronous, so lines logged before a crash are not lost.
 */
export function pinoLogger(options: PinoLoggerOptions): Logger {
  const { clock, write, fields } = options
  const logger = pino(
    {
      level: options.level ?? 'info',
      base: fields === undefined ? null : plainFields(fields),
      timestamp: () => `,"time":"${isoTime(clock.wallMs())}"`,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write: (line: string) => write(`${escapeUnprintable(line.trimEnd())}\n`) },
  )
  return new PinoLogger(logger)
}

class PinoLogger implements Logger {
  readonly #pino: pino.Logger

  constructor(logger: pino.Logger) {
    this.#pino = logger
  }

  isEnabled(level: LogLevel): boolean {
    return this.#pino.isLevelEnabled(level)
  }

  log(level: LogLevel, message: string, fields?: LogFields): void {
    if (fields === undefined) this.#pino[level](message)
    else if (this.isEnabled(level)) this.#pino[level](plainFields(fields), message)
  }

  child(fields: LogFields): Logger {
    return new PinoLogger(this.#pino.child(plainFields(fields)))
  }

  atLevel(level: LogLevel): Logger {
    return new PinoLogger(this.#pino.child({}, { level }))
  }
}
