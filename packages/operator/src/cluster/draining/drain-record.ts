/**
 * Tracks the reassignments and cordons that the operator started. Kafka does not store who started one, so the
 * operator records each before starting it.
 */
import type { StoredState } from '../stored-state.ts'

export interface Drains {
  /** Brokers being drained. If one is no longer to be removed, its reassignments are cancelled. */
  readonly emptied: readonly number[]
  /**
   * Brokers that the operator has cordoned, so that they get no new partitions. A cordon is a dynamic broker config
   * that remains after the broker is removed, so the operator clears it when a new broker reuses the ID.
   */
  readonly cordoned: readonly number[]
  /** True while the operator moves replicas in a cluster with a balancer, which must then start no execution. */
  readonly isMoving?: true | undefined
}

type BrokerList = 'emptied' | 'cordoned'

export const noDrains: Drains = { emptied: [], cordoned: [] }

export class DrainRecord {
  readonly #note: StoredState<Drains>
  #drains: Drains

  constructor(note: StoredState<Drains>) {
    this.#note = note
    this.#drains = note.found
  }

  of(list: BrokerList): readonly number[] {
    return this.#drains[list]
  }

  add(list: BrokerList, ids: readonly number[]): Promise<void> {
    return this.#set(list, [...new Set([...this.of(list), ...ids])])
  }

  remove(list: BrokerList, ids: readonly number[]): Promise<void> {
    const kept = this.of(list).filter((id) => !ids.includes(id))
    return this.#set(list, kept)
  }

  setMoving(isMoving: boolean): Promise<void> {
    this.#drains = { ...this.#drains, isMoving: isMoving || undefined }
    return this.#note.write(this.#drains)
  }

  #set(list: BrokerList, ids: readonly number[]): Promise<void> {
    this.#drains = { ...this.#drains, [list]: ids.toSorted((one, other) => one - other) }
    return this.#note.write(this.#drains)
  }
}
