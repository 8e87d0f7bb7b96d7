import { tryParseObject } from '@samsa/base'

/** Maximum length of the extracted failure. Kubernetes keeps up to 4 KiB of a container's termination message. */
const LENGTH_MAX = 600
/** The prefix of an error message printed by the `samsa` command. */
const COMMAND_PREFIX = /^samsa( [a-z-]+)+: /

/**
 * Extracts why a container failed from the tail of its log, whose first line may be truncated. Empty if the log
 * gives no reason.
 */
export function extractFailure(log: string): string {
  const lines = log.split('\n').map((line) => line.trim())
  const commandErrors = lines.filter((line) => COMMAND_PREFIX.test(line))
  if (commandErrors.length > 0) {
    return commandErrors
      .map((line) => line.replace(COMMAND_PREFIX, ''))
      .join(' ')
      .slice(0, LENGTH_MAX)
  }
  const fatal = lines.map(fatalErrorOf).findLast((error) => error !== undefined)
  if (fatal !== undefined) return fatal.slice(0, LENGTH_MAX)
  return lines
    .filter((line) => line !== '' && !line.startsWith('{') && !line.endsWith('}'))
    .join(' ')
    .slice(-LENGTH_MAX)
}

/** Extracts a fatal error from a log line: Node.js's own (such as out of memory), or a broker's `fatal` entry. */
function fatalErrorOf(line: string): string | undefined {
  if (line.startsWith('FATAL ERROR: ')) return line.slice('FATAL ERROR: '.length)
  if (!line.startsWith('{')) return undefined
  const { level, error, msg } = tryParseObject(line) ?? {}
  const text = typeof error === 'string' ? error : msg
  return level === 'fatal' && typeof text === 'string' ? text : undefined
}
