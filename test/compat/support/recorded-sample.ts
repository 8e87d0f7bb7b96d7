import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'

interface Topic {
  readonly id: string
  readonly configs: Readonly<Record<string, string>>
  readonly partitions: readonly {
    readonly partition: number
    readonly replicas: readonly number[]
    readonly isr: readonly number[]
  }[]
}

interface Group {
  readonly offsets: Readonly<Record<string, { readonly offset: number; readonly metadata: string }>>
}

/**
 * What Apache Kafka's own clients reported about the cluster that the sample data directories came from, in the
 * format of `ClusterView`.
 */
export interface RecordedSample {
  readonly topics: readonly (readonly [topic: string, configs: readonly string[]])[]
  readonly partitions: readonly string[]
  readonly voters: readonly string[]
  readonly records: Readonly<Record<string, readonly string[]>>
  readonly offsets: Readonly<Record<string, readonly string[]>>
}

/** Reads the files that list the expected contents of a data directory recorded from Apache Kafka. */
export async function readRecordedSample(directory: string): Promise<RecordedSample> {
  const read = async (file: string): Promise<unknown> =>
    JSON.parse(await readFile(join(directory, file), 'utf8'))
  const { topics, quorum } = (await read('metadata.json')) as {
    readonly topics: Readonly<Record<string, Topic>>
    readonly quorum: { readonly voters: readonly string[] }
  }
  const groups = (await read('groups.json')) as Readonly<Record<string, Group>>
  return {
    topics: Object.entries(topics).map(([name, { id, configs }]) => [
      `Topic: ${name} TopicId: ${id}`,
      Object.entries(configs).map(([key, value]) => `${key}=${value}`),
    ]),
    partitions: Object.entries(topics).flatMap(partitionLines).toSorted(),
    voters: quorum.voters.map((voter) => voter.replace(':', ' ')),
    records: await recordsIn(directory),
    offsets: Object.fromEntries(
      Object.entries(groups).map(([groupId, { offsets }]) => [groupId, offsetLines(offsets)]),
    ),
  }
}

function partitionLines([name, { partitions }]: readonly [string, Topic]): readonly string[] {
  return partitions.map(
    ({ partition, replicas, isr }) =>
      `Topic: ${name} Partition: ${partition} Replicas: ${replicas.join(',')} ` +
      `Isr: ${isr.join(',')} Elr: LastKnownElr:`,
  )
}

function offsetLines(offsets: Group['offsets']): readonly string[] {
  return Object.entries(offsets).map(
    ([partition, { offset, metadata }]) =>
      `${partition.replace(/-(\d+)$/, ' $1')} ${offset} ${metadata}`,
  )
}

async function recordsIn(directory: string): Promise<RecordedSample['records']> {
  const suffix = '.jsonl'
  const files = (await readdir(directory)).filter((name) => name.endsWith(suffix))
  const records = files.map(async (name) => {
    const lines = (await readFile(join(directory, name), 'utf8')).trim().split('\n')
    const formatted = lines.map((line) => {
      const { offset, timestamp, key, value } = JSON.parse(line) as Record<string, string | number>
      return [offset, timestamp, key, value].join(' ')
    })
    return [name.slice(0, -suffix.length), formatted] as const
  })
  return Object.fromEntries(await Promise.all(records))
}
