import { DataError, type SourceOffset } from '@samsa/connect/api'

const PARTITION_MAX = 2 ** 31 - 1

/**
 * Validates a user's request to alter a connector's offsets. `fields` names the keys that each Connect source partition
 * must have. A null offset is always accepted, so that invalid offsets can be deleted.
 */
export function checkStoredOffsets(
  offsets: readonly SourceOffset[],
  fields: readonly string[],
  offsetMax: number,
): void {
  const isWithin = (value: unknown, max: number): boolean =>
    typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max
  for (const { partition, offset } of offsets) {
    if (offset === null) continue
    for (const field of fields) {
      const value = partition[field]
      if (field === 'partition' ? isWithin(value, PARTITION_MAX) : typeof value === 'string')
        continue
      const expected = field === 'partition' ? 'an integer of at least 0' : 'a string'
      throw new DataError(`The source partition needs the field '${field}' with ${expected}.`)
    }
    if (isWithin(offset['offset'], offsetMax)) continue
    const expected = offsetMax === 0 ? 'the value 0' : 'an integer of at least 0'
    throw new DataError(`The source offset needs the field 'offset' with ${expected}.`)
  }
}
