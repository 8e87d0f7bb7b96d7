import { SerdeError } from '../serde-error.ts'
import { VarintReader } from '../wire.ts'
import type { AvroType } from './model.ts'

const DEPTH_MAX = 500
/** Limits the Avro nulls and empty records in a payload. They take no bytes, so its length does not limit them. */
const EMPTY_VALUES_MAX = 100_000
const VALUES_PER_BYTE_MAX = 8
const FIXED_SIZES = { null: 0, boolean: 1, float: 4, double: 8 } as const

function fail(problem: string): never {
  throw new SerdeError('record', `Invalid Avro data: ${problem}.`)
}

/**
 * Validates Avro binary data without allocating, and returns its length. The avsc library trusts an array's item count,
 * so six malicious bytes could otherwise exhaust the heap.
 */
export function measureAvro(root: AvroType, payload: Buffer): number {
  const reader = new VarintReader(payload)
  let valuesLeft = payload.length * VALUES_PER_BYTE_MAX + EMPTY_VALUES_MAX
  const skip = (type: AvroType, depth: number): void => {
    if (--valuesLeft < 0) fail('it has too many empty values')
    if (depth > DEPTH_MAX) fail(`it is nested more than ${DEPTH_MAX} deep`)
    switch (type.kind) {
      case 'null':
      case 'boolean':
      case 'float':
      case 'double':
        return void reader.skip(FIXED_SIZES[type.kind])
      case 'int':
        return skipInt(reader)
      case 'long':
        return skipLong(reader)
      case 'enum':
        return skipSymbol(reader, type.symbols.size)
      case 'bytes':
      case 'string':
        return void reader.skip(reader.read())
      case 'fixed':
        return void reader.skip(type.size)
      case 'union':
        return skip(type.branches[reader.read()] ?? fail('a union has no such branch'), depth + 1)
      case 'record':
        for (const field of type.fields.values()) skip(field.type, depth + 1)
        return
      case 'array':
      case 'map':
        for (let count = reader.read(); count !== 0; count = reader.read()) {
          // In an Avro array or map, a negative item count is followed by the block's size in bytes.
          if (count < 0) reader.read()
          if (Math.abs(count) > valuesLeft) fail('an array or map has too many items for its size')
          for (let left = Math.abs(count); left > 0; left--) {
            if (type.kind === 'map') reader.skip(reader.read())
            skip(type.element, depth + 1)
          }
        }
    }
  }
  skip(root, 0)
  // Zero bytes after an Avro value are allowed, because some producers send a padded buffer. Any other trailing bytes
  // are an error, because they are data that decoding with this schema would silently drop.
  if (reader.remaining > 0 && payload.subarray(reader.at).some((byte) => byte !== 0))
    fail('it has trailing data, so it was written with another schema')
  return reader.at
}

function skipSymbol(reader: VarintReader, symbolsCount: number): void {
  const index = reader.read()
  if (index < 0 || index >= symbolsCount) fail('an enum has no such symbol')
}

function skipInt(reader: VarintReader): void {
  const value = reader.read()
  if (value !== (value | 0)) fail('an int has more than 32 bits')
}

/** Skips an Avro long and rejects an overflow: nine varint bytes hold 63 bits, so the tenth may only be 0 or 1. */
function skipLong(reader: VarintReader): void {
  const tenth = reader.at + 9
  reader.read()
  if (reader.at > tenth && reader.bytes[tenth]! > 1) fail('a long has more than 64 bits')
}
