import type { DescribedCommand, JsonShape } from '@samsa/cli/commands'

export const COMMAND_LINE_PAGE = 'docs/command-line.md'

const head = `# The command line

The \`samsa\` command starts nodes and administers clusters. Its client commands also work with Apache Kafka. In a
checkout, run it as \`npx -y pnpm@12 samsa\`. \`samsa COMMAND --help\` prints the same reference as this page.
[Apache Kafka's tools](kafka-tools.md), such as \`samsa kafka-topics\`, have a page of their own.

## Conventions

| Topic | Behaviour |
| --- | --- |
| Broker address | The first that is set of: \`-b HOST:PORT\` (comma-separated for several), \`SAMSA_BOOTSTRAP_SERVERS\`, \`KAFKA_BOOTSTRAP_SERVERS\`, \`bootstrap.servers\` in the \`--command-config\` file. The default is \`localhost:9092\`. |
| Output | Data goes to stdout, and messages go to stderr. \`-o json\` prints the JSON shown for each command. Later versions may add fields. |
| Exit code | 0 for success, 1 for failure, 2 for a usage error. If a command works on several items, those that succeeded stay applied. |
| Names that start with a dash | Put them after \`--\` or \`=\`: \`samsa topic describe -- -orders\`, \`--topic=-orders\`. |
| Shell completion | bash: \`source <(samsa completion bash)\`. zsh: \`source <(samsa completion zsh)\`. fish: \`samsa completion fish \\| source\`. |
| Paths | Relative to your current directory, also when pnpm runs the command. |

### Confirmation and dry runs

Only some destructive \`samsa\` commands ask for confirmation, and only on a terminal, never in a script.

| Commands | Confirmation | \`--dry-run\` |
| --- | --- | --- |
| \`topic delete\`, \`group delete\`, \`transaction abort\`, \`user delete\`, \`token expire\`, \`cluster upgrade\`, \`cluster downgrade\`, \`partition elect --unclean\`, \`partition reassign\` to fewer replicas | They ask on a terminal, unless you pass \`--yes\`. Without a terminal they proceed. | yes |
| \`group reset\` | It asks on a terminal, unless you pass \`--execute\`. Without a terminal it changes nothing unless you pass \`--execute\`. | yes |
| \`topic trim\`, \`balance\`, \`broker demote\` | They ask on a terminal, unless you pass \`--yes\`. Without a terminal they fail unless you pass \`--yes\`. | yes |
| \`log repair\` | It never asks, and changes nothing unless you pass \`--yes\`. | the default |
| \`broker fill\`, \`broker empty\`, any other \`partition reassign\`, \`topic alter\`, \`config alter\`, \`quota set\`, \`quota delete\`, \`partition elect\` without \`--unclean\` | None: they take effect immediately. | yes |
| \`acl delete\`, \`user set\`, \`broker unregister\`, \`controller remove\`, \`balance resume\`, \`balance cancel\` | None: they take effect immediately. | no |

## Connecting to a secured cluster

To connect \`samsa\` to a secured cluster, pass a client properties file with \`--command-config FILE\` or
\`SAMSA_COMMAND_CONFIG\`. It has Kafka's format:

\`\`\`properties
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=ca.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="secret";
\`\`\`

From a \`--command-config\` file, commands read only \`security.protocol\`, [\`ssl.*\`](security/keystores.md),
\`sasl.*\`, \`client.id\` and \`bootstrap.servers\`. For settings such as \`acks\` or \`group.id\`, use the command's
options. \`samsa dev --tls --user alice\` starts a secured node and writes a sample file.

## Running a service

\`samsa bridge\` runs the [HTTP Bridge](bridge.md), and \`samsa exporter\` the [Prometheus exporter](exporter.md).
\`samsa dev --with bridge,exporter\` runs both beside a development broker. A service reads these sources, and later ones
override earlier ones:

1. The \`--config-file\`.
2. Environment variables: \`SAMSA_BRIDGE_HTTP_PORT\` sets the bridge's \`http.port\`. A variable may also be named exactly
   like its key.
3. \`-b\` and the exporter's flags.
4. \`-o key=value\`.

| Topic | Behaviour |
| --- | --- |
| Client properties | The Java client's properties take the prefix \`kafka.\`, as in \`kafka.security.protocol\`. \`kafka.admin.\`, \`kafka.producer.\` and \`kafka.consumer.\` override them for one client. |
| Unsupported properties | A property that would change the result is an error: \`partitioner.class\`, \`interceptor.classes\`, \`transactional.id\`, \`group.instance.id\`, serializers. Tuning that has no effect is logged once, and an unknown key gets a warning. |
| Secrets | A value can use Kafka's file, directory and environment config providers. These need no declaration: \`\${strimzienv:VARIABLE}\`, \`\${strimzifile:PATH:KEY}\`, \`\${strimzidir:DIRECTORY:FILE}\`. |
| Readiness | A service starts even if the cluster is unreachable. Once it listens, it logs \`ready\` and writes the \`--ready-file\`, with \`pid\`, \`url\` and the bridge's \`managementUrl\`. The ready file of \`samsa dev\` has these URLs in \`services.bridge\` and \`services.exporter\`. |
| Exit code | 0 after SIGTERM or Ctrl-C, 1 for an invalid setting or a port in use, 2 for a usage error. |

## Equivalents of Kafka's tools

| Kafka | Samsa |
| --- | --- |
| \`kafka-topics --create --topic t --partitions 3\` | \`samsa topic create t --partitions 3\` |
| \`kafka-topics --describe --under-replicated-partitions\` | \`samsa topic describe --under-replicated-partitions\` |
| \`kafka-configs --alter --topic t --add-config k=v\` | \`samsa config alter --topic t k=v\` |
| \`kafka-configs --alter --user u --add-config producer_byte_rate=N\` | \`samsa quota set --user u producer_byte_rate=N\` |
| \`kafka-delete-records\` | \`samsa topic trim t --partition 0 --to-offset N\` |
| \`kafka-reassign-partitions --execute --reassignment-json-file f\` | \`samsa partition reassign --from-file f\` |
| \`kafka-delegation-tokens --create\`, \`--describe\`, \`--renew\`, \`--expire\` | \`samsa token create\`, \`list\`, \`renew\`, \`expire\` |
| \`kafka-consumer-groups --describe --group g\` | \`samsa group describe g\` |
| \`kafka-consumer-groups --reset-offsets --group g --topic t --to-earliest --execute\` | \`samsa group reset g --topic t --to-earliest --execute\` |
| \`kafka-transactions list\`, \`describe\`, \`find-hanging\`, \`abort\` | \`samsa transaction list\`, \`describe\`, \`find-hanging\`, \`abort\` |
| \`kafka-transactions forceTerminateTransaction --transactionalId id\` | \`samsa transaction abort id\` |
| \`kafka-console-producer\`, \`kafka-console-consumer\` | \`samsa produce\`, \`samsa consume\` |
| \`kafka-server-start server.properties\` | \`samsa broker start server.properties\` |
| \`kafka-storage format\`, \`kafka-dump-log\` | \`samsa storage format\`, \`samsa dump\` |
`

