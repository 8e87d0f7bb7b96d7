const BLOCK_BYTES = 16
const ROUNDS = 8

/**
 * Chaskey (Mouha et al., 2014; ISO/IEC 29192-6): a keyed 128-bit hash built from 32-bit additions, rotations and
 * XORs, which are fast in JavaScript. Collisions cannot be found without the hash key, so a client cannot make the
 * cleaner confuse two record keys.
 */
export class KeyHash {
  /** The hash computed by the last `update`, as four signed 32-bit words. */
  word0: number
  word1: number
  word2: number
  word3: number
  readonly #key: Int32Array
  /** The hash's two subkeys: one for input that ends in a full block, and one for input that needs padding. */
  readonly #fullKey: Int32Array
  readonly #paddedKey: Int32Array
  readonly #last: DataView
  #bytes: Uint8Array
  #view: DataView

  /** Takes the secret hash key: four random 32-bit words. */
  constructor(key: Int32Array) {
    this.word0 = 0
    this.word1 = 0
    this.word2 = 0
    this.word3 = 0
    this.#key = key
    this.#fullKey = doubled(key)
    this.#paddedKey = doubled(this.#fullKey)
    this.#last = new DataView(new ArrayBuffer(BLOCK_BYTES))
    this.#bytes = new Uint8Array(0)
    this.#view = this.#last
  }

  /** Hashes a range of bytes. */
  update(bytes: Uint8Array, at: number, length: number): void {
    if (bytes !== this.#bytes) {
      this.#bytes = bytes
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    }
    this.word0 = this.#key[0]!
    this.word1 = this.#key[1]!
    this.word2 = this.#key[2]!
    this.word3 = this.#key[3]!
    const view = this.#view
    let from = at
    let left = length
    for (; left > BLOCK_BYTES; left -= BLOCK_BYTES, from += BLOCK_BYTES) {
      this.#mix(
        view.getInt32(from, true),
        view.getInt32(from + 4, true),
        view.getInt32(from + 8, true),
        view.getInt32(from + 12, true),
      )
    }
    this.#finish(from, left)
  }

  /** Hashes the last block, of at most 16 bytes. A shorter block is padded with a 1 and zeros. */
  #finish(from: number, count: number): void {
    const isInside = from + BLOCK_BYTES <= this.#bytes.length
    const view = isInside ? this.#view : this.#copyOf(from, count)
    const start = isInside ? from : 0
    let word0 = view.getInt32(start, true)
    let word1 = view.getInt32(start + 4, true)
    let word2 = view.getInt32(start + 8, true)
    let word3 = view.getInt32(start + 12, true)
    if (count < BLOCK_BYTES) {
      const end = 1 << ((count & 3) << 3)
      const mask = end - 1
      if (count >= 12) word3 = (word3 & mask) | end
      else word3 = 0
      if (count < 8) word2 = 0
      else if (count < 12) word2 = (word2 & mask) | end
      if (count < 4) word1 = 0
      else if (count < 8) word1 = (word1 & mask) | end
      if (count < 4) word0 = (word0 & mask) | end
    }
    const key = count === BLOCK_BYTES ? this.#fullKey : this.#paddedKey
    this.#mix(word0 ^ key[0]!, word1 ^ key[1]!, word2 ^ key[2]!, word3 ^ key[3]!)
    this.word0 ^= key[0]!
    this.word1 ^= key[1]!
    this.word2 ^= key[2]!
    this.word3 ^= key[3]!
  }

  #mix(word0: number, word1: number, word2: number, word3: number): void {
    let v0 = this.word0 ^ word0
    let v1 = this.word1 ^ word1
    let v2 = this.word2 ^ word2
    let v3 = this.word3 ^ word3
    for (let round = 0; round < ROUNDS; round++) {
      v0 = (v0 + v1) | 0
      v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0
      v0 = (v0 << 16) | (v0 >>> 16)
      v2 = (v2 + v3) | 0
      v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2
      v0 = (v0 + v3) | 0
      v3 = ((v3 << 13) | (v3 >>> 19)) ^ v0
      v2 = (v2 + v1) | 0
      v1 = ((v1 << 7) | (v1 >>> 25)) ^ v2
      v2 = (v2 << 16) | (v2 >>> 16)
    }
    this.word0 = v0
    this.word1 = v1
    this.word2 = v2
    this.word3 = v3
  }

  /**
   * Copies the last bytes to be hashed into a scratch buffer, for when reading a full 16-byte block would run past
   * the end of the input.
   */
  #copyOf(from: number, count: number): DataView {
    for (let byte = 0; byte < count; byte++) this.#last.setUint8(byte, this.#bytes[from + byte]!)
    return this.#last
  }
}

/** Multiplies by two in GF(2^128). */
function doubled(words: Int32Array): Int32Array {
  const carry = words[3]! < 0 ? 0x87 : 0
  return Int32Array.of(
    (words[0]! << 1) ^ carry,
    (words[1]! << 1) | (words[0]! >>> 31),
    (words[2]! << 1) | (words[1]! >>> 31),
    (words[3]! << 1) | (words[2]! >>> 31),
  )
}
