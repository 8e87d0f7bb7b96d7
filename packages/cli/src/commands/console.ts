import { console as webConsole } from '@samsa/console/node'
import { command, type Command } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import { runService, serviceOptions } from '../services/run-service.ts'

const readOnly = { key: 'samsa.console.read.only', value: 'true', source: '--read-only' }

export const consoleCommand: Command = command({
  options: {
    ...serviceOptions,
    'read-only': flag({ about: 'reject every action that changes something' }),
  },
  notes: `The console works with any Kafka cluster, and listens on http://localhost:9080 by default.
docs/configuration/console.md lists the keys of the file. Environment variables such as SAMSA_CONSOLE_HTTP_PORT
override the file, and -o overrides both.

To listen on another interface, require a login with samsa.console.login.mechanisms.`,
  examples: [
    { line: 'samsa console -b localhost:9092' },
    { line: 'samsa console --config-file console.properties --read-only' },
  ],

  run: ({ options }) => runService(webConsole, options, options['read-only'] ? [readOnly] : []),
})
