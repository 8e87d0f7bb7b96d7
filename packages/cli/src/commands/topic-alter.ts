import { formatCount } from '@samsa/base'
import type { Admin, TopicDescription } from '@samsa/client'
import { resolveTopics, regexOption, topicWords } from '../admin/resolve-topics.ts'
import { alterConfigs } from '../admin/alter-configs.ts'
import { Failures } from '../admin/failures.ts'
import { parseReplicaAssignment, formatConfigChanges, parseConfigs } from '../admin/config-texts.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, integer, texts, valued } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, map, number, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'

const json = list(
  'topics that were changed, or would be with --dry-run',
  object('', {
    name: string('', 'orders'),
    partitionsBefore: number('partition count before the change', 3),
    partitions: number('partition count after the change', 12),
    set: map('configs that were set', 'retention.ms', string('', '3600000')),
    deleted: list('configs that were deleted', string('', 'cleanup.policy')),
  }),
)

type Altered = (typeof json)['example'][number]

interface TopicChanges {
  readonly partitions: number | undefined
  readonly assignment: readonly (readonly number[])[] | undefined
  readonly set: Readonly<Record<string, string>>
  readonly remove: readonly string[]
  readonly validateOnly: boolean
}

export const topicAlterCommand: Command = command({
  words: { topics: topicWords },
  options: {
    partitions: integer(
      {
        short: 'p',
        value: 'N',
        about: 'new total number of partitions; the partition count cannot be decreased',
      },
      1,
      2 ** 31 - 1,
    ),
    'replica-assignment': valued(
      {
        value: 'BROKERS',
        about:
          'brokers for the new partitions, such as 1:2,2:3 for two partitions with two replicas each',
      },
      parseReplicaAssignment,
    ),
    config: texts({ short: 'c', value: 'KEY=VALUE', about: 'set a topic config' }),
    'delete-config': texts({
      value: 'KEY',
      about: "delete a topic config, which reverts it to the broker's default",
    }),
    regex: regexOption,
    'dry-run': flag({ about: 'have the broker validate the changes without applying them' }),
    ...outputOption,
    ...brokerOptions,
  },
  notes: `Adding partitions changes which partition a key maps to. If consumers rely on per-key ordering, create a new
topic instead.`,
  examples: [
    { line: 'samsa topic alter orders --partitions 12' },
    { line: 'samsa topic alter orders -c retention.ms=3600000 --delete-config cleanup.policy' },
  ],
  json,

  async run({ words, options, terminal }) {
    const wanted: TopicChanges = {
      partitions: options.partitions,
      assignment: options['replica-assignment'],
      set: parseConfigs(options.config, '--config'),
      remove: options['delete-config'].flatMap((keys) => keys.split(',')),
      validateOnly: options['dry-run'],
    }
    if (wanted.partitions === undefined && wanted.assignment !== undefined) {
      throw new UsageError(
        '--replica-assignment requires --partitions, the new total number of partitions.',
      )
    }
    if (wanted.partitions === undefined && formatConfigChanges(wanted.set, wanted.remove) === '') {
      throw new UsageError('specify what to change: --partitions, --config or --delete-config.')
    }
    const failures = new Failures()
    const altered = await withAdmin(terminal, options, async (admin) => {
      const topics = await resolveTopics(admin, words.topics, options.regex, failures)
      return alter(admin, topics, wanted, failures)
    })
    await show(terminal, options.output, json, altered, (all) => all.map(alteredText).join(''))
    if (wanted.validateOnly && altered.length > 0) terminal.printMessage('Nothing was changed.')
    failures.throwAny()
    return ExitCode.done
  },
})

/**
 * Partitions and configs are changed by separate requests, so for one topic either may fail while the other
 * succeeds.
 */
async function alter(
  admin: Admin,
  topics: readonly TopicDescription[],
  wanted: TopicChanges,
  failures: Failures,
): Promise<readonly Altered[]> {
  const { partitions, assignment, set, remove, validateOnly } = wanted
  const placed = assignment === undefined ? {} : { assignment }
  const grown =
    partitions === undefined
      ? undefined
      : await admin.createPartitions(
          topics.map(({ name }) => ({ name, partitions, ...placed })),
          { validateOnly },
        )
  const configured =
    formatConfigChanges(set, remove) === ''
      ? undefined
      : await alterConfigs(
          admin,
          topics.map(({ name }) => ({ type: 'topic', name, set, remove })),
          validateOnly,
        )
  return topics.flatMap(({ name, partitions: { length: before } }, index) => {
    const growth = grown?.get(name)
    const config = configured?.[index]
    const isGrown =
      growth !== undefined &&
      failures.take(`cannot add partitions to topic ${name}`, growth) !== undefined
    const isSet =
      config !== undefined && failures.take(`cannot configure topic ${name}`, config) !== undefined
    if (!isGrown && !isSet) return []
    return [
      {
        name,
        partitionsBefore: before,
        partitions: isGrown ? (partitions ?? before) : before,
        set: isSet ? set : {},
        deleted: isSet ? remove : [],
      },
    ]
  })
}

function alteredText({ name, partitionsBefore, partitions, set, deleted }: Altered): string {
  const changes = formatConfigChanges(set, deleted)
  return [
    partitions === partitionsBefore
      ? ''
      : `${name}: ${formatCount(partitions, 'partition')}, previously ${partitionsBefore}.\n`,
    changes === '' ? '' : `${name}: ${changes}.\n`,
  ].join('')
}
