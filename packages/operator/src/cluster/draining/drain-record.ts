/** Kafka does not say who has begun a move or set a cordon, so the operator records its own before. */
import type { Note } from '../cluster-note.ts'

export interface Drains {
  /** Brokers off which it moves partitions: should one stay after all, those moves are cancelled. */
  readonly emptied: readonly number[]
  /** Brokers with a cordon of its own. That outlives its broker, and is lifted for the next one with that id. */
  readonly cordoned: readonly number[]
}

export const noDrains: Drains = { emptied: [], cordoned: [] }

export class DrainRecord {
  readonly #note: Note<Drains>
  #drains: Drains

  constructor(note: Note<Drains>) {
    this.#note = note
    this.#drains = note.found
  }

  of(list: keyof Drains): readonly number[] {
    return this.#drains[list]
  }

  add(list: keyof Drains, ids: readonly number[]): Promise<void> {
    return this.#set(list, [...new Set([...this.of(list), ...ids])])
  }

  remove(list: keyof Drains, ids: readonly number[]): Promise<void> {
    const kept = this.of(list).filter((id) => !ids.includes(id))
    return this.#set(list, kept)
  }

  #set(list: keyof Drains, ids: readonly number[]): Promise<void> {
    this.#drains = { ...this.#drains, [list]: ids.toSorted((one, other) => one - other) }
    return this.#note.write(this.#drains)
  }
}
