/**
 * The bytes in which a record waits for its Parquet row group. Buffering bytes instead of objects makes an open S3
 * object's memory exact, and keeps no fetch response alive. The bytes are never stored, so their layout may change.
 */

const INITIAL_BYTES = 4096

export class RowWriter {
  #bytes = Buffer.allocUnsafeSlow(INITIAL_BYTES)
  #length = 0

  /** The bytes written since `reset`, which the next row overwrites. */
  get row(): Uint8Array {
    return this.#bytes.subarray(0, this.#length)
  }

  reset(): void {
    this.#length = 0
  }

  boolean(value: boolean): void {
    const at = this.#reserve(1)
    this.#bytes[at] = Number(value)
  }

  int32(value: number): void {
    const at = this.#reserve(4)
    this.#bytes.writeInt32LE(value, at)
  }

  int64(value: bigint): void {
    const at = this.#reserve(8)
    this.#bytes.writeBigInt64LE(value, at)
  }

  float64(value: number): void {
    const at = this.#reserve(8)
    this.#bytes.writeDoubleLE(value, at)
  }

  bytes(value: Uint8Array): void {
    this.int32(value.length)
    const at = this.#reserve(value.length)
    this.#bytes.set(value, at)
  }

  string(value: string): void {
    const length = Buffer.byteLength(value)
    this.int32(length)
    const at = this.#reserve(length)
    this.#bytes.write(value, at)
  }

  #reserve(length: number): number {
    const at = this.#length
    this.#length += length
    if (this.#length > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(this.#length, this.#bytes.length * 2))
      this.#bytes.copy(larger, 0, 0, at)
      this.#bytes = larger
    }
    return at
  }
}

export class RowReader {
  hasNegativeZero = false
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  boolean(): boolean {
    return this.#bytes[this.#advance(1)] === 1
  }

  int32(): number {
    return this.#bytes.readInt32LE(this.#advance(4))
  }

  int64(): bigint {
    return this.#bytes.readBigInt64LE(this.#advance(8))
  }

  float64(): number {
    const value = this.#bytes.readDoubleLE(this.#advance(8))
    if (Object.is(value, -0)) this.hasNegativeZero = true
    return value
  }

  bytes(): Buffer {
    const start = this.#advance(this.int32())
    return this.#bytes.subarray(start, this.#at)
  }

  string(): string {
    const start = this.#advance(this.int32())
    return this.#bytes.toString('utf8', start, this.#at)
  }

  #advance(length: number): number {
    this.#at += length
    return this.#at - length
  }
}
