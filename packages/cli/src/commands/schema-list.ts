import { forEachLimited } from '@samsa/base'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { flag, optionalWord } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, list, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import { registryOptions } from '../schemas/options.ts'
import type { SchemaRegistry } from '../schemas/schema-registry.ts'
import { withRegistry } from '../schemas/with-registry.ts'

const CONCURRENT_REQUESTS_MAX = 8

const json = list(
  'the subjects, sorted by name',
  object('', {
    subject: string('', 'orders-value'),
    format: string('AVRO, JSON or PROTOBUF', 'AVRO'),
    version: number('the latest version', 2),
    id: number("the latest version's schema ID", 7),
    isDeleted: boolean('true for a soft-deleted subject', false),
  }),
)

type Row = (typeof json)['example'][number]

export const schemaListCommand: Command = command({
  words: { prefix: optionalWord('PREFIX', 'list only the subjects that start with this') },
  options: {
    deleted: flag({ about: 'include soft-deleted subjects' }),
    ...outputOption,
    ...registryOptions,
  },
  examples: [
    { line: 'samsa schema list' },
    { line: 'samsa schema list orders --schema-registry http://registry:8081' },
  ],
  json,

  async run({ words, options, terminal }) {
    const rows = await withRegistry(options, (registry) =>
      listRows(registry, words.prefix ?? '', options.deleted),
    )
    if (rows.length === 0) terminal.printMessage('No subjects found.')
    await show(terminal, options.output, json, rows, (all) =>
      all.length === 0
        ? ''
        : table(
            ['SUBJECT', 'FORMAT', 'VERSION', 'ID', ...(options.deleted ? ['STATE'] : [])],
            all.map(({ subject, format, version, id, isDeleted }) => [
              subject,
              format,
              version,
              id,
              ...(options.deleted ? [isDeleted ? 'deleted' : 'live'] : []),
            ]),
          ),
    )
    return ExitCode.done
  },
})

async function listRows(
  registry: SchemaRegistry,
  prefix: string,
  includesDeleted: boolean,
): Promise<readonly Row[]> {
  const subjects = (await registry.listSubjects(includesDeleted)).filter((it) =>
    it.startsWith(prefix),
  )
  const listed = subjects.length > CONCURRENT_REQUESTS_MAX ? await registry.listLatest() : []
  const latest = new Map(listed.map((stored) => [stored.subject, stored]))
  const rows: Row[] = []
  await forEachLimited(subjects, CONCURRENT_REQUESTS_MAX, async (subject) => {
    let stored = latest.get(subject)
    let isDeleted = false
    if (stored === undefined) {
      const live = await registry.listVersions(subject, false)
      isDeleted = live.length === 0
      const version = (
        isDeleted && includesDeleted ? await registry.listVersions(subject, true) : live
      ).at(-1)
      if (version === undefined) return
      stored = await registry.getVersion({ subject, version })
    }
    rows.push({ subject, format: stored.format, version: stored.version, id: stored.id, isDeleted })
  })
  return rows.sort((one, other) => (one.subject < other.subject ? -1 : 1))
}
