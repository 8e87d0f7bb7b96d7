import { type Clock, type Logger, type LogLevel, NamedLoggers, ROOT_LOGGER } from '@samsa/base'

const RUNTIME = 'org.apache.kafka.connect.runtime'
const STORAGE = 'org.apache.kafka.connect.storage'

const levels: ReadonlyMap<string, LogLevel> = new Map([
  ['ALL', 'trace'],
  ['TRACE', 'trace'],
  ['DEBUG', 'debug'],
  ['INFO', 'info'],
  ['WARN', 'warn'],
  ['ERROR', 'error'],
  ['FATAL', 'fatal'],
  ['OFF', 'fatal'],
])

export interface LoggerLevel {
  readonly level: string
  readonly last_modified: number | null
}

export const isLevel = (level: string): boolean => levels.has(level)

/**
 * The log levels behind `/admin/loggers`. The worker's loggers are named after Apache Kafka's Java packages. A level
 * can also be set and listed for an unrelated logger name, but has no effect.
 */
export class Loggers {
  readonly runtime: Logger
  readonly storage: Logger
  readonly levels: Map<string, LoggerLevel>
  readonly #named: NamedLoggers
  readonly #clock: Clock

  constructor(sink: Logger, clock: Clock) {
    this.#named = new NamedLoggers(sink, [RUNTIME, STORAGE])
    this.#clock = clock
    this.runtime = this.#named.get(RUNTIME)
    this.storage = this.#named.get(STORAGE)
    this.levels = new Map(
      [...this.#named.levels].map(([name, level]) => [
        name,
        { level: level.toUpperCase(), last_modified: null },
      ]),
    )
  }

  /** Sets the level of a logger and those below it, and returns their names. */
  setLevel(namespace: string, level: string): readonly string[] {
    const own = levels.get(level)
    if (own === undefined) return []
    const names =
      namespace.toLowerCase() === ROOT_LOGGER
        ? [...this.levels.keys()]
        : [...new Set([namespace, ...this.levels.keys()])].filter((name) =>
            name.startsWith(namespace),
          )
    for (const name of names) {
      if (this.levels.get(name)?.level !== level)
        this.levels.set(name, { level, last_modified: this.#clock.wallMs() })
      if (this.#named.has(name)) this.#named.setLevel(name, own)
    }
    return names.sort()
  }
}
