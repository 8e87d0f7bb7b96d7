// The values that Avro's logical types allow. A value outside them is valid in the binary encoding, but a reader that
// converts it, as Avro for Java does, fails on the record every time.
import { parseTime } from '../filter/time-order.ts'
import { SerdeError } from '../serde-error.ts'
import { VarintReader } from '../wire.ts'
import {
  type AvroType,
  branchNameOf,
  listInnerTypes,
  logicalTypeOf,
  precisionOf,
  printedScaleOf,
} from './model.ts'

/** Java also reads `1-1-1-1-1`, which the specification and other languages do not. */
export const UUID_TEXT: RegExp = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i

const DAY_MS = 86_400_000
const UNIT_NANOSECONDS: Readonly<Record<string, bigint>> = {
  days: BigInt(DAY_MS) * 1_000_000n,
  millis: 1_000_000n,
  micros: 1000n,
  nanos: 1n,
}

/** By logical type. Dates, timestamps and durations may have any value of their underlying type. */
const CHECKS = new Map<string | undefined, (value: unknown, type: AvroType) => boolean>([
  ['uuid', (value) => typeof value !== 'string' || UUID_TEXT.test(value)],
  ['time-millis', (value) => Number(value) >= 0 && Number(value) < DAY_MS],
  ['time-micros', (value) => Number(value) >= 0 && Number(value) < DAY_MS * 1000],
  ['decimal', (value, type) => fitsPrecision(value as Buffer, precisionOf(type))],
  ['big-decimal', (value) => isBigDecimal(value as Buffer)],
])

/** Says what a value of the type must be, to follow "is not" in an error. */
export function describeExpected(type: AvroType): string {
  const [logical, scale] = [logicalTypeOf(type) ?? '', printedScaleOf(type)]
  if (scale !== undefined) return `a decimal of ${precisionOf(type)} digits with ${scale} places`
  const unit = /timestamp-(milli|micro|nano)s$/.exec(logical)?.[1]
  if (unit !== undefined) return `a whole number of ${unit}seconds since 1970`
  switch (logical) {
    case 'uuid':
      return 'a UUID such as "123e4567-e89b-12d3-a456-426614174000"'
    case 'date':
      return 'a whole number of days since 1970'
    case 'time-millis':
      return `a whole number of milliseconds since midnight, from 0 to ${DAY_MS - 1}`
    case 'time-micros':
      return `a whole number of microseconds since midnight, from 0 to ${DAY_MS * 1000 - 1}`
    case 'duration':
      return 'a duration: a string of 12 bytes, with the months, days and milliseconds as little-endian integers'
    case 'big-decimal':
      return 'a big-decimal: a string of bytes, with the unscaled value as Avro bytes and then the scale as an Avro int'
    default:
      return `a valid ${branchNameOf(type)}`
  }
}

/** Returns a sentence with the number to write for a date or a time that was given as text, or else undefined. */
export function suggestNumber(type: AvroType, text: string): string | undefined {
  const [, kind, unit = 'days'] =
    /^(date|time|(?:local-)?timestamp)(?:-(millis|micros|nanos))?$/.exec(
      logicalTypeOf(type) ?? '',
    ) ?? []
  if (kind === undefined) return undefined
  const whole = kind === 'date' ? `${text}T00:00` : kind === 'time' ? `1970-01-01T${text}` : text
  const time = parseTime(whole, true)
  if (time === undefined || (time.hasZone && kind !== 'timestamp')) return undefined
  // JavaScript reads February 30 as a day in March, and 24:00 as the next day.
  const day = whole.slice(0, 'YYYY-MM-DD'.length)
  if (!new Date(parseTime(whole, false)!.wholeMs).toISOString().startsWith(day)) return undefined
  const nanoseconds = BigInt(time.wholeMs) * 1_000_000n + BigInt(time.nanoseconds)
  const size = UNIT_NANOSECONDS[unit]!
  if (nanoseconds % size !== 0n) return undefined
  const zone = kind === 'timestamp' && !time.hasZone ? ' in UTC' : ''
  return `For ${text}${zone}, write ${nanoseconds / size}`
}

/** Takes a value from `avroFromJson`. Throws `SerdeError` if a logical type forbids a part of it, even a default. */
export function checkLogicalTypes(type: AvroType, value: unknown, path: string = ''): void {
  const members = value as Record<string, unknown>
  if (value === null) return
  if (type.kind === 'union') {
    const branch = type.branches.find((each) => Object.hasOwn(members, branchNameOf(each)))!
    checkLogicalTypes(branch, members[branchNameOf(branch)], path)
  } else if (type.kind === 'record') {
    for (const { name, type: child } of type.fields.values())
      checkLogicalTypes(child, members[name], `${path}.${name}`)
  } else if ('element' in type) {
    for (const [name, item] of Object.entries(members))
      checkLogicalTypes(type.element, item, `${path}.${name}`)
  } else if (CHECKS.get(logicalTypeOf(type))?.(value, type) === false) {
    const where = path === '' ? 'The value' : `Field ${path.slice(1, 200)}`
    throw new SerdeError('record', `${where} is not ${describeExpected(type)}.`)
  }
}

/** Whether `checkLogicalTypes` can reject a value of this type. */
export function hasCheckedTypes(root: AvroType): boolean {
  const types = new Set([root])
  for (const type of types) for (const inner of listInnerTypes(type)) types.add(inner)
  return types.values().some((type) => CHECKS.has(logicalTypeOf(type)))
}

function fitsPrecision(bytes: Buffer, precision: number): boolean {
  // Readers ignore a logical type with an invalid precision.
  if (Number.isNaN(precision)) return true
  if (bytes.length === 0) return false
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
  return String(unscaled).replace('-', '').length <= precision
}

function isBigDecimal(bytes: Buffer): boolean {
  const reader = new VarintReader(bytes)
  try {
    const length = reader.read()
    reader.skip(length)
    const scale = reader.read()
    return length > 0 && scale === (scale | 0) && reader.remaining === 0
  } catch {
    return false
  }
}
