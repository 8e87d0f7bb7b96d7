import { runBroker } from '../../commands/broker-start.ts'
import { createLogger } from '../../frame/create-logger.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { loadConfigAndWarn } from '../../node/load-config.ts'
import type { Tool } from '../tool.ts'
import { readServerProperties } from './server-properties.ts'

export const serverStartTool: Tool = {
  about: 'run a node from the server.properties file that is the first argument',
  parser: 'jopt-simple',
  options: {
    override: { value: 'KEY=VALUE', about: 'override a key of the file; may be repeated' },
    daemon: { about: '', unsupported: 'run it in the background with nohup or a service manager' },
  },

  async run({ args }) {
    const [path, ...others] = args.words
    if (path === undefined) throw new UsageError("Specify the node's server.properties file.")
    if (others.length > 0)
      throw new UsageError(`Found non argument parameters: ${others.join(',')}`)
    const overrides = args.all('override').map((text) => (text.includes('=') ? text : `${text}=`))
    const logger = createLogger('info')
    const sources = { ...(await readServerProperties(path)), overrides }
    return runBroker(loadConfigAndWarn(sources, path, logger), logger)
  },
}
