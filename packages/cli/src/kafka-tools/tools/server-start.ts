import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, open, realpath } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { runBroker } from '../../commands/broker-start.ts'
import { CommandError } from '../../frame/command-error.ts'
import { createLogger } from '../../frame/create-logger.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { loadConfigAndWarn } from '../../node/load-config.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { readServerProperties } from './server-properties.ts'

export const serverStartTool: Tool = {
  about: 'run a node from the server.properties file that is the first argument',
  parser: 'jopt-simple',
  options: {
    override: { value: 'KEY=VALUE', about: 'override a key of the file; may be repeated' },
    daemon: { about: 'run in the background, and log to $LOG_DIR/kafkaServer.out' },
  },

  async run(context) {
    const { args } = context
    const [path, ...others] = args.words
    if (path === undefined) throw new UsageError("Specify the node's server.properties file.")
    if (others.length > 0)
      throw new UsageError(`Found non argument parameters: ${others.join(',')}`)
    const overrides = args.all('override').map((text) => (text.includes('=') ? text : `${text}=`))
    const logger = createLogger('info')
    const sources = { ...(await readServerProperties(path)), overrides }
    const config = loadConfigAndWarn(sources, path, logger)
    if (!args.has('daemon')) return runBroker(config, logger)
    return startDaemon(context, [...overrides.map((it) => `--override=${it}`), resolve(path)])
  },
}

/** Runs this tool again in a process of its own. Like Apache Kafka's script, it does not wait until the node is ready. */
async function startDaemon(
  { terminal, warn }: ToolContext,
  argv: readonly string[],
): Promise<number> {
  const path = resolve(terminal.environment['LOG_DIR'] || 'logs', 'kafkaServer.out')
  const log = await mkdir(dirname(path), { recursive: true })
    .then(() => open(path, 'a'))
    .catch((cause: Error) => {
      const message = `Cannot write the node's log: ${cause.message}. Set LOG_DIR to a writable directory.`
      throw new CommandError(message, { cause })
    })
  try {
    // A link with the tool's name would select the tool a second time.
    const script = await realpath(process.argv[1]!)
    const words = [...process.execArgv, script, 'kafka-server-start', ...argv]
    const child = spawn(process.execPath, words, {
      detached: true,
      stdio: ['ignore', log.fd, log.fd],
    })
    await once(child, 'spawn')
    child.unref()
    warn(`The node runs as process ${child.pid} and logs to ${path}.`)
    return ExitCode.done
  } finally {
    await log.close()
  }
}
