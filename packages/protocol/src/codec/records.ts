import type { FileSpan } from '@samsa/base'

/**
 * Bytes that the codec passes through unparsed: record batches in Produce, Fetch, ShareFetch and FetchSnapshot, and the
 * request inside an Envelope. Decoding returns one view into the message's buffer, valid as long as that buffer is.
 * Encoding copies the bytes only if they are small.
 */
export interface Records {
  readonly pieces: readonly Uint8Array[]
  /** Total size of the record data, in memory and in a file. */
  readonly sizeBytes: number
  /** A file range that is sent after the in-memory buffers. Decoded messages never have one. */
  readonly span?: FileSpan | undefined
}

/** The records of a decoded request. Produce uses their position, and so needs no view for each partition. */
export class RecordsRange implements Records {
  readonly source: Uint8Array
  readonly start: number
  readonly sizeBytes: number

  constructor(source: Uint8Array, start: number, sizeBytes: number) {
    this.source = source
    this.start = start
    this.sizeBytes = sizeBytes
  }

  /** The records must be in one piece. Null counts as empty. */
  static of(records: Records | null): RecordsRange {
    if (records instanceof RecordsRange) return records
    const bytes = records?.pieces[0] ?? EMPTY_BYTES
    return new RecordsRange(bytes, 0, bytes.length)
  }

  get pieces(): readonly Uint8Array[] {
    return [this.source.subarray(this.start, this.start + this.sizeBytes)]
  }
}

/** Default value of a `records` field. */
export const EMPTY_RECORDS: Records = Object.freeze({ pieces: Object.freeze([]), sizeBytes: 0 })

/** Default value of a `bytes` field. Safe to share, because it is empty. */
export const EMPTY_BYTES: Uint8Array = new Uint8Array(0)

/** Wraps one buffer as `Records`. */
export function recordsOf(piece: Uint8Array): Records {
  return { pieces: [piece], sizeBytes: piece.byteLength }
}

/** Wraps several buffers, in order, as `Records`. */
export function recordsOfPieces(pieces: readonly Uint8Array[]): Records {
  let sizeBytes = 0
  for (const piece of pieces) sizeBytes += piece.byteLength
  return { pieces, sizeBytes }
}
