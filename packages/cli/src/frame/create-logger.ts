import { writeSync } from 'node:fs'
import { type Logger, type LogLevel, plainLogger } from '@samsa/base'
import { pinoLogger } from '@samsa/base/pino'
import { NodeClock } from '@samsa/base/node'

const STDERR = 2

/** Creates a logger that writes synchronously to stderr: plain text on a terminal, otherwise JSON in pino's format. */
export function createLogger(level: LogLevel): Logger {
  const options = { clock: new NodeClock(), level }
  if (process.stderr.isTTY) {
    return plainLogger({ ...options, writeLine: (line) => writeAll(`${line}\n`) })
  }
  return pinoLogger({ ...options, write: writeAll })
}

/** Writes all of `text` to stderr. Retries partial writes, which happen on a pipe with a slow reader. */
function writeAll(text: string): void {
  const bytes = Buffer.from(text)
  let at = 0
  while (at < bytes.length) {
    try {
      at += writeSync(STDERR, bytes, at)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return
    }
  }
}
