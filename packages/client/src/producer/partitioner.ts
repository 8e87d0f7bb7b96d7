import type { Random } from '@samsa/base'
import { partitionForKey } from '@samsa/protocol'
import type { KnownPartition } from '../cluster/cluster-metadata.ts'

/**
 * Picks a partition for records that specify none. Keyed records are hashed as in Kafka's clients. Others stick to
 * a random partition, preferably one with a leader, and switch after `stickyBytes` (a simple form of KIP-794).
 */
export class Partitioner {
  readonly #random: Random
  readonly #stickyBytes: number
  readonly #stickyByTopic: Map<string, { partition: number; bytesLeft: number }>

  constructor(random: Random, stickyBytes: number) {
    this.#random = random
    this.#stickyBytes = stickyBytes
    this.#stickyByTopic = new Map()
  }

  partitionOf(
    topic: string,
    key: Uint8Array | null,
    bytes: number,
    partitions: readonly KnownPartition[],
  ): number {
    if (key !== null) return partitionForKey(key, partitions.length)
    let sticky = this.#stickyByTopic.get(topic)
    if (sticky === undefined || sticky.bytesLeft <= 0 || !hasLeader(partitions[sticky.partition])) {
      sticky = { partition: this.#draw(partitions), bytesLeft: this.#stickyBytes }
      this.#stickyByTopic.set(topic, sticky)
    }
    sticky.bytesLeft -= bytes
    return sticky.partition
  }

  #draw(partitions: readonly KnownPartition[]): number {
    const drawn = this.#random.integer(partitions.length)
    if (hasLeader(partitions[drawn])) return drawn
    const led = partitions.filter(hasLeader)
    return led.length === 0 ? drawn : led[this.#random.integer(led.length)]!.partition
  }
}

function hasLeader(partition: KnownPartition | undefined): boolean {
  return partition !== undefined && partition.leaderId >= 0
}
