import { crc32 } from 'node:zlib'
import { messageOf, type Uuid } from '@samsa/base'
import type { RemotePartition } from '../segments/types.ts'
import { decodeEvent, metadataPartitionOf, partitionKeyOf } from './events.ts'
import { PartitionSegments } from './partition-segments.ts'

export interface ShardId {
  readonly topicId: Uuid
  readonly partitionCount: number
  readonly partition: number
}

/** Identifies one record of the metadata topic. Records have random IDs and times, so it also identifies a history. */
export interface Bookmark extends ShardId {
  readonly offset: number
  readonly crc32: number
}

export const checksumOf = (value: Uint8Array | null): number => crc32(value ?? '')

/** The state that results from replaying one partition of the metadata topic, up to `position`. */
export class Shard {
  readonly id: ShardId
  readonly partitions: Map<string, PartitionSegments> = new Map()
  position = 0
  /** The leader epoch of the batch before `position`, with which the leader detects truncation. */
  lastEpoch = -1
  bookmark: Bookmark | undefined = undefined

  constructor(id: ShardId) {
    this.id = id
  }

  /** For a partition without records, returns an empty entry that is not kept. */
  segmentsOf(partition: RemotePartition): PartitionSegments {
    return this.partitions.get(partitionKeyOf(partition)) ?? new PartitionSegments(partition)
  }

  /** Creates the entry if the partition has none. */
  entryOf(partition: RemotePartition): PartitionSegments {
    const key = partitionKeyOf(partition)
    let entry = this.partitions.get(key)
    if (entry === undefined) this.partitions.set(key, (entry = new PartitionSegments(partition)))
    return entry
  }

  /** Returns the partition that the record is about, if any, or why it cannot be decoded. */
  replay(offset: number, value: Uint8Array | null): PartitionSegments | string | undefined {
    this.bookmark = { ...this.id, offset, crc32: checksumOf(value) }
    let event
    try {
      event = decodeEvent(value ?? new Uint8Array())
    } catch (error) {
      return messageOf(error)
    }
    if (event === undefined) return undefined
    // After partitions were added to the topic, the later records of a partition are elsewhere.
    if (metadataPartitionOf(event.value, this.id.partitionCount) !== this.id.partition)
      return undefined
    const entry = this.entryOf(event.value)
    entry.replay(event)
    return entry
  }
}
