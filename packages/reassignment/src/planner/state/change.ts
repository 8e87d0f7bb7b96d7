import type { Placement } from './placement.ts'

export const TRANSFERS_MAX = 3

/** A replica, a partition's leadership, or both, going from one broker to another. */
export interface Transfer {
  /** The index of the replica that moves or, if only leadership moves, of the replica that becomes the leader. */
  slot: number
  partition: number
  from: number
  to: number
  /** Whether a replica moves and whether leadership moves, each as 1 or 0 so that loads can be multiplied by it. */
  replicas: number
  leaders: number
}

/**
 * Up to three replica moves or leader elections that goals accept or reject together. The optimizer tries millions of
 * such candidates, so it reuses one object for all of them.
 */
export class Change {
  readonly transfers: readonly Transfer[] = Array.from({ length: TRANSFERS_MAX }, emptyTransfer)
  length = 0
  readonly #placement: Placement

  constructor(placement: Placement) {
    this.#placement = placement
  }

  clear(): this {
    this.length = 0
    return this
  }

  /** Adds a replica move to the candidate change. If the replica is the leader, it also leads on its new broker. */
  move(slot: number, to: number): this {
    const { brokerOf } = this.#placement
    return this.#add(slot, brokerOf[slot]!, to, 1, this.#placement.isLeader(slot) ? 1 : 0)
  }

  /** Adds two steps to the candidate change: a follower becomes the leader, and the old leader's replica moves away. */
  moveAndElect(slot: number, to: number, follower: number): this {
    return this.elect(follower).#add(slot, this.#placement.brokerOf[slot]!, to, 1, 0)
  }

  elect(slot: number): this {
    const { brokerOf, leaderSlot, partitionOf } = this.#placement
    return this.#add(slot, brokerOf[leaderSlot[partitionOf[slot]!]!]!, brokerOf[slot]!, 0, 1)
  }

  copyFrom(other: Change): void {
    this.clear()
    for (let index = 0; index < other.length; index++) {
      const { slot, from, to, replicas, leaders } = other.transfers[index]!
      this.#add(slot, from, to, replicas, leaders)
    }
  }

  #add(slot: number, from: number, to: number, replicas: number, leaders: number): this {
    const transfer = this.transfers[this.length++]!
    transfer.slot = slot
    transfer.partition = this.#placement.partitionOf[slot]!
    transfer.from = from
    transfer.to = to
    transfer.replicas = replicas
    transfer.leaders = leaders
    return this
  }
}

function emptyTransfer(): Transfer {
  return { slot: 0, partition: 0, from: 0, to: 0, replicas: 0, leaders: 0 }
}
