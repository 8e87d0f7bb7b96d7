import type { Random } from '@samsa/base'
import { partitionForKey } from '@samsa/protocol'
import type { KnownPartition } from '../cluster/cluster-metadata.ts'

/**
 * Picks a partition for records that specify none. Keyed records are hashed as in Kafka's clients. Others stick to
 * a random partition, preferably one with a leader, and switch after `stickyBytes` (a simple form of KIP-794).
 */
export class Partitioner {
  readonly #random: Random
  readonly #bytesPerTurn: number
  readonly #turns: Map<string, { partition: number; bytesLeft: number }>

  constructor(random: Random, bytesPerTurn: number) {
    this.#random = random
    this.#bytesPerTurn = bytesPerTurn
    this.#turns = new Map()
  }

  partitionOf(
    topic: string,
    key: Uint8Array | null,
    bytes: number,
    partitions: readonly KnownPartition[],
  ): number {
    if (key !== null) return partitionForKey(key, partitions.length)
    let turn = this.#turns.get(topic)
    if (turn === undefined || turn.bytesLeft <= 0 || !hasLeader(partitions[turn.partition])) {
      turn = { partition: this.#draw(partitions), bytesLeft: this.#bytesPerTurn }
      this.#turns.set(topic, turn)
    }
    turn.bytesLeft -= bytes
    return turn.partition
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
