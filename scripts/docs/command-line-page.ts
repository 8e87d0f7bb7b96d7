import type { DescribedCommand, Shape } from '@samsa/cli/commands'

export const COMMAND_LINE_PAGE = 'docs/command-line.md'

const head = `# The command line

One program, \`samsa\`, starts nodes and administers clusters, Apache Kafka's too. In a checkout it is
\`npx -y pnpm@12 samsa\`. \`samsa COMMAND --help\` says what this page says; a mistyped command or option names the
nearest one.

| | |
| --- | --- |
| address | \`-b HOST:PORT\`, several with commas; else \`SAMSA_BOOTSTRAP_SERVERS\` or \`KAFKA_BOOTSTRAP_SERVERS\`, else \`bootstrap.servers\` of \`--command-config\`, else \`localhost:9092\` |
| output | data on stdout, everything else on stderr; \`-o json\` prints one document of the shape below, to which fields may be added |
| exit code | 0 done, 1 failed (what could be done is done), 2 not understood |
| care | on a terminal you are asked before something is deleted or moved, unless you say \`--yes\`; \`--dry-run\` only shows what would happen |
| names with a dash in front | behind \`--\` or \`=\`: \`samsa topic describe -- -orders\`, \`--topic=-orders\` |
| completion | \`source <(samsa completion bash)\`, the same with \`zsh\`; fish: \`samsa completion fish \\| source\` |
| paths | relative to where you stand, also through pnpm |

## Secured clusters

\`--command-config FILE\`, or \`SAMSA_COMMAND_CONFIG\`, names the file that Kafka's own tools take:

\`\`\`properties
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=ca.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="secret";
\`\`\`

Commands read \`security.protocol\`, [\`ssl.*\`](security/keystores.md), \`sasl.*\`, \`client.id\` and \`bootstrap.servers\` from it.
Other keys, such as \`acks\` or \`group.id\`, are skipped: use the commands' options. \`samsa dev --tls --user alice\` starts a
node to try it on, and writes such a file.

## Coming from Kafka's tools

| Kafka | Samsa |
| --- | --- |
| \`kafka-topics --create --topic t --partitions 3\` | \`samsa topic create t --partitions 3\` |
| \`kafka-topics --describe --under-replicated-partitions\` | \`samsa topic describe --under-replicated-partitions\` |
| \`kafka-configs --alter --topic t --add-config k=v\` | \`samsa config alter --topic t k=v\` |
| \`kafka-consumer-groups --describe --group g\` | \`samsa group describe g\` |
| \`kafka-consumer-groups --reset-offsets --group g --topic t --to-earliest --execute\` | \`samsa group reset g --topic t --to-earliest --execute\` |
| \`kafka-console-producer\`, \`kafka-console-consumer\` | \`samsa produce\`, \`samsa consume\` |
| \`kafka-server-start server.properties\` | \`samsa broker start server.properties\` |
| \`kafka-storage format\`, \`kafka-dump-log\` | \`samsa storage format\`, \`samsa dump\` |
`

const foot = `
This page is made from the commands in \`packages/cli/src/commands/\` by \`pnpm generate\`.
`

function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('<', '&lt;')
}

function rowsOf(rows: readonly (readonly [string, string])[]): string {
  return rows.map(([name, about]) => `| \`${cell(name.trim())}\` | ${cell(about)} |\n`).join('')
}

function commandText({ name, summary, usage, command, words, options }: DescribedCommand): string {
  // What all commands that ask brokers have is told once.
  const own = options.filter(({ section }) => section !== 'Connection')
  const rows = [...words, ...own.flatMap((section) => section.rows)]
  const { notes, examples = [], json, jsonLines } = command
  return [
    `\n### samsa ${name}\n\n${summary.charAt(0).toUpperCase()}${summary.slice(1)}.\n`,
    `\n\`\`\`text\n${[usage, ...examples.map(({ line }) => line)].join('\n')}\n\`\`\`\n`,
    rows.length === 0 ? '' : `\n| | |\n| --- | --- |\n${rowsOf(rows)}`,
    notes === undefined ? '' : `\n${notesText(notes)}`,
    jsonLines === undefined
      ? ''
      : `\n\`-o json\`, a line for each:\n\n\`\`\`jsonc\n${shapeText(jsonLines)}\n\`\`\`\n`,
    json === undefined ? '' : `\n\`-o json\`:\n\n\`\`\`jsonc\n${shapeText(json)}\n\`\`\`\n`,
  ].join('')
}

/** Lines that stand two columns in are shown as they are. */
function notesText(notes: string): string {
  return notes
    .split(/\n\n/)
    .map((paragraph) =>
      /^ {2}/m.test(paragraph) ? `\`\`\`text\n${paragraph}\n\`\`\`\n` : `${cell(paragraph)}\n`,
    )
    .join('\n')
}

/** An example with what its parts mean; `comma` stands behind it where another part follows. */
function shapeText(
  shape: Shape<unknown>,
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

/** Every command, with its options and what it prints for programs. */
export function commandLinePage(commands: readonly DescribedCommand[]): string {
  const connection = commands
    .flatMap(({ options }) => options)
    .find(({ section }) => section === 'Connection')
  const common = `\nCommands that ask brokers all take\n\n| | |\n| --- | --- |\n${rowsOf(connection?.rows ?? [])}`
  return [head, '\n## Commands\n', common, ...commands.map(commandText), foot].join('')
}
