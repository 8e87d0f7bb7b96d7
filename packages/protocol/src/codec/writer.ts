import { assert, copyBytes, type Piece, type Uuid } from '@samsa/base'
import { EncodeError } from './errors.ts'
import { textBytes, throwRange } from './limits.ts'
import type { Records } from './records.ts'
import type { UnknownTaggedField } from './tagged-field.ts'
import { UuidCache } from './uuid.ts'
import { CHUNK_BYTES, WriterChunk, type WriterChunks } from './writer-chunks.ts'

/** Record data smaller than this is copied into the writer's own buffer, which saves a separate socket write. */
export const RECORDS_COPY_BYTES_MAX = 8_192

const SHORT_TEXT_MAX = 48
const TWO_32 = 4_294_967_296
/** More elements than any message has, and still a small integer for V8. */
const UNLIMITED = 2 ** 29

/** Array elements that are yet to be encoded, and the number of pieces before them; see `fillGaps`. */
export interface Gap {
  readonly pieceIndex: number
  readonly items: readonly unknown[]
  readonly write: (writer: Writer, item: never, version: number) => void
  readonly version: number
}

export interface WriterOptions {
  /** Size of each write buffer; default 64 KiB. Use a small size if the writer encodes only one small message. */
  readonly chunkBytes?: number
  /** Supplies the write buffers, if the writer's owner releases the messages that it has sent. */
  readonly chunks?: WriterChunks
  /** Record data smaller than this is copied; default `RECORDS_COPY_BYTES_MAX`. */
  readonly copyBytesMax?: number
  /** Accept a bigint in any int64 field. Used only to check test vectors. */
  readonly isExact?: boolean
}

/**
 * Writes Kafka's primitive types, big endian, into chunks of memory that it owns. The result is a list of pieces:
 * slices of chunks, and large record buffers, which are not copied.
 *
 * Returned bytes are not overwritten unless they are released to `WriterChunks`: a chunk is filled front to back across
 * many messages, so pieces stay valid however long a socket takes to send them. One writer can encode any number of
 * messages in sequence.
 */
export class Writer {
  /** How many more array elements a response encodes before it leaves gaps. Each message starts without a limit. */
  allowance: number = UNLIMITED
  gaps: Gap[] | null = null
  #openTags = 0
  #current: WriterChunk
  #chunk: Buffer
  #view: DataView
  /** Cached length of the write buffer, which is cheaper to read than its `length` property. */
  #limit: number
  #position = 0
  /** Position in the write buffer of the first byte that is not yet in one of the message's pieces. */
  #start = 0
  #pieces: Piece[] = []
  /** Whether part of the message is a range of a file rather than bytes in memory. */
  #hasSpan = false
  #piecesBytes = 0
  /** The buffer and position of the current message's 4-byte size prefix; null unless `beginFrame` has reserved one. */
  #frameChunk: Buffer | null = null
  #frameAt = 0
  /** Cache of encoded UUIDs. It is created on first use, because many writers never write a UUID. */
  #uuids: UuidCache | null = null
  readonly #chunks: WriterChunks | undefined
  readonly #chunkBytes: number
  readonly #copyBytesMax: number
  readonly #isExact: boolean

  constructor(options?: WriterOptions) {
    this.#chunkBytes = options?.chunkBytes ?? CHUNK_BYTES
    this.#chunks = options?.chunks
    this.#current = this.#chunks?.take() ?? new WriterChunk(this.#chunkBytes)
    this.#chunk = this.#current.bytes
    this.#view = this.#current.view
    this.#limit = this.#chunk.length
    this.#copyBytesMax = options?.copyBytesMax ?? RECORDS_COPY_BYTES_MAX
    this.#isExact = options?.isExact ?? false
  }

  /** Bytes written since the last `finish` or `reset`. */
  get sizeBytes(): number {
    return this.#piecesBytes + this.#position - this.#start
  }

  /** Discards any unfinished message, and reserves a frame's 4-byte size prefix, which `finish` fills in. */
  beginFrame(): void {
    this.reset()
    this.#ensure(4)
    this.#frameChunk = this.#chunk
    this.#frameAt = this.#position
    this.#position += 4
  }

