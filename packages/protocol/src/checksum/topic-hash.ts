import { xxh3 } from './xxh3.ts'

/** The inputs of a topic's metadata hash (KIP-1101). */
export interface HashedTopic {
  readonly name: string
  /** Topic id, 16 bytes. */
  readonly id: Uint8Array
  /** For each partition, the racks of its replicas. Brokers without a rack are omitted. */
  readonly racks: readonly (readonly string[])[]
}

const FORMAT = 0

/** Collects bytes the way Kafka's topic metadata hash does: numbers little endian, strings as UTF-16 code units. */
class HashInput {
  readonly #bytes: number[] = []

  byte(value: number): void {
    this.#bytes.push(value & 0xff)
  }

  int32(value: number): void {
    for (let shift = 0; shift < 32; shift += 8) this.byte(value >> shift)
  }

  /** Appends 8 bytes in reverse order, converting big endian to little endian. */
  reversed(bytes: Uint8Array, at: number): void {
    for (let byte = 7; byte >= 0; byte--) this.byte(bytes[at + byte]!)
  }

  string(text: string): void {
    for (let at = 0; at < text.length; at++) {
      const unit = text.charCodeAt(at)
      this.byte(unit)
      this.byte(unit >> 8)
    }
    this.int32(text.length)
  }

  hash(): bigint {
    return BigInt.asIntN(64, xxh3(Uint8Array.from(this.#bytes)))
  }
}

/** Signed hash that changes when a topic's partition count or racks change (KIP-1101). */
export function topicHash(topic: HashedTopic): bigint {
  const input = new HashInput()
  input.byte(FORMAT)
  input.reversed(topic.id, 0)
  input.reversed(topic.id, 8)
  input.string(topic.name)
  input.int32(topic.racks.length)
  for (const [partition, racks] of topic.racks.entries()) {
    input.int32(partition)
    for (const rack of racks.toSorted(inCodeUnitOrder)) {
      input.int32(rack.length)
      input.string(rack)
    }
  }
  return input.hash()
}

/**
 * A group's metadata hash: the signed hash of its subscribed topics' hashes, sorted by topic name; 0 if there are
 * no topics.
 */
export function groupMetadataHash(topicHashes: ReadonlyMap<string, bigint>): bigint {
  if (topicHashes.size === 0) return 0n
  const input = new DataView(new ArrayBuffer(8 * topicHashes.size))
  for (const [index, name] of [...topicHashes.keys()].sort(inCodeUnitOrder).entries()) {
    input.setBigInt64(8 * index, topicHashes.get(name)!, true)
  }
  return BigInt.asIntN(64, xxh3(new Uint8Array(input.buffer)))
}

/** Compares strings like Java's `String.compareTo`. */
function inCodeUnitOrder(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0
}
