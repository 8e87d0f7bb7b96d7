/** One traced call to an I/O interface, such as a disk write. */
export interface TraceEntry {
  readonly atUs: number
  readonly host: string
  /** The name of the I/O interface and its method, for example `disk.write`. */
  readonly call: string
  /** Checksum of the transferred bytes, or of the arguments that identify the call. */
  readonly checksum: number
}

/**
 * A running hash of all I/O calls in a simulation, in order. Two runs with the same seed must have the same hash;
 * otherwise something is nondeterministic. Individual entries are kept only on request.
 */
export class Trace {
  readonly #entries: TraceEntry[] | undefined
  readonly #words = new Map<string, number>()
  #hashHigh: number
  #hashLow: number
  #count = 0

  constructor(keepsEntries: boolean) {
    this.#entries = keepsEntries ? [] : undefined
    this.#hashHigh = 0x2545f491
    this.#hashLow = 0x4f6cdd1d
  }

  get count(): number {
    return this.#count
  }

  /** The hash of all I/O calls so far, as 16 hexadecimal digits. */
  get hash(): string {
    return hex8(this.#hashHigh) + hex8(this.#hashLow)
  }

  /** The individual traced calls. Empty unless the simulation was created with `keepsTrace`. */
  get entries(): readonly TraceEntry[] {
    return this.#entries ?? []
  }

  record(atUs: number, host: string, call: string, checksum: number): void {
    this.#count++
    this.#mix(atUs >>> 0)
    this.#mix(Math.floor(atUs / 2 ** 32))
    this.#mix(this.#wordOf(host))
    this.#mix(this.#wordOf(call))
    this.#mix(checksum)
    this.#entries?.push({ atUs, host, call, checksum })
  }

  #mix(word: number): void {
    // The halves stay signed, because V8 allocates an object for a larger integer.
    const high = Math.imul(this.#hashHigh ^ word, 0x85ebca6b)
    this.#hashHigh = high ^ (high >>> 13)
    const low = Math.imul(this.#hashLow ^ this.#hashHigh, 0xc2b2ae35)
    this.#hashLow = low ^ (low >>> 16)
  }

  #wordOf(text: string): number {
    const known = this.#words.get(text)
    if (known !== undefined) return known
    const word = checksumOfText(text) | 0
    this.#words.set(text, word)
    return word
  }
}

/** A 32-bit hash for comparing simulation runs. Not for integrity checks. */
export function checksumOf(bytes: Uint8Array, before = 0): number {
  let hash = before ^ bytes.length ^ 0x9e3779b9
  const aligned = bytes.length & ~3
  for (let index = 0; index < aligned; index += 4) {
    const word =
      (bytes[index] ?? 0) |
      ((bytes[index + 1] ?? 0) << 8) |
      ((bytes[index + 2] ?? 0) << 16) |
      ((bytes[index + 3] ?? 0) << 24)
    hash = Math.imul(hash ^ word, 0x85ebca6b)
    hash ^= hash >>> 15
  }
  for (let index = aligned; index < bytes.length; index++) {
    hash = Math.imul(hash ^ (bytes[index] ?? 0), 0xc2b2ae35)
    hash ^= hash >>> 13
  }
  return hash >>> 0
}

export function checksumOfPieces(pieces: readonly Uint8Array[]): number {
  let hash = 0
  for (const piece of pieces) hash = checksumOf(piece, hash)
  return hash
}

export function checksumOfText(text: string): number {
  let hash = 0x811c9dc5
  for (let index = 0; index < text.length; index++) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193)
  }
  return hash >>> 0
}

function hex8(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
