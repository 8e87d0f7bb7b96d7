import type { Concurrency } from './options.ts'
import type { MoveType } from './progress.ts'

/** Counts the replica, log directory or leader moves in flight against their limits per broker and per cluster. */
export class Slots {
  readonly #perBroker: number
  readonly #used: Map<number, number>
  #free: number

  constructor(perBroker: number, perCluster: number, used?: ReadonlyMap<number, number>) {
    this.#perBroker = perBroker
    this.#used = new Map(used)
    this.#free = perCluster
  }

  /** How many more partition moves the concurrency limits allow, if each move involves every broker in `brokerIds`. */
  roomFor(brokerIds: readonly number[]): number {
    let room = this.#free
    for (const id of brokerIds) room = Math.min(room, this.#perBroker - (this.#used.get(id) ?? 0))
    return room
  }

  /** Counts a move as in flight even if it exceeds a concurrency limit, as another client's reassignment may. */
  add(brokerIds: readonly number[]): void {
    this.#free--
    for (const id of new Set(brokerIds)) this.#used.set(id, (this.#used.get(id) ?? 0) + 1)
  }

  tryAdd(brokerIds: readonly number[]): boolean {
    if (this.roomFor(brokerIds) < 1) return false
    this.add(brokerIds)
    return true
  }

  copy(): Slots {
    return new Slots(this.#perBroker, this.#free, this.#used)
  }
}

export type SlotsByType = Readonly<Record<MoveType, Slots>>

export function createSlots(limits: Concurrency): SlotsByType {
  return {
    replica: new Slots(limits.replicaMovesPerBroker, limits.replicaMovesPerCluster),
    directory: new Slots(limits.directoryMovesPerBroker, limits.directoryMovesPerCluster),
    leader: new Slots(limits.leaderMovesPerBroker, limits.leaderMovesPerCluster),
  }
}
