/** Values of Avro's logical types in plain JSON, for the unit test and for the comparison with Avro for Java. */

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more })
const fixed = (size: number, logicalType: string, more = {}) =>
  logical('fixed', logicalType, { name: 'F', size, ...more })

export interface LogicalCase {
  readonly type: object
  readonly allowed: readonly string[]
  /** Values of the underlying type that the logical type forbids. */
  readonly forbidden: readonly string[]
  /** JSON that is no value of the underlying type. */
  readonly malformed: readonly string[]
  /** How an error goes on after "is not". */
  readonly expected: string
}

const UUID = '"123e4567-e89b-12d3-a456-426614174000"'
const LONGS = ['0', '-9223372036854775808', '9223372036854775807']

export const logicalCases: readonly LogicalCase[] = [
  {
    type: logical('string', 'uuid'),
    allowed: [UUID, UUID.toUpperCase(), '"00000000-0000-0000-0000-000000000000"'],
    forbidden: ['""', '"order-1"', UUID.replaceAll('-', ''), UUID.replace('e', 'g'), '"1-1-1-1-1"'],
    malformed: ['1'],
    expected: 'a UUID such as',
  },
  {
    type: fixed(16, 'uuid'),
    allowed: [UUID, JSON.stringify('\xff'.repeat(16))],
    forbidden: [],
    malformed: ['"order-1"'],
    expected: 'a UUID such as',
  },
  {
    type: logical('int', 'time-millis'),
    allowed: ['0', '86399999'],
    forbidden: ['-1', '86400000'],
    malformed: ['"09:30"'],
    expected: 'a whole number of milliseconds since midnight, from 0 to 86399999.',
  },
  {
    type: logical('long', 'time-micros'),
    allowed: ['0', '86399999999'],
    forbidden: ['-1', '86400000000', '1700000000000000'],
    malformed: ['1.5'],
    expected: 'a whole number of microseconds since midnight, from 0 to 86399999999.',
  },
  {
    type: logical('int', 'date'),
    allowed: ['0', '-2147483648', '2147483647'],
    forbidden: [],
    malformed: ['"2026-03-14"', '1700000000000'],
    expected: 'a whole number of days since 1970',
  },
  ...['timestamp', 'local-timestamp'].flatMap((name) =>
    ['milli', 'micro', 'nano'].map((unit) => ({
      type: logical('long', `${name}-${unit}s`),
      allowed: LONGS,
      forbidden: [],
      malformed: ['"2026-03-14T12:00:00Z"', '9223372036854775808'],
      expected: `a whole number of ${unit}seconds since 1970`,
    })),
  ),
  ...[
    logical('bytes', 'decimal', { precision: 4, scale: 2 }),
    fixed(2, 'decimal', { precision: 4, scale: 2 }),
  ].map((type) => ({
    type,
    allowed: ['0', '99.99', '-99.99', '"1.50"', '1.500'],
    forbidden: [],
    malformed: ['100', '-100.00', '1.234', '"1,5"'],
    expected: 'a decimal of 4 digits with 2 places',
  })),
  {
    type: logical('bytes', 'big-decimal'),
    allowed: ['"\\u0004\\u0004\\u00d2\\u0004"', '"\\u0002\\u0000\\u0001"'],
    forbidden: ['"12.34"', '""', '"\\u0000\\u0000"', '"\\u0002\\u0001"'],
    malformed: ['12.34'],
    expected: 'a big-decimal',
  },
  {
    type: fixed(12, 'duration'),
    allowed: [JSON.stringify('\0'.repeat(12)), JSON.stringify('\xff'.repeat(12))],
    forbidden: [],
    malformed: ['"P1D"', '1000'],
    expected: 'a duration: a string of 12 bytes',
  },
  // A logical type on the wrong type, or an unknown one, is ignored.
  ...[logical('long', 'time-millis'), logical('long', 'uuid'), logical('long', 'other')].map(
    (type) => ({
      type,
      allowed: LONGS,
      forbidden: [],
      malformed: ['"a"'],
      expected: 'a valid long',
    }),
  ),
]
