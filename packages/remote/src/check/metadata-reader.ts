import type { Uuid } from '@samsa/base'
import { type Admin, BatchReader, type ProducerOptions, valueOf } from '@samsa/client'
import { ErrorCode, records } from '@samsa/protocol'
import { decodeEvent, partitionKeyOf } from '../metadata/events.ts'
import type { PartitionSegments } from '../metadata/partition-segments.ts'
import { type Bookmark, checksumOf, Shard } from '../metadata/shard.ts'
import { METADATA_TOPIC } from '../metadata/types.ts'
import { TierError } from '../work/problems.ts'

const POLL_MS_DEFAULT = 60_000

/** Replays all of the metadata topic, as a client. */
export class MetadataReader {
  /** The IDs of the segments, and the keys of the deleted partitions, that the last `catchUp` read records of. */
  readonly changed: Set<Uuid | string> = new Set()
  /** One sentence for each record that cannot be decoded. */
  readonly problems: string[] = []
  readonly #admin: Admin
  readonly #client: ProducerOptions
  /** The checksums of the records that the bookmarks point to; undefined until they are read. */
  readonly #checksums: Map<string, number | undefined>
  #shards: Shard[] = []
  #startOffsets: readonly number[] = []

  constructor(admin: Admin, client: ProducerOptions, bookmarks: readonly Bookmark[] = []) {
    this.#checksums = new Map(bookmarks.map((it) => [`${it.partition}@${it.offset}`, undefined]))
    this.#admin = admin
    this.#client = client
  }

  partitions(): PartitionSegments[] {
    return this.#shards.flatMap((shard) => [...shard.partitions.values()])
  }

  /** Whether one of the constructor's bookmarks is from another history of this topic. */
  isForeign({ topicId, partition, offset, crc32 }: Bookmark): boolean {
    if (topicId !== this.#shards[0]?.id.topicId || offset < (this.#startOffsets[partition] ?? 0))
      return false
    return this.#checksums.get(`${partition}@${offset}`) !== crc32
  }

  /** Reads up to the current high watermarks. */
  async catchUp(): Promise<void> {
    this.changed.clear()
    const topic = METADATA_TOPIC
    const described = (await this.#admin.describeTopics([topic])).get(topic)!
    if (!described.ok && described.failure.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      throw new TierError(`The cluster has no topic ${topic}, so it has not used tiered storage.`)
    const { topicId, partitions } = valueOf(described)
    const lookUp = async (at: 'earliest' | 'latest'): Promise<number[]> =>
      (
        await this.#admin.listOffsets(partitions.map((_, partition) => ({ topic, partition, at })))
      ).map((outcome) => valueOf(outcome).offset)
    if (this.#shards.length === 0) {
      this.#startOffsets = await lookUp('earliest')
      this.#shards = this.#startOffsets.map((position, partition) =>
        Object.assign(new Shard({ topicId, partition, partitionCount: partitions.length }), {
          position,
        }),
      )
    }
    await this.#readTo(await lookUp('latest'))
  }

  async #readTo(ends: readonly number[]): Promise<void> {
    const { tools, operationMsMax = POLL_MS_DEFAULT } = this.#client
    const listBehind = (): Shard[] => this.#shards.filter((shard, at) => shard.position < ends[at]!)
    const reader = new BatchReader(this.#client)
    try {
      const topic = METADATA_TOPIC
      await reader.seek(
        listBehind().map(({ id, position: offset }) => ({ ...id, topic, offset, lastEpoch: -1 })),
      )
      while (listBehind().length > 0) {
        const fetched = await reader.poll(operationMsMax)
        if (fetched.length === 0) throw new TierError(`Timed out reading ${topic}.`)
        for (const { partition, batches, nextOffset, stop } of fetched) {
          if (stop?.kind === 'error') throw stop.error
          if (stop !== undefined)
            throw new TierError(`${topic}-${partition} is ${stop.kind} at offset ${nextOffset}.`)
          const shard = this.#shards[partition]!
          for (const batch of batches)
            for (const { offset, value } of records(batch, tools.compression))
              if (offset >= shard.position) this.#replay(shard, offset, value)
          shard.position = nextOffset
        }
      }
    } finally {
      reader.close()
    }
  }

  #replay(shard: Shard, offset: number, value: Uint8Array | null): void {
    const position = `${shard.id.partition}@${offset}`
    if (this.#checksums.has(position)) this.#checksums.set(position, checksumOf(value))
    const result = shard.replay(offset, value)
    if (typeof result === 'string')
      this.problems.push(`offset ${offset} of ${METADATA_TOPIC}-${shard.id.partition}: ${result}`)
    const event = typeof result === 'object' ? decodeEvent(value!) : undefined
    if (event === undefined) return
    this.changed.add(
      event.type === 'deletion' ? partitionKeyOf(event.value) : event.value.segmentId,
    )
  }
}
