/**
 * Accepts the flags and class names of Kafka 3 that Kafka 4 has removed or renamed. It is on in the container image,
 * which often replaces a Kafka 3 image below unchanged scripts. Elsewhere the tools reject them, as Kafka 4 does.
 */
import type { GivenOption, ParsedArgs, ToolOption } from './tool-args.ts'
import type { Tool } from './tool.ts'

export const KAFKA_3_VARIABLE = 'SAMSA_KAFKA_3_FLAGS'

interface Changes {
  /**
   * The current name by old name. This includes names that Kafka 4 still accepts, because it then prints a warning
   * to stdout, which a script would take for a record or a result.
   */
  readonly renamed: Readonly<Record<string, string>>
  /** Options with a value that had no effect in Kafka 3. */
  readonly ignored?: readonly string[]
}

const brokerList = { 'broker-list': 'bootstrap-server' }
const changesByTool: Readonly<Record<string, Changes>> = {
  'kafka-console-consumer': {
    renamed: {
      whitelist: 'include',
      property: 'formatter-property',
      'consumer-property': 'command-property',
      'consumer.config': 'command-config',
    },
  },
  'kafka-console-producer': {
    renamed: {
      ...brokerList,
      property: 'reader-property',
      'producer-property': 'command-property',
      'producer.config': 'command-config',
    },
  },
  'kafka-consumer-perf-test': {
    renamed: { ...brokerList, messages: 'num-records', 'consumer.config': 'command-config' },
    ignored: ['threads', 'num-fetch-threads'],
  },
  'kafka-get-offsets': { renamed: brokerList },
  'kafka-producer-perf-test': {
    renamed: { 'producer-props': 'command-property', 'producer.config': 'command-config' },
  },
}

const DEFAULT_FORMATTER = 'org.apache.kafka.tools.consumer.DefaultMessageFormatter'
const classesByOldName: ReadonlyMap<string, string> = new Map([
  ['kafka.tools.DefaultMessageFormatter', DEFAULT_FORMATTER],
  // It printed the same, and also logged at a level that the tools hide.
  ['kafka.tools.LoggingMessageFormatter', DEFAULT_FORMATTER],
  ['kafka.tools.NoOpMessageFormatter', 'org.apache.kafka.tools.consumer.NoOpMessageFormatter'],
  ['kafka.tools.ConsoleProducer$LineMessageReader', 'org.apache.kafka.tools.LineMessageReader'],
])

/** Parses the arguments of a tool, and returns them as Kafka 4 spells them. Throws `UsageError`. */
export function parseKafka3Args(
  name: string,
  tool: Tool,
  argv: readonly string[],
  parse: (tool: Tool, argv: readonly string[]) => ParsedArgs,
): ParsedArgs {
  const { renamed, ignored = [] } = changesByTool[name] ?? { renamed: {} }
  const options: Record<string, ToolOption> = { ...tool.options }
  for (const old of [...Object.keys(renamed), ...ignored])
    options[old] ??= { value: 'TEXT', about: '' }
  const unsupported = 'there is no ZooKeeper, so use --bootstrap-server HOST:PORT'
  if ('bootstrap-server' in options)
    options['zookeeper'] = { value: 'TEXT', about: '', unsupported }
  const parsed = parse({ ...tool, options }, argv)
  const given = parsed.given.flatMap((use): GivenOption[] => {
    const current = renamed[use.name] ?? use.name
    // Kafka 3 ignored these two if their replacement was given too.
    const isReplaced =
      ['broker-list', 'whitelist'].includes(use.name) &&
      current !== use.name &&
      parsed.given.some((other) => other.name === current)
    if (isReplaced) return []
    const isClass = use.name === 'formatter' || use.name === 'line-reader'
    const values = use.values.map((it) => (isClass ? (classesByOldName.get(it) ?? it) : it))
    return [{ name: current, spelling: current === use.name ? use.spelling : current, values }]
  })
  return { ...parsed, given }
}