  /** Ends a message and returns its buffers. Use `finishPieces` if it includes a file range. */
  finish(): Uint8Array[] {
    assert(
      !this.#hasSpan,
      'a message that includes a file range must be ended with finishPieces(), not finish()',
    )
    return this.finishPieces() as Uint8Array[]
  }

  /** Ends the message and returns its buffers and file ranges, which the caller then owns. */
  finishPieces(): Piece[] {
    this.#frameChunk?.writeInt32BE(this.sizeBytes - 4, this.#frameAt)
    this.#endPiece()
    const pieces = this.#pieces
    this.#pieces = []
    this.reset()
    return pieces
  }

  /** Ends the message and returns it as one buffer. */
  finishBytes(): Uint8Array {
    const pieces = this.finish()
    const [first] = pieces
    return pieces.length === 1 && first !== undefined ? first : Buffer.concat(pieces)
  }

  /** Discards everything written since the last `finish`. Call it before a message, because the last may have failed. */
  reset(): void {
    if (this.#pieces.length > 0) this.#pieces = []
    this.#hasSpan = false
    this.#piecesBytes = 0
    this.#position = this.#start
    this.#frameChunk = null
    this.#openTags = 0
    this.allowance = UNLIMITED
    this.gaps = null
  }

  /** Leaves a gap for the elements from `from` on. Returns false in a tagged field, whose size must be known. */
  defer(items: readonly unknown[], from: number, write: Gap['write'], version: number): boolean {
    if (this.#openTags > 0) return false
    this.#endPiece()
    this.gaps ??= []
    // The array's length is already written, so the gap needs a copy that cannot change.
    this.gaps.push({ pieceIndex: this.#pieces.length, items: items.slice(from), write, version })
    return true
  }

  bool(value: boolean): void {
    this.#put8(value ? 1 : 0)
  }

  int8(value: number): void {
    if ((value << 24) >> 24 !== value) throwRange('int8', value)
    this.#put8(value)
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) throwRange('int16', value)
    this.#put16(value)
  }

  uint16(value: number): void {
    if ((value & 0xffff) !== value) throwRange('uint16', value)
    this.#put16(value)
  }

  int32(value: number): void {
    if ((value | 0) !== value) throwRange('int32', value)
    this.#put32(value)
  }

  uint32(value: number): void {
    if (value >>> 0 !== value) throwRange('uint32', value)
    this.#put32(value)
  }

  int64(value: number): void {
    if (!Number.isSafeInteger(value)) return this.#int64Beyond(value)
    this.#put32((value | 0) === value ? value >> 31 : (value - (value >>> 0)) / TWO_32)
    this.#put32(value)
  }

  int64Wide(value: bigint): void {
    if (BigInt.asIntN(64, value) !== value) throwRange('int64', value)
    this.#ensure(8)
    this.#view.setBigInt64(this.#position, value)
    this.#position += 8
  }

  float64(value: number): void {
    this.#ensure(8)
    this.#view.setFloat64(this.#position, value)
    this.#position += 8
  }

  uuid(value: Uuid): void {
    this.#ensure(16)
    this.#uuids ??= new UuidCache()
    this.#uuids.write(this.#view, this.#position, value)
    this.#position += 16
  }

  uvarint(value: number): void {
    this.#ensure(5)
    const chunk = this.#chunk
    let rest = value
    while (rest > 127) {
      chunk[this.#position++] = (rest & 127) | 128
      rest >>>= 7
    }
    chunk[this.#position++] = rest
  }

  /** Zigzag varint of a signed 32-bit number. */
  varint(value: number): void {
    this.uvarint(((value << 1) ^ (value >> 31)) >>> 0)
  }

  /** Unsigned varint of 0 … 2^64−1. */
  uvarlong(value: bigint): void {
    let rest = value
    for (; rest > 127n; rest >>= 7n) this.#put8(Number(rest & 127n) | 128)
    this.#put8(Number(rest))
  }

  /** Zigzag varint of a signed 64-bit number. */
  varlong(value: bigint): void {
    this.uvarlong(BigInt.asUintN(64, (value << 1n) ^ (value >> 63n)))
  }

  string(value: string): void {
    const length = value.length
    if (length <= SHORT_TEXT_MAX) {
      this.#ensure(2 + SHORT_TEXT_MAX)
      const at = this.#position
      if (this.#ascii(value, at + 2)) {
        this.#chunk[at] = 0
        this.#chunk[at + 1] = length
        return
      }
    }
    const size = textBytes(value)
    this.#put16(size)
    this.#utf8(value, size)
  }

  nullableString(value: string | null): void {
    if (value === null) this.#put16(-1)
    else this.string(value)
  }

  compactString(value: string): void {
    const length = value.length
    if (length <= SHORT_TEXT_MAX) {
      this.#ensure(1 + SHORT_TEXT_MAX)
      const at = this.#position
      if (this.#ascii(value, at + 1)) {
        this.#chunk[at] = length + 1
        return
      }
    }
    const size = textBytes(value)
    this.uvarint(size + 1)
    this.#utf8(value, size)
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.uvarint(0)
    else this.compactString(value)
  }

  /** Appends bytes that are already encoded. A message with a limited allowance does not copy large ones. */
  encoded(value: Uint8Array): void {
    const isLarge = value.byteLength > CHUNK_BYTES && this.allowance < UNLIMITED / 2
    if (isLarge && this.#openTags === 0) this.#refer(value)
    else this.#append(value)
  }

  bytes(value: Uint8Array): void {
    this.#put32(value.byteLength)
    this.encoded(value)
  }

  nullableBytes(value: Uint8Array | null): void {
    if (value === null) this.#put32(-1)
    else this.bytes(value)
  }

  compactBytes(value: Uint8Array): void {
    this.uvarint(value.byteLength + 1)
    this.encoded(value)
  }

  compactNullableBytes(value: Uint8Array | null): void {
    if (value === null) this.uvarint(0)
    else this.compactBytes(value)
  }

  records(value: Records): void {
    this.#put32(value.sizeBytes)
    this.#appendRecords(value)
  }

  nullableRecords(value: Records | null): void {
    if (value === null) this.#put32(-1)
    else this.records(value)
  }

  compactRecords(value: Records): void {
    this.uvarint(value.sizeBytes + 1)
    this.#appendRecords(value)
  }

  compactNullableRecords(value: Records | null): void {
    if (value === null) this.uvarint(0)
    else this.compactRecords(value)
  }

  /** Writes an array length; −1 means null. */
  array(count: number): void {
    this.#put32(count)
  }

  /** Writes a compact array length; −1 means null. */
  compactArray(count: number): void {
    this.uvarint(count + 1)
  }

  /** Starts writing a tagged field. Returns the position to pass to `endTag`. */
  beginTag(tag: number): number {
    this.#openTags++
    this.uvarint(tag)
    this.#ensure(1)
    this.#position++
    return this.#position - this.#start
  }

  /** Closes a tagged field by writing its size prefix. Shifts the value if the size needs more than one byte. */
  endTag(mark: number): void {
    const from = this.#start + mark
    const size = this.#position - from
    if (size > 127) {
      const shift = uvarintBytes(size) - 1
      this.#ensure(shift)
      const at = this.#start + mark
      this.#chunk.copyWithin(at + shift, at, at + size)
      this.#position = at - 1
      this.uvarint(size)
      this.#position += size
    } else {
      this.#chunk[from - 1] = size
    }
    this.#openTags--
  }

  /**
   * Writes unknown tagged fields, starting at the given index and stopping before `nextTag`. Returns the index of
   * the first one not written. The encoder calls this between known tagged fields to keep all tags in ascending
   * order.
   */
  unknownTags(fields: readonly UnknownTaggedField[], index: number, nextTag: number): number {
    let next = index
    for (; next < fields.length; next++) {
      const field = fields[next]!
      if (field.tag > nextTag) break
      if (field.tag === nextTag) {
        throw new EncodeError(
          `tagged field ${nextTag} is defined by the schema but also appears among the unknown tagged fields.`,
        )
      }
      this.uvarint(field.tag)
      this.uvarint(field.bytes.byteLength)
      this.#append(field.bytes)
    }
    return next
  }

  /** Writes the tagged fields of a structure that has only unknown ones. */
  onlyUnknownTags(fields: readonly UnknownTaggedField[] | null): void {
    if (fields === null) return this.#put8(0)
    this.uvarint(fields.length)
    this.unknownTags(fields, 0, Number.POSITIVE_INFINITY)
  }

  #put8(value: number): void {
    this.#ensure(1)
    this.#chunk[this.#position++] = value
  }

  #put16(value: number): void {
    this.#ensure(2)
    const chunk = this.#chunk
    const at = this.#position
    chunk[at] = value >> 8
    chunk[at + 1] = value
    this.#position = at + 2
  }

  /** Does not use `DataView`, whose methods V8 stops inlining for good after one deoptimization at the call. */
  #put32(value: number): void {
    this.#ensure(4)
    const chunk = this.#chunk
    const at = this.#position
    chunk[at] = value >> 24
    chunk[at + 1] = value >> 16
    chunk[at + 2] = value >> 8
    chunk[at + 3] = value
    this.#position = at + 4
  }

  /**
   * Writes an ASCII string at the given position and advances the write position. Returns false without advancing
   * if the string is not ASCII.
   */
  #ascii(value: string, at: number): boolean {
    const chunk = this.#chunk
    for (let index = 0; index < value.length; index++) {
      const code = value.charCodeAt(index)
      if (code > 127) return false
      chunk[at + index] = code
    }
    this.#position = at + value.length
    return true
  }

  #utf8(value: string, size: number): void {
    this.allowance -= size >>> 7
    this.#ensure(size)
    this.#chunk.write(value, this.#position, size, 'utf8')
    this.#position += size
  }

  #append(bytes: Uint8Array): void {
    this.allowance -= bytes.byteLength >>> 10
    this.#ensure(bytes.byteLength)
    copyBytes(bytes, this.#chunk, this.#position)
    this.#position += bytes.byteLength
  }

  #appendRecords(records: Records): void {
    const { pieces, span } = records
    for (let index = 0; index < pieces.length; index++) {
      const piece = pieces[index]!
      if (piece.byteLength < this.#copyBytesMax) this.#append(piece)
      else this.#refer(piece)
    }
    if (span === undefined) return
    this.#refer(span)
    this.#hasSpan = true
  }

  #refer(piece: Piece): void {
    this.#endPiece()
    this.#pieces.push(piece)
    this.#piecesBytes += piece.byteLength
  }

