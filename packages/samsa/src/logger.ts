import { entryLogger, type Logger, logLevels, plainLogger } from '@samsa/base'
import { NodeClock } from '@samsa/base/node'
import type * as api from '../types/index.d.ts'

/** Creates the logger for the `logger` option: a level logs to stderr, and an object receives the entries. */
export function createEmbeddedLogger(wanted: api.Logger | api.LogLevel): Logger {
  const level = typeof wanted === 'string' ? wanted : (wanted.level ?? 'info')
  if (!logLevels.includes(level)) {
    throw new TypeError(`logger: the level must be one of ${logLevels.join(', ')}, not "${level}".`)
  }
  if (typeof wanted === 'object') return entryLogger(level, (entry) => wanted.log(entry))
  const writeLine = (line: string): void => void process.stderr.write(`${line}\n`)
  return plainLogger({ clock: new NodeClock(), level, writeLine })
}
