/** The types of google/protobuf whose JSON is not an object with their fields. */
import { toCamelCase } from './model.ts'
import type { Element, MessageType, MessageValue } from './types.ts'

/** A type that is a string in JSON. Both functions return undefined for a value that the other form cannot hold. */
export interface TextForm {
  readonly expected: string
  write(value: MessageValue): string | undefined
  read(text: string): MessageValue | undefined
}

/** The JSON of an `unwrapped` type is that of its only field. */
export type SpecialForm = TextForm | 'unwrapped' | 'value' | 'any'

export const NULL_VALUE = 'google.protobuf.NullValue'

/** The years 1 to 9999. */
const TIMESTAMP_SECONDS_MIN = -62_135_596_800
const TIMESTAMP_SECONDS_MAX = 253_402_300_799
const DURATION_SECONDS_MAX = 315_576_000_000
const RFC_3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/

const isTimestamp = (seconds: number): boolean =>
  seconds >= TIMESTAMP_SECONDS_MIN && seconds <= TIMESTAMP_SECONDS_MAX
const writeDateTime = (ms: number): string => new Date(ms).toISOString().slice(0, 19)
const writeFraction = (nanos: number): string =>
  `.${String(nanos).padStart(9, '0')}`.replace(/\.?(?:000)+$/, '')
const toSnakeCase = (path: string): string =>
  path.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)

function splitTime(value: MessageValue): [seconds: number, nanos: number] {
  return [Number(value.get(1) ?? 0), Number(value.get(2) ?? 0)]
}

function createTime(seconds: number, fraction: string = '', sign: number = 1): MessageValue {
  return new Map<number, Element>()
    .set(1, BigInt(sign * seconds))
    .set(2, (sign * Number(fraction.padEnd(9, '0'))) | 0)
}

const timestamp: TextForm = {
  expected: 'a time such as "2024-01-31T12:00:00Z"',
  write(value) {
    const [seconds, nanos] = splitTime(value)
    if (!isTimestamp(seconds) || nanos < 0 || nanos >= 1e9) return undefined
    return `${writeDateTime(seconds * 1000)}${writeFraction(nanos)}Z`
  },
  read(text) {
    const [, local = '', fraction, zone = ''] = RFC_3339.exec(text) ?? []
    const seconds = Date.parse(local + zone) / 1000
    // Date.parse reads February 30 as a day in March.
    const isValid = isTimestamp(seconds) && writeDateTime(Date.parse(`${local}Z`)) === local
    return isValid ? createTime(seconds, fraction) : undefined
  },
}

const duration: TextForm = {
  expected: 'a duration such as "1.5s"',
  write(value) {
    const [seconds, nanos] = splitTime(value)
    if (Math.abs(seconds) > DURATION_SECONDS_MAX || Math.abs(nanos) >= 1e9 || seconds * nanos < 0)
      return undefined
    return `${seconds + nanos < 0 ? '-' : ''}${Math.abs(seconds)}${writeFraction(Math.abs(nanos))}s`
  },
  read(text) {
    const [, minus, seconds, fraction] = /^(-?)(\d+)(?:\.(\d{1,9}))?s$/.exec(text) ?? []
    return Number(seconds) <= DURATION_SECONDS_MAX
      ? createTime(Number(seconds), fraction, minus ? -1 : 1)
      : undefined
  },
}

const fieldMask: TextForm = {
  expected: 'paths in camel case, such as "id,user.displayName"',
  write(value) {
    const paths = (value.get(1) ?? []) as string[]
    const isReversible = paths.every(
      (path) => /^[^,]+$/.test(path) && toSnakeCase(toCamelCase(path)) === path,
    )
    return isReversible ? paths.map(toCamelCase).join() : undefined
  },
  read: (text) =>
    text.includes('_')
      ? undefined
      : new Map([[1, text === '' ? [] : toSnakeCase(text).split(',')]]),
}

/** Each form, with the kinds of the fields from number 1. */
const FORMS: ReadonlyMap<string, readonly [SpecialForm, ...kinds: string[]]> = new Map(
  Object.entries<readonly [SpecialForm, ...string[]]>({
    Any: ['any', 'string', 'bytes'],
    Duration: [duration, 'int64', 'int32'],
    FieldMask: [fieldMask, 'string'],
    ListValue: ['unwrapped', 'message'],
    Struct: ['unwrapped', 'message'],
    Timestamp: [timestamp, 'int64', 'int32'],
    Value: ['value', 'enum', 'double', 'string', 'bool', 'message', 'message'],
    ...Object.fromEntries(
      'Double Float Int64 UInt64 Int32 UInt32 Bool String Bytes'
        .split(' ')
        .map((name) => [`${name}Value`, ['unwrapped', name.toLowerCase()] as const]),
    ),
  }).map(([name, row]) => [`google.protobuf.${name}`, row]),
)

/** A schema's own type with a well-known name but other fields has no special form. */
export function specialFormOf({ fullName, fields }: MessageType): SpecialForm | undefined {
  const row = FORMS.get(fullName)
  return row?.length === fields.length + 1 &&
    fields.every(({ number, kind }) => row[number] === kind)
    ? row[0]
    : undefined
}

/** Finds the type that the URL of an `Any` names. */
export function findAnyType(any: MessageType, url: string): MessageType | undefined {
  return any.schemaTypes.get(url.slice(url.lastIndexOf('/') + 1).replace(/^\./, ''))
}