  /** Adds the bytes written since the last piece to the message. Writing continues in the same buffer. */
  #endPiece(): void {
    const size = this.#position - this.#start
    if (size === 0) return
    this.#pieces.push(this.#chunk.subarray(this.#start, this.#position))
    this.#current.holds++
    this.#piecesBytes += size
    this.#start = this.#position
  }

  #ensure(size: number): void {
    if (size > this.#limit - this.#position) this.#grow(size)
  }

  /**
   * Allocates a new write buffer and moves into it the bytes written since the last completed slice of the message.
   * Completed slices still point into the old buffer.
   */
  #grow(size: number): void {
    const chunks = this.#chunks
    // A tagged field must stay in one buffer until its size is written.
    if (chunks !== undefined && this.#openTags === 0) this.#endPiece()
    const written = this.#position - this.#start
    this.#current =
      chunks !== undefined && written + size <= CHUNK_BYTES
        ? chunks.take()
        : new WriterChunk(Math.max(this.#chunkBytes, 2 * (written + size)))
    const chunk = this.#current.bytes
    chunk.set(this.#chunk.subarray(this.#start, this.#position), 0)
    if (this.#frameChunk === this.#chunk && this.#frameAt >= this.#start) {
      this.#frameChunk = chunk
      this.#frameAt -= this.#start
    }
    chunks?.releaseBytes(this.#chunk)
    this.#chunk = chunk
    this.#view = this.#current.view
    this.#limit = chunk.byteLength
    this.#start = 0
    this.#position = written
  }

  #int64Beyond(value: unknown): void {
    if (this.#isExact && typeof value === 'bigint') this.int64Wide(value)
    else throwRange('int64 within 2^53-1', value)
  }
}

/** Creates a writer that accepts a bigint in any int64 field. Used only to check test vectors. */
export function exactWriter(): Writer {
  return new Writer({ isExact: true })
}

function uvarintBytes(value: number): number {
  let size = 1
  for (let rest = value >>> 7; rest > 0; rest >>>= 7) size++
  return size
}
