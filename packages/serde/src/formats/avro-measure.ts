import { SerdeError } from '../serde-error.ts'
import { VarintReader } from '../wire.ts'
import type { AvroNode } from './avro-tree.ts'

const DEPTH_MAX = 500
/** A null or an empty record takes no bytes, so the length of the data does not limit their number. */
const EMPTY_VALUES_MAX = 100_000
const VALUES_PER_BYTE_MAX = 8
const FIXED_SIZES = { null: 0, boolean: 1, float: 4, double: 8 } as const

function fail(problem: string): never {
  throw new SerdeError('record', `Invalid Avro data: ${problem}.`)
}

/**
 * Validates a value without allocating, and returns its length. avsc trusts the count of an array, so six bytes could
 * exhaust its memory.
 */
export function measureAvro(root: AvroNode, payload: Buffer): number {
  const reader = new VarintReader(payload)
  let valuesLeft = payload.length * VALUES_PER_BYTE_MAX + EMPTY_VALUES_MAX
  const skip = (node: AvroNode, depth: number): void => {
    if (--valuesLeft < 0) fail('it has too many empty values')
    if (depth > DEPTH_MAX) fail(`it is nested more than ${DEPTH_MAX} deep`)
    switch (node.type) {
      case 'null':
      case 'boolean':
      case 'float':
      case 'double':
        return reader.skip(FIXED_SIZES[node.type])
      case 'int':
        return skipInt(reader)
      case 'long':
        return skipLong(reader)
      case 'enum':
        return void (node.symbols[reader.read()] ?? fail('an enum has no such symbol'))
      case 'bytes':
      case 'string':
        return reader.skip(reader.read())
      case 'fixed':
        return reader.skip(node.size)
      case 'union':
        return skip(node.branches[reader.read()] ?? fail('a union has no such branch'), depth + 1)
      case 'record':
        for (const field of node.fields) skip(field.node, depth + 1)
        return
      case 'array':
      case 'map':
        for (let count = reader.read(); count !== 0; count = reader.read()) {
          // A negative count is followed by the block's size in bytes.
          if (count < 0) reader.read()
          if (Math.abs(count) > valuesLeft) fail('an array or map has too many items for its size')
          for (let left = Math.abs(count); left > 0; left--) {
            if (node.type === 'map') reader.skip(reader.read())
            skip(node.items, depth + 1)
          }
        }
    }
  }
  skip(root, 0)
  // Some producers send a whole buffer with its unused zeros. Any other byte would be data that is dropped.
  if (reader.remaining > 0 && payload.subarray(reader.at).some((byte) => byte !== 0))
    fail('it has trailing data, so it was written with another schema')
  return reader.at
}

function skipInt(reader: VarintReader): void {
  const value = reader.read()
  if (value !== (value | 0)) fail('an int has more than 32 bits')
}

/** Nine bytes of a varint hold 63 bits. */
function skipLong(reader: VarintReader): void {
  const tenth = reader.at + 9
  reader.read()
  if (reader.at > tenth && reader.bytes[tenth]! > 1) fail('a long has more than 64 bits')
}
