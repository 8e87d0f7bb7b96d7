/**
 * Prints committed offsets as `GroupMetadataManager.scala` of Kafka 3.9 does. The two records are decoded by hand,
 * because `@samsa/log/inspect` would add the schemas of all internal topics to the script that every client command loads.
 */
import { JavaException } from '../java-exception.ts'

/** Kafka 3's formatter for `__consumer_offsets`. Kafka 4's has another name, and prints JSON. */
export const OLD_OFFSETS_FORMATTER =
  'kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter'

/** Key types up to this one are committed offsets, and the others describe groups. */
const OFFSET_KEY_TYPE_MAX = 1
const EXPIRY_VERSION = 1
const LEADER_EPOCH_VERSION = 3
const FLEXIBLE_VERSION = 4

/** Returns the line for a committed offset, or nothing for another record. Throws `JavaException`. */
export function formatCommittedOffset(key: Uint8Array | null, value: Uint8Array | null): string {
  if (key === null) return ''
  try {
    const reader = new FieldReader(key)
    if (reader.take(2).readUint16BE() > OFFSET_KEY_TYPE_MAX) return ''
    const name = [reader.string(), reader.string(), reader.take(4).readInt32BE()].join(',')
    return `[${name}]::${value === null ? 'NULL' : formatValue(new FieldReader(value))}\n`
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new JavaException('SerializationException', 'The record is not from __consumer_offsets')
  }
}

function formatValue(reader: FieldReader): string {
  const version = reader.take(2).readInt16BE()
  const offset = reader.take(8).readBigInt64BE()
  const epoch = version >= LEADER_EPOCH_VERSION ? reader.take(4).readInt32BE() : -1
  const metadata = version >= FLEXIBLE_VERSION ? reader.compactString() : reader.string()
  const commitMs = reader.take(8).readBigInt64BE()
  const expireMs = version === EXPIRY_VERSION ? reader.take(8).readBigInt64BE() : -1n
  const leaderEpoch = epoch < 0 ? 'Optional.empty' : `Optional[${epoch}]`
  const expiry = expireMs < 0 ? 'None' : `Some(${expireMs})`
  return `OffsetAndMetadata(offset=${offset}, leaderEpoch=${leaderEpoch}, metadata=${metadata}, commitTimestamp=${commitMs}, expireTimestamp=${expiry})`
}

/** Throws `RangeError` at the end of the bytes. */
class FieldReader {
  #rest: Buffer

  constructor({ buffer, byteOffset, length }: Uint8Array) {
    this.#rest = Buffer.from(buffer, byteOffset, length)
  }

  take(length: number): Buffer {
    if (!(length >= 0 && length <= this.#rest.length)) throw new RangeError('the field is cut off')
    const taken = this.#rest.subarray(0, length)
    this.#rest = this.#rest.subarray(length)
    return taken
  }

  string(): string {
    return this.take(this.take(2).readInt16BE()).toString()
  }

  /** The length is an unsigned varint, and one too high so that 0 can mean null. */
  compactString(): string {
    let length = 0
    for (let factor = 1, byte = 0x80; byte >= 0x80; factor *= 0x80) {
      byte = this.take(1).readUint8()
      length += (byte & 0x7f) * factor
    }
    return this.take(length - 1).toString()
  }
}
