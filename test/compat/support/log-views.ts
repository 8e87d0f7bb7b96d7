import { createHash } from 'node:crypto'
import { metadataApi, metadataRequest } from '@samsa/protocol'
import type { PlainClient, TopicName } from '../../support/plain-client.ts'

/** A partition's offsets and a hash of its contents, as a client reads them. */
export interface LogView {
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  /** Hash of the partition's batches up to the high watermark. */
  readonly sha256: string
}

export interface SizedTopic {
  readonly topic: TopicName
  readonly partitions: number
}

/** All topics of a broker, internal ones included. */
export async function allTopics(client: PlainClient): Promise<readonly SizedTopic[]> {
  const { topics } = await client.send(metadataApi, metadataRequest({ topics: null }))
  return topics.map(({ name, topicId, partitions }) => ({
    topic: { name: name ?? '', topicId },
    partitions: partitions.length,
  }))
}

/** Reads every partition of the topics. The result is keyed by `<topic>-<partition>`. */
export async function viewLogs(
  client: PlainClient,
  topics: readonly SizedTopic[],
): Promise<Record<string, LogView>> {
  const found: Record<string, LogView> = {}
  for (const { topic, partitions } of topics) {
    for (let index = 0; index < partitions; index++) {
      found[`${topic.name}-${index}`] = await viewLog(client, topic, index)
    }
  }
  return found
}

async function viewLog(client: PlainClient, topic: TopicName, index: number): Promise<LogView> {
  await client.waitForLeader(topic, index)
  const logStartOffset = await client.offsetAt(topic, index, -2n)
  const { highWatermark, lastStableOffset } = await client.fetch(topic, index, logStartOffset)
  const sha256 = createHash('sha256')
  let offset = logStartOffset
  while (offset < highWatermark) {
    const { records } = await client.fetch(topic, index, offset)
    sha256.update(records)
    offset = endOf(records)
  }
  return { logStartOffset, highWatermark, lastStableOffset, sha256: sha256.digest('hex') }
}

/** Returns the offset after the last batch. `records` must contain only complete batches. */
function endOf(records: Buffer): number {
  let end = -1
  for (let at = 0; at < records.length; at += 12 + records.readInt32BE(at + 8)) {
    end = Number(records.readBigInt64BE(at)) + records.readInt32BE(at + 23) + 1
  }
  if (end < 0) throw new Error('the fetch returned no records')
  return end
}
