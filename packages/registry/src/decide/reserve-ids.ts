import {
  deletedIdRecord,
  type DeletedSchema,
  highestIdRecord,
  pinnedIdRecord,
  type SchemasRecord,
} from '../state/records.ts'
import { ID_MAX, RegistryState } from '../state/registry-state.ts'

export interface TopicHistory {
  /**
   * How many records of another registry compaction has removed unseen. Each may have held the highest ID of a
   * context, which clients can still have in their caches.
   */
  readonly unseenRecords: number
  /** The records of transactions that were aborted since the last commit. */
  readonly aborted: readonly {
    readonly offset: number
    readonly key: Uint8Array | null
    readonly value: Uint8Array | null
  }[]
}

/** Returns how many of `gaps` offsets without a committed record are neither aborted records nor their markers. */
export function countUnseen(gaps: number, aborted: readonly { readonly offset: number }[]): number {
  const markers = aborted.filter(({ offset }, at) => aborted[at + 1]?.offset !== offset + 1)
  return Math.max(0, gaps - aborted.length - markers.length)
}

/**
 * Returns the records that a new writer must commit first, so that no ID is assigned that a client or another registry
 * may know. That includes the ID of an aborted registration, because Confluent's registry reads uncommitted records.
 * They also pin the IDs that have had two schemas, and complete the deletions that compaction could undo.
 */
export function decideReservations(
  state: RegistryState,
  { unseenRecords, aborted }: TopicHistory,
): readonly SchemasRecord[] {
  const uncommitted = new RegistryState()
  for (const { key, value, offset } of aborted) uncommitted.replay(key, value, offset)
  const records: SchemasRecord[] = []
  for (const context of new Set([...state.spaces.keys(), ...uncommitted.spaces.keys()])) {
    const [space, other] = [state.spaces.get(context), uncommitted.spaces.get(context)]
    const taken = new Map<number, DeletedSchema>()
    // The references of these schemas may have changed since, so one that has any matches no import.
    for (const [id, { digest, guid }] of [
      ...(space?.unrecorded ?? []),
      ...(other?.unrecorded ?? []),
    ])
      taken.set(id, { digest, guid, resolvedDigest: digest })
    for (const { id, content } of other?.entries() ?? [])
      taken.set(id, state.describeDeleted(context, content))
    for (const [id, schema] of taken) {
      if (space?.get(id) === undefined) records.push(deletedIdRecord(context, id, schema))
    }
    for (const id of space?.contested ?? []) {
      const entry = space!.get(id)
      if (entry !== undefined) records.push(pinnedIdRecord(context, id, entry.content))
    }
    if (unseenRecords === 0) continue
    const highestId = Math.min(ID_MAX, (space?.highestId ?? 0) + unseenRecords)
    records.push(highestIdRecord(context, highestId))
  }
  return [...records, ...state.leftoverKeys.values().flatMap((key) => state.tombstonesOf(key))]
}
