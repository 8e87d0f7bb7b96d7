import { assert } from './errors.ts'
import { isAtLeast } from './log-level.ts'
import { type LogFields, type Logger, type LogLevel, logLevels } from './logger.ts'

/** The name of the root logger, from which all others inherit their level. */
export const ROOT_LOGGER = 'root'

/**
 * A hierarchy of named loggers (`a.b` is a child of `a`) with one destination. Levels can change at runtime. A
 * logger without its own level inherits that of its nearest ancestor.
 */
export class NamedLoggers {
  readonly #loggers: ReadonlyMap<string, NamedLogger>
  /** Explicitly set levels, by logger name. */
  readonly #own: Map<string, LogLevel>

  /** The root logger starts at the level of the destination logger, and the other loggers inherit that level. */
  constructor(sink: Logger, names: readonly string[]) {
    const everything = sink.atLevel('trace')
    const level = logLevels.find((one) => sink.isEnabled(one)) ?? 'info'
    this.#loggers = new Map(
      [ROOT_LOGGER, ...names].map((name) => [name, new NamedLogger(everything, { level })]),
    )
    this.#own = new Map([[ROOT_LOGGER, level]])
  }

  /** Returns a logger by name. Throws `AssertionError` for an unknown name. */
  get(name: string): Logger {
    const logger = this.#loggers.get(name)
    assert(logger !== undefined, `unknown logger ${name}`)
    return logger
  }

  /** The effective level of every logger, including the root, by name. */
  get levels(): ReadonlyMap<string, LogLevel> {
    return new Map([...this.#loggers].map(([name, { threshold }]) => [name, threshold.level]))
  }

  /** Sets a logger's level. Null makes it inherit its parent's level, and has no effect on the root. */
  setLevel(name: string, level: LogLevel | null): void {
    assert(this.#loggers.has(name), `unknown logger ${name}`)
    if (level !== null) this.#own.set(name, level)
    else if (name !== ROOT_LOGGER) this.#own.delete(name)
    for (const [one, { threshold }] of this.#loggers) threshold.level = this.#levelOf(one)
  }

  #levelOf(name: string): LogLevel {
    const own = this.#own.get(name)
    if (own !== undefined) return own
    const dot = name.lastIndexOf('.')
    return this.#levelOf(dot < 0 ? ROOT_LOGGER : name.slice(0, dot))
  }
}

/** A minimum log level that a logger shares with its children, so that a change applies to all of them. */
interface Threshold {
  level: LogLevel
}

class NamedLogger implements Logger {
  readonly threshold: Threshold
  readonly #sink: Logger

  constructor(sink: Logger, threshold: Threshold) {
    this.threshold = threshold
    this.#sink = sink
  }

  isEnabled(level: LogLevel): boolean {
    return isAtLeast(level, this.threshold.level) && this.#sink.isEnabled(level)
  }

  log(level: LogLevel, message: string, fields?: LogFields): void {
    if (isAtLeast(level, this.threshold.level)) this.#sink.log(level, message, fields)
  }

  child(fields: LogFields): Logger {
    return new NamedLogger(this.#sink.child(fields), this.threshold)
  }

  atLevel(level: LogLevel): Logger {
    return new NamedLogger(this.#sink, { level })
  }
}
