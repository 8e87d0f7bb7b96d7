/** The baselines: a producer and a consumer of whole batches, which neither encode nor decode records. */
import { randomBytes } from 'node:crypto'
import { open } from 'node:fs/promises'
import { BatchReader, type KnownTopic, Producer, type ProducerOptions } from '@samsa/client'
import { buildBatch } from '@samsa/protocol'

const BYTES_PER_CALL = 4 * 1024 * 1024
const BATCHES_PER_CALL = 2000
const POLL_MS_MAX = 30_000

export function buildSample({ tools }: ProducerOptions, recordCount: number): Uint8Array {
  const buildRecord = () => ({ key: null, value: randomBytes(1000), timestamp: Date.now() })
  return buildBatch(tools, {}, Array.from({ length: recordCount }, buildRecord))
}

/** Sends copies of a batch to the partitions in turn. */
export async function produceCopies(
  client: ProducerOptions,
  topics: readonly KnownTopic[],
  sample: Uint8Array,
  count: number,
): Promise<void> {
  await using producer = new Producer(client)
  const targets = topics.flatMap(listTargets)
  const length = Math.min(BATCHES_PER_CALL, Math.ceil(BYTES_PER_CALL / sample.length))
  let sent = 0
  const send = async (): Promise<void> => {
    const copies = Array.from({ length }, () => sample.slice())
    while (sent < count) {
      const some = copies.slice(0, count - sent)
      await producer.sendBatches(
        some.map((bytes) => ({ ...targets[sent++ % targets.length]!, bytes })),
      )
    }
  }
  await Promise.all([send(), send()])
}

/** Like a backup, it returns only once the file is on the disk. */
export async function consumeToFile(
  client: ProducerOptions,
  topic: KnownTopic,
  count: number,
  path: string,
): Promise<void> {
  await using file = await open(path, 'w')
  const reader = new BatchReader(client)
  try {
    await reader.seek(listTargets(topic).map((it) => ({ ...it, offset: 0, lastEpoch: -1 })))
    for (let read = 0; read < count;) {
      const fetched = await reader.poll(POLL_MS_MAX)
      if (fetched.length === 0) throw new Error(`read only ${read} of ${count} batches`)
      const batches = fetched.flatMap((it) => it.batches.map(({ batchBytes }) => batchBytes))
      await file.writev(batches)
      read += batches.length
      reader.recycle(fetched)
    }
    await file.sync()
  } finally {
    reader.close()
  }
}

const listTargets = ({ name, topicId, partitions }: KnownTopic) =>
  partitions.map(({ partition }) => ({ topic: name, topicId, partition }))
