import { formatCount } from '@samsa/base'
import { topicWords } from '../admin/resolve-topics.ts'
import { Failures } from '../admin/failures.ts'
import { parseReplicaAssignment, parseConfigs } from '../admin/config-texts.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, integer, texts, valued } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, number, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'

const json = list(
  'topics that were created, or would be with --dry-run',
  object('', {
    name: string('', 'orders'),
    topicId: string('the topic ID', 'vEjRWeJCrze9-3LoJh2VDQ'),
    partitions: number('number of partitions', 3),
    replicationFactor: number('replicas per partition', 1),
  }),
)

export const topicCreateCommand: Command = command({
  words: { topics: topicWords },
  options: {
    partitions: integer(
      {
        short: 'p',
        value: 'N',
        about: 'number of partitions',
        without: "the broker's num.partitions",
      },
      1,
      2 ** 31 - 1,
    ),
    'replication-factor': integer(
      {
        short: 'r',
        value: 'N',
        about: 'replicas per partition',
        without: "the broker's default.replication.factor",
        elsewhere: ['replicas'],
      },
      1,
      2 ** 15 - 1,
    ),
    'replica-assignment': valued(
      {
        value: 'BROKERS',
        about:
          'the broker IDs for each partition, such as 1:2,2:3 for two partitions with two replicas each; replaces -p and -r',
      },
      parseReplicaAssignment,
    ),
    config: texts({
      short: 'c',
      value: 'KEY=VALUE',
      about: 'set a topic config',
      elsewhere: ['topic-config'],
    }),
    'if-not-exists': flag({ about: 'skip topics that already exist' }),
    'dry-run': flag({ about: 'have the broker validate the topics without creating them' }),
    ...outputOption,
    ...brokerOptions,
  },
  json,
  examples: [
    { line: 'samsa topic create orders payments --partitions 6' },
    { line: 'samsa topic create sessions -c cleanup.policy=compact -c retention.ms=86400000' },
  ],

  async run({ words, options, terminal }) {
    const { partitions, 'replication-factor': replicationFactor } = options
    const { 'replica-assignment': assignment, 'dry-run': validateOnly } = options
    if (assignment !== undefined && (partitions ?? replicationFactor) !== undefined) {
      throw new UsageError(
        '--replica-assignment cannot be used with --partitions or --replication-factor.',
      )
    }
    const topics = [...new Set(words.topics)].map((name) => ({
      name,
      configs: parseConfigs(options.config, '--config'),
      ...(partitions === undefined ? {} : { partitions }),
      ...(replicationFactor === undefined ? {} : { replicationFactor }),
      ...(assignment === undefined ? {} : { assignment }),
    }))
    const outcomes = await withAdmin(terminal, options, (admin) =>
      admin.createTopics(topics, { validateOnly }),
    )
    const failures = new Failures()
    const createdTopics: (typeof json)['example'][number][] = []
    for (const [name, outcome] of outcomes) {
      if (options['if-not-exists'] && alreadyExists(outcome)) {
        terminal.printMessage(`Topic ${name} already exists.`)
        continue
      }
      const created = failures.take(`cannot create topic ${name}`, outcome)
      if (created !== undefined) createdTopics.push({ name, ...created.value })
    }
    const [done, end] = validateOnly ? ['Would create', '; nothing was created'] : ['Created', '']
    await show(terminal, options.output, json, createdTopics, (all) =>
      all.map((topic) => `${done} topic ${topic.name}${formatLayout(topic)}${end}.\n`).join(''),
    )
    failures.throwAny()
    return ExitCode.done
  },
})

/** The broker returns -1 for both numbers unless the user may describe the topic's configs. */
function formatLayout({ partitions, replicationFactor }: (typeof json)['example'][number]): string {
  if (partitions < 0) return ''
  return ` with ${formatCount(partitions, 'partition')} and replication factor ${replicationFactor}`
}

function alreadyExists(outcome: { readonly ok: boolean; readonly failure?: object }): boolean {
  const { failure = {} } = outcome
  return 'errorName' in failure && failure.errorName === 'TOPIC_ALREADY_EXISTS'
}
