import { formatCount } from '@samsa/base'
import type { Admin, TopicDescription } from '@samsa/client'
import { resolveTopics, regexOption, topicWords } from '../admin/resolve-topics.ts'
import { confirmationOptions, confirmOrThrow } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { fetchPartitionDetails } from '../admin/partition-details.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, number, object, string } from '../frame/shape.ts'

const json = list(
  'topics that were deleted, or would be with --dry-run',
  object('', {
    name: string('', 'orders'),
    partitions: number('number of partitions', 3),
    records: number('number of records in the topic', 1200),
  }),
)

type TopicToDelete = (typeof json)['example'][number]

const SCHEMAS_WARNING =
  'Warning: a schema registry keeps its schemas in _schemas. Without it, records with a schema cannot be read, and their schema IDs go to other schemas.'

export const topicDeleteCommand: Command = command({
  words: { topics: topicWords },
  options: {
    regex: regexOption,
    'if-exists': flag({ about: 'ignore topics that do not exist' }),
    ...confirmationOptions,
    ...outputOption,
    ...brokerOptions,
  },
  notes:
    'Deleting a topic permanently deletes its records. On a terminal the command asks for confirmation.',
  examples: [
    { line: 'samsa topic delete orders' },
    { line: "samsa topic delete -r 'test-.*' --dry-run" },
  ],
  json,

  async run({ words, options, terminal }) {
    const failures = new Failures()
    const isDryRun = options['dry-run']
    const deleted = await withAdmin(terminal, options, async (admin) => {
      const missing = options['if-exists'] ? new Failures() : failures
      const topics = await resolveTopics(admin, words.topics, options.regex, missing)
      const toDelete = await countRecords(admin, topics)
      if (toDelete.some(({ name }) => name === '_schemas')) terminal.printMessage(SCHEMAS_WARNING)
      if (isDryRun || toDelete.length === 0) return toDelete
      await confirmOrThrow(terminal, `Delete ${toDelete.map(topicText).join(', ')}?`, options.yes)
      const outcomes = await admin.deleteTopics(toDelete.map(({ name }) => name))
      return toDelete.filter(
        ({ name }) =>
          failures.take(`cannot delete topic ${name}`, outcomes.get(name)!) !== undefined,
      )
    })
    await show(terminal, options.output, json, deleted, (all) =>
      all
        .map((topic) =>
          isDryRun ? `Would delete ${topicText(topic)}.\n` : `Deleted topic ${topic.name}.\n`,
        )
        .join(''),
    )
    failures.throwAny()
    return ExitCode.done
  },
})

async function countRecords(
  admin: Admin,
  topics: readonly TopicDescription[],
): Promise<readonly TopicToDelete[]> {
  const details = await fetchPartitionDetails(admin, topics)
  return topics.map(({ name, partitions }) => {
    const records = partitions.map(({ partition }) => {
      const { startOffset, endOffset } = details(name, partition)
      return (endOffset ?? 0) - (startOffset ?? 0)
    })
    const sum = records.reduce((one, other) => one + other, 0)
    return { name, partitions: partitions.length, records: sum }
  })
}

function topicText({ name, partitions, records }: TopicToDelete): string {
  return `${name} (${formatCount(partitions, 'partition')}, ${formatCount(records, 'record')})`
}
