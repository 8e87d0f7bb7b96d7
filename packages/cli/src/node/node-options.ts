import { logLevels, type LogLevel } from '@samsa/base'
import { oneOf, type Option, text, texts } from '../frame/option.ts'

/** Options of every command that runs a node. */
export const nodeOptions: {
  readonly override: Option<readonly string[]>
  readonly 'ready-file': Option<string | undefined>
} = {
  override: texts({
    short: 'o',
    value: 'K=V',
    about: 'set a server.properties key; overrides the file and the environment',
  }),
  'ready-file': text({
    value: 'FILE',
    about:
      "write the node's pid, listeners and other details to this JSON file once it serves clients",
    completes: 'file',
  }),
}

export function logLevelOption(fallback: LogLevel): Option<LogLevel> {
  return oneOf(logLevels, {
    value: 'LEVEL',
    about: 'minimum level of the log messages written to stderr',
    fallback,
  })
}