const foot = `
\`pnpm generate\` generates this page from the command declarations in \`packages/cli/src/commands/\`.
`

function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('<', '&lt;')
}

function rowsOf(rows: readonly (readonly [string, string])[]): string {
  return rows.map(([name, about]) => `| \`${cell(name.trim())}\` | ${cell(about)} |\n`).join('')
}

function commandText({ name, summary, usage, command, words, options }: DescribedCommand): string {
  // Omit the connection options here, because the generated manual lists them once, before the commands.
  const own = options.filter(({ section }) => section !== 'Connection')
  const rows = [...words, ...own.flatMap((section) => section.rows)]
  const { notes, examples = [], json, jsonLines } = command
  const exampleLines = examples.map(({ line, about }) =>
    about === undefined ? line : `# ${about}\n${line}`,
  )
  return [
    `\n### samsa ${name}\n\n${summary.charAt(0).toUpperCase()}${summary.slice(1)}.\n`,
    `\n\`\`\`text\n${usage}\n\`\`\`\n`,
    rows.length === 0
      ? ''
      : `\n| Argument or option | Description |\n| --- | --- |\n${rowsOf(rows)}`,
    notes === undefined ? '' : `\n${notesText(notes)}`,
    examples.length === 0 ? '' : `\nExamples:\n\n\`\`\`text\n${exampleLines.join('\n')}\n\`\`\`\n`,
    jsonLines === undefined
      ? ''
      : `\nOutput with \`-o json\`, one object per line:\n\n\`\`\`jsonc\n${shapeText(jsonLines)}\n\`\`\`\n`,
    json === undefined
      ? ''
      : `\nOutput with \`-o json\`:\n\n\`\`\`jsonc\n${shapeText(json)}\n\`\`\`\n`,
  ].join('')
}

/** Converts a command's help notes to Markdown. A paragraph with indented lines becomes a code block. */
function notesText(notes: string): string {
  return notes
    .split(/\n\n/)
    .map((paragraph) =>
      /^ {2}/m.test(paragraph) ? `\`\`\`text\n${paragraph}\n\`\`\`\n` : `${cell(paragraph)}\n`,
    )
    .join('\n')
}

/**
 * Renders a command's JSON output format as an example with comments. The last argument is the separator before the
 * next field.
 */
function shapeText(
  shape: JsonShape<unknown>,
  indent: string = '',
  name: string = '',
  comma: string = '',
): string {
  const { type, about, example, fields = {}, item } = shape
  const comment = about === '' ? '' : ` // ${about}`
  const inner = `${indent}  `
  const isPlain = item !== undefined && item.fields === undefined && item.item === undefined
  if ((type !== 'object' && type !== 'list') || isPlain) {
    return `${indent}${name}${JSON.stringify(example)}${comma}${comment}`
  }
  const [open, close] = type === 'list' ? ['[', ']'] : ['{', '}']
  const entries = Object.entries(fields)
  const parts =
    type === 'list'
      ? [shapeText(item!, inner)]
      : entries.map(([key, field], index) =>
          shapeText(field, inner, `"${key}": `, index < entries.length - 1 ? ',' : ''),
        )
  return [`${indent}${name}${open}${comment}`, ...parts, `${indent}${close}${comma}`].join('\n')
}

/** Renders the manual: every command with its options, examples and JSON output. */
export function commandLinePage(commands: readonly DescribedCommand[]): string {
  const connection = commands
    .flatMap(({ options }) => options)
    .find(({ section }) => section === 'Connection')
  const common = `\nAll commands that connect to a broker accept these options:\n\n| Option | Description |\n| --- | --- |\n${rowsOf(connection?.rows ?? [])}`
  return [head, '\n## Commands\n', common, ...commands.map(commandText), foot].join('')
}
