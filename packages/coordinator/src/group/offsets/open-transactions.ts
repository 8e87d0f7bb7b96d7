import type { SnapshotRegistry } from '../../runtime/snapshot-registry.ts'
import { TimelineMap } from '../../runtime/timeline-map.ts'
import type { StoredOffset } from '../group-records.ts'
import { LATEST, OffsetStore } from './offset-store.ts'

/**
 * Offsets written by open transactions, found when loading a log written by Apache Kafka. They take effect when a
 * commit marker ends the transaction.
 */
export class OpenTransactions {
  readonly #registry: SnapshotRegistry
  readonly #byProducer: TimelineMap<number, OffsetStore>

  constructor(registry: SnapshotRegistry) {
    this.#registry = registry
    this.#byProducer = new TimelineMap(registry)
  }

  set(
    producerId: number,
    groupId: string,
    topic: string,
    partition: number,
    stored: StoredOffset,
  ): void {
    let offsets = this.#byProducer.get(producerId)
    if (offsets === undefined) {
      offsets = new OffsetStore(this.#registry)
      this.#byProducer.set(producerId, offsets)
    }
    offsets.set(groupId, topic, partition, stored)
  }

  /** Deletes a partition's pending offsets from all open transactions. Called for an offset tombstone. */
  delete(groupId: string, topic: string, partition: number): void {
    for (const offsets of this.#byProducer.values()) offsets.delete(groupId, topic, partition)
  }

  isPending(groupId: string, topic: string, partition: number): boolean {
    for (const offsets of this.#byProducer.values()) {
      if (offsets.get(groupId, topic, partition, LATEST) !== undefined) return true
    }
    return false
  }

  hasGroup(groupId: string): boolean {
    for (const offsets of this.#byProducer.values()) if (offsets.hasOffsets(groupId)) return true
    return false
  }

  /** Iterates over a group's pending transactional offsets. */
  *entries(groupId: string): Iterable<{ readonly topic: string; readonly partition: number }> {
    for (const offsets of this.#byProducer.values()) yield* offsets.entries(groupId, LATEST)
  }

  /** Ends a transaction. Its offsets do not overwrite offsets that were committed later in the log. */
  end(producerId: number, isCommitted: boolean, offsets: OffsetStore): void {
    const pending = this.#byProducer.get(producerId)
    if (pending === undefined) return
    this.#byProducer.delete(producerId)
    if (!isCommitted) return
    for (const groupId of pending.groupIds()) {
      for (const { topic, partition, stored } of pending.entries(groupId, LATEST)) {
        const current = offsets.get(groupId, topic, partition, LATEST)
        if (current === undefined || current.recordOffset < stored.recordOffset) {
          offsets.set(groupId, topic, partition, stored)
        }
      }
    }
  }
}
