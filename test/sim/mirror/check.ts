import type { ConsumedRecord } from '@samsa/client'

/** What was written to one partition of an original topic. */
export interface Written {
  /** The position of each committed record, by its signature. */
  readonly ranks: ReadonlyMap<string, number>
  /** The records that compaction cannot have removed. */
  readonly required: readonly string[]
}

/**
 * - `exact`: no record is repeated, and the order is kept.
 * - `replays`: records may be repeated, but first appear in order.
 * - `any`: records may be repeated and reordered.
 */
export type Strictness = 'exact' | 'replays' | 'any'

/** Returns all that a copy must preserve. Each record has a unique header. */
export function signatureOf(
  record: Pick<ConsumedRecord, 'headers' | 'key' | 'timestamp' | 'value'>,
): string {
  const text = (bytes: Uint8Array | null): string =>
    bytes === null ? '(null)' : Buffer.from(bytes).toString()
  const headers = record.headers.map(({ key, value }) => `${text(key)}=${text(value)}`)
  return `${headers.join()} ${text(record.key)} ${record.timestamp} ${text(record.value)}`
}

/** Throws if a copy, or what a group has consumed, breaks a guarantee. Returns the number of repeated records. */
export function checkRecords(
  what: string,
  { ranks, required }: Written,
  found: readonly string[],
  strictness: Strictness,
): number {
  const seen = new Set<string>()
  let lastRank = -1
  for (const record of found) {
    const rank = ranks.get(record)
    if (rank === undefined) throw new Error(`${what} has an aborted or changed record: ${record}`)
    if (seen.has(record)) {
      if (strictness === 'exact') throw new Error(`${what} repeats ${record}`)
      continue
    }
    if (rank < lastRank && strictness !== 'any') throw new Error(`${what} reorders ${record}`)
    seen.add(record)
    lastRank = rank
  }
  const lost = required.filter((record) => !seen.has(record))
  if (lost.length > 0) throw new Error(`${what} lacks ${lost.length} records, first ${lost[0]}`)
  return found.length - seen.size
}
