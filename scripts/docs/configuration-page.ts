import type { KeyDescription } from '@samsa/broker'

export const CONFIGURATION_PAGE = 'docs/configuration.md'

const head = `# Configuration

Samsa uses Kafka's config keys, defaults and validation. A broker reads these sources, and later ones override earlier ones:

1. The properties file.
2. Environment variables: \`KAFKA_LOG_RETENTION_MS\` sets \`log.retention.ms\`.
3. \`-o key=value\` on the command line.
4. Dynamic configs for all brokers.
5. Dynamic configs for this broker.

Unlike \`samsa broker start\`, \`samsa dev\` reads no broker configs from a file or the environment. Topics and groups
inherit the broker's value for any config that they do not set.

## Changing configs at runtime

\`\`\`sh
samsa config alter --topic greetings retention.ms=3600000
samsa config alter --broker-defaults message.max.bytes=2000000
samsa config alter --broker-logger 1 kafka.request.logger=DEBUG
\`\`\`

\`samsa config alter\` changes the keys marked *dynamic* immediately. The changes survive a restart, except for logger
levels. Keys marked *restart* are read only at startup. Some keys default to the value of the broker config shown.
\`samsa config explain KEY\` describes any key, including those not listed here.
`

const foot = (count: number): string => `
## Keys that have no effect

Samsa validates, stores and describes ${count} of Kafka's config keys without using them. \`samsa config explain\` lists
them, and a starting node logs any that you have set. Unknown keys are ignored with a warning.

This page is generated from \`packages/config/src/keys/\` by \`pnpm generate\`.
`

/** The largest int and long values. The page shows these defaults as "unlimited". */
const unbounded: readonly string[] = ['2147483647', '9223372036854775807']

function defaultOf({ defaultText, isRequired, behind }: KeyDescription): string {
  if (behind.length > 0) return `\`${behind[0]}\``
  if (isRequired) return 'required'
  if (defaultText === null || defaultText === '') return ''
  return unbounded.includes(defaultText) ? 'unlimited' : defaultText.replaceAll(',', ', ')
}

function table(title: string, keys: readonly KeyDescription[]): string {
  const rows = keys.map((key) => {
    const changes = key.update === 'read-only' ? 'restart' : 'dynamic'
    // Shorten a description that starts with "Default for the topic config …" to that first sentence.
    const meaning = key.meaning.replace(/(?<=^Default for the topic config \S+\.) .*/, '')
    return `| \`${key.name}\` | ${defaultOf(key)} | ${changes} | ${meaning} |\n`
  })
  return `\n## ${title}\n\n| Key | Default | Update | Description |\n| --- | --- | --- | --- |\n${rows.join('')}`
}

/** Renders the configuration reference page: every config key that Samsa uses, grouped by scope. */
export function configurationPage(keys: readonly KeyDescription[]): string {
  // Omit Kafka's `internal.*` config keys, which exist only for tests.
  const used = keys.filter(({ isUsed, name }) => isUsed && !name.startsWith('internal.'))
  const isOurs = ({ name }: KeyDescription): boolean => name.startsWith('samsa.')
  const brokers = used.filter(({ scope }) => scope === 'broker')
  return [
    head,
    table(
      'Topic configs',
      used.filter(({ scope }) => scope === 'topic'),
    ),
    table(
      'Group configs',
      used.filter(({ scope }) => scope === 'group'),
    ),
    table(
      'Broker configs',
      brokers.filter((key) => !isOurs(key)),
    ),
    table('Samsa-specific broker configs', brokers.filter(isOurs)),
    foot(keys.filter(({ isUsed }) => !isUsed).length),
  ].join('')
}
