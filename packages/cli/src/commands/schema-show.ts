import { command, type Command, ExitCode } from '../frame/command.ts'
import { flag, integer, optionalWord } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, nullable, number, object, string } from '../frame/shape.ts'
import { formatPairs } from '../frame/table.ts'
import { UsageError } from '../frame/usage-error.ts'
import { parseSubjectVersion, registryOptions, type SubjectVersion } from '../schemas/options.ts'
import type { SchemaRegistry } from '../schemas/schema-registry.ts'
import { withRegistry } from '../schemas/with-registry.ts'

const json = object('', {
  subject: nullable(string('null with --id', 'orders-value')),
  version: nullable(number('null with --id', 2)),
  versions: list("the subject's versions that are not deleted", number('', 1)),
  level: nullable(string("the subject's compatibility level; null with --id", 'BACKWARD')),
  id: number('the schema ID, which records carry', 7),
  format: string('AVRO, JSON or PROTOBUF', 'AVRO'),
  uses: list(
    'all versions that have this ID',
    object('', { subject: string('', 'orders-value'), version: number('', 2) }),
  ),
  references: list(
    '',
    object('', {
      name: string('', 'shop.Address'),
      subject: string('', 'shop.Address'),
      version: number('', 1),
    }),
  ),
  schema: string('the stored text', '"string"'),
})

type Shown = (typeof json)['example']

export const schemaShowCommand: Command = command({
  words: {
    subject: optionalWord('SUBJECT[:VERSION]', 'the subject, and a version other than the latest'),
  },
  options: {
    id: integer({ value: 'ID', about: 'show the schema with this ID instead' }, 0, 2 ** 31 - 1),
    raw: flag({ about: 'print only the schema, as it is stored' }),
    ...outputOption,
    ...registryOptions,
  },
  examples: [
    { line: 'samsa schema show orders-value' },
    { line: 'samsa schema show orders-value:1 --raw >order.avsc' },
    { line: 'samsa schema show --id 7' },
  ],
  json,

  async run({ words, options, terminal }) {
    if ((words.subject === undefined) === (options.id === undefined))
      throw new UsageError('Specify either SUBJECT or --id.')
    const wanted = options.id ?? parseSubjectVersion(words.subject!)
    const shown = await withRegistry(options, (registry) => readShown(registry, wanted))
    const { formatSchema } = await import('@samsa/serde/format-schema')
    await show(terminal, options.output, json, shown, ({ schema }) =>
      options.raw
        ? schema.replace(/\n?$/, '\n')
        : `${formatFacts(shown)}\n${formatSchema(shown.format, schema)}`,
    )
    return ExitCode.done
  },
})

async function readShown(
  registry: SchemaRegistry,
  wanted: SubjectVersion | number,
): Promise<Shown> {
  if (typeof wanted === 'number') {
    const { format, references, text } = await registry.getById(wanted)
    const uses = await registry.listUses(wanted)
    const none = { subject: null, version: null, versions: [], level: null }
    return { ...none, id: wanted, format, uses, references, schema: text }
  }
  const { subject, version, id, format, references, text } = await registry.getVersion(wanted)
  const [versions, { level }, uses] = await Promise.all([
    registry.listVersions(subject, false),
    registry.getRules(subject),
    registry.listUses(id, subject),
  ])
  return { subject, version, versions, level, id, format, uses, references, schema: text }
}

function formatFacts({
  subject,
  version,
  versions,
  level,
  id,
  format,
  uses,
  references,
}: Shown): string {
  const isDeleted = version !== null && !versions.includes(version)
  const others = uses.filter((use) => use.subject !== subject || use.version !== version)
  const pairs: (readonly [string, string])[] = [
    ['Subject', subject ?? ''],
    ['Version', version === null ? '' : `${version}${isDeleted ? ' (soft-deleted)' : ''}`],
    ['All versions', versions.length > 1 || isDeleted ? versions.join(', ') : ''],
    ['Compatibility', level ?? ''],
    ['ID', String(id)],
    ['Format', format],
    [
      subject === null ? 'Used by' : 'Also used by',
      others.map((it) => `${it.subject}:${it.version}`).join(', '),
    ],
    ...references.map((it) => ['Reference', `${it.name} = ${it.subject}:${it.version}`] as const),
  ]
  return formatPairs(pairs.filter(([, fact]) => fact !== ''))
}
