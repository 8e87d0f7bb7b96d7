import { formatSize, isoTime } from '@samsa/base'
import { listStoredTopics } from '@samsa/remote/tools'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, nullable, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import { CREDENTIALS_NOTE, describeEmpty, storeWord, withStore } from '../tier/with-store.ts'

const json = list(
  'the topics in the store, sorted by name',
  object('', {
    topic: string('', 'orders'),
    topicId: string('tells apart topics that had the same name', 'vEjRWeJCrze9-3LoJh2VDQ'),
    partitions: number('number of partitions', 3),
    segments: number('number of complete segments', 12),
    sizeBytes: number('size of the segments in the store, in bytes', 83_021),
    writtenMs: nullable(
      number(
        'when a Samsa broker last described the topic, in milliseconds since 1970; null if none did',
        1_777_627_800_000,
      ),
    ),
  }),
)

export const tierListCommand: Command = command({
  words: { store: storeWord },
  options: outputOption,
  notes: `It needs no cluster. ${CREDENTIALS_NOTE}`,
  examples: [{ line: 'samsa tier list s3://kafka-tier/production' }],
  json,

  async run({ words, options, terminal }) {
    const found = await withStore(terminal, words.store, async (store) => {
      const stored = await listStoredTopics(store)
      if (stored.length === 0) terminal.printMessage(describeEmpty(store))
      return stored
    })
    const topics = found.map(({ writtenAs, ...it }) => {
      if (writtenAs !== it.topic)
        terminal.printMessage(
          `${it.topic} is the topic ${writtenAs} of a cluster with another prefix.`,
        )
      return { ...it, writtenMs: it.writtenMs ?? null }
    })
    const rows = topics.map((it) => [
      it.topic,
      it.topicId,
      it.partitions,
      it.segments,
      formatSize(it.sizeBytes),
      it.writtenMs === null ? null : isoTime(it.writtenMs),
    ])
    const titles = ['TOPIC', 'ID', 'PARTITIONS', 'SEGMENTS', '>SIZE', 'WRITTEN']
    await show(terminal, options.output, json, topics, () =>
      rows.length === 0 ? '' : table(titles, rows),
    )
    return ExitCode.done
  },
})
