import { addressText, entryLogger, escapeUnprintable, SAMSA_VERSION } from '@samsa/base'
import type { GivenSetting, RunningService, SettingsSources } from '@samsa/service'
import { startService } from '@samsa/service/node'
import { brokerOptions, type ConnectionArgs } from '../connection/broker-options.ts'
import { readCommandProperties } from '../connection/command-config.ts'
import { CommandError } from '../frame/command-error.ts'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { text, texts, word } from '../frame/option.ts'
import type { Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { logLevelOption } from '../node/node-options.ts'
import { singleConnectorService } from '../services/connect-service.ts'
import { readConnectorFile } from '../services/connector-file.ts'
import { ConnectorWatch, type Outcome } from '../services/connector-watch.ts'
import { formatEntry, StatusLine } from '../services/status-line.ts'

const PROVIDERS = 'org.apache.kafka.common.config.provider'
/** Config providers are safe to have by default here, because no REST API lets others create connectors. */
const workerDefaults: Readonly<Record<string, string>> = {
  'offset.flush.interval.ms': '1000',
  'config.providers': 'env,file',
  'config.providers.env.class': `${PROVIDERS}.EnvVarConfigProvider`,
  'config.providers.file.class': `${PROVIDERS}.FileConfigProvider`,
}

export const connectRunCommand: Command = command({
  words: {
    file: word('FILE', "the connector's config, as JSON, YAML or properties", {
      completes: 'file',
    }),
  },
  options: {
    offsets: text({
      value: 'FILE',
      about: "where to keep a source's offsets",
      without: 'FILE with the extension .offsets',
      completes: 'file',
    }),
    override: texts({
      short: 'o',
      value: 'K=V',
      about: 'set a key of the worker, such as plugin.path or value.converter',
    }),
    'log-level': logLevelOption('warn'),
    ...brokerOptions,
  },
  notes: `FILE holds the body of POST /connectors, a config alone, or a KafkaConnector resource. Values can be
placeholders such as \${env:DB_PASSWORD}. No REST API is served.

The command runs until Ctrl-C, until a source has read everything, or until the connector fails, which is exit code 1.
The next run resumes from the stored offsets. A sink's offsets are in the consumer group connect-NAME.`,
  examples: [
    { line: 'samsa connect run orders.json' },
    { line: 'samsa connect run counter.yaml -b kafka:9092 -o plugin.path=./plugins' },
  ],

  async run({ options, terminal, words }) {
    const connector = await readConnectorFile(words.file)
    const name = escapeUnprintable(connector.name)
    if ((connector.initialState ?? 'STARTED') !== 'STARTED') {
      throw new UsageError(
        `${words.file}: the connector is paused or stopped. Remove its state to run it.`,
      )
    }
    const offsets = options.offsets ?? `${words.file.replace(/\.\w+$/, '')}.offsets`
    const sources: SettingsSources = {
      defaults: { ...workerDefaults, 'offset.storage.file.filename': offsets },
      environment: terminal.environment,
      properties: await readClientSettings(options),
      overrides: options.override,
    }
    const watch = new ConnectorWatch(() =>
      status.printMessage(`Running ${name}. Press Ctrl-C to stop.`),
    )
    const status: StatusLine = new StatusLine(process.stderr, (isTerminal) =>
      watch.describe(isTerminal),
    )
    const logger = entryLogger(options['log-level'], (entry) =>
      status.printMessage(formatEntry(entry)),
    )
    let outcome: Outcome | undefined
    try {
      const definition = singleConnectorService(connector, (host) => watch.wrap(host))
      const worker = await startService(definition, { sources, logger, version: SAMSA_VERSION })
      try {
        outcome = await waitForEnd(worker, watch, terminal, options)
      } finally {
        await worker.stop()
      }
    } finally {
      status.close()
    }
    if (outcome?.kind === 'failed') {
      const showsStack = logger.isEnabled('debug')
      const cause = showsStack ? outcome.trace : outcome.trace.replaceAll(/\n\s+at .*/g, '')
      throw new CommandError(`${name} has failed: ${cause}`)
    }
    const ending = outcome === undefined ? 'stopped' : 'finished'
    terminal.printMessage(`${name} has ${ending}: ${watch.describeCounts()}.`)
    return ExitCode.done
  },
})

/** Gives the same brokers and login to the worker's clients and to the connector's, which do not inherit a login. */
async function readClientSettings(options: ConnectionArgs): Promise<readonly GivenSetting[]> {
  const { 'bootstrap-server': brokers, 'command-config': source } = options
  const given = new Map(source === undefined ? [] : await readCommandProperties(source))
  const overridesFile =
    brokers !== undefined && (brokers.variable === undefined || !given.has('bootstrap.servers'))
  if (overridesFile) given.set('bootstrap.servers', brokers.map(addressText).join(','))
  return [...given].flatMap(([key, value]) => {
    if (key.startsWith('config.providers')) return [{ key, value, source }]
    if (key === 'bootstrap.servers')
      return [
        { key, value, source: overridesFile ? (brokers.variable ?? '--bootstrap-server') : source },
      ]
    if (!/^(ssl|sasl|security)\./.test(key)) return []
    return ['', 'producer.', 'consumer.', 'admin.'].map((prefix) => ({
      key: prefix + key,
      value,
      source,
    }))
  })
}

/** Resolves with undefined after Ctrl-C. Rejects with `CommandError` if the connector cannot be started. */
async function waitForEnd(
  worker: RunningService,
  watch: ConnectorWatch,
  terminal: Terminal,
  { timeout }: ConnectionArgs,
): Promise<Outcome | undefined> {
  const { promise, reject, resolve } = Promise.withResolvers<Outcome | undefined>()
  const stopListening = terminal.onStop(() => resolve(undefined))
  const timer = setTimeout(() => {
    if (watch.hasReachedKafka) return
    const advice = 'Start a broker with samsa dev, or name one with -b.'
    reject(new CommandError(`timed out after ${timeout} ms connecting to Kafka. ${advice}`))
  }, timeout)
  void watch.ended.then(resolve)
  void worker.failed.then((cause) => {
    // The worker's message ends by pointing to the REST API.
    const message = cause.message.replace(/ You can also find the above list.*/, '')
    reject(new CommandError(message, { cause }))
  })
  try {
    return await promise
  } finally {
    clearTimeout(timer)
    stopListening()
  }
}
