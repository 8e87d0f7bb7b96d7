import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, list, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'

const json = list(
  'the topics, sorted by name',
  object('', {
    name: string('', 'orders'),
    topicId: string('the topic ID', 'vEjRWeJCrze9-3LoJh2VDQ'),
    partitions: number('number of partitions', 3),
    replicationFactor: number('replicas per partition', 1),
    isInternal: boolean('true for internal topics such as __consumer_offsets', false),
  }),
)

export const topicListCommand: Command = command({
  options: {
    internal: flag({ short: 'i', about: 'include internal topics such as __consumer_offsets' }),
    ...outputOption,
    ...brokerOptions,
  },
  json,

  async run({ options, terminal }) {
    const topics = await withAdmin(terminal, options, (admin) => admin.listTopics())
    const listed = topics
      .filter(({ isInternal }) => options.internal || !isInternal)
      .map(({ name, topicId, partitions, isInternal }) => ({
        name,
        topicId,
        partitions: partitions.length,
        replicationFactor: partitions[0]?.replicas.length ?? 0,
        isInternal,
      }))
    if (listed.length === 0) terminal.printMessage('No topics found.')
    await show(terminal, options.output, json, listed, (all) =>
      all.length === 0
        ? ''
        : table(
            ['TOPIC', 'PARTITIONS', 'REPLICAS'],
            all.map(({ name, partitions, replicationFactor }) => [
              name,
              partitions,
              replicationFactor,
            ]),
          ),
    )
    return ExitCode.done
  },
})
