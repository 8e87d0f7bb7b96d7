/** Input parsing for `samsa produce` and output formatting for `samsa consume`, without a broker. */
import type { ConsumedRecord, ProducerRecord } from '@samsa/client'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseEscapes } from '../src/records/escapes.ts'
import { FormatReader } from '../src/records/format-reader.ts'
import { parseFormat } from '../src/records/format.ts'
import { writeJson } from '../src/records/json-record.ts'
import { OutputBuffer } from '../src/records/output-buffer.ts'
import { parsePosition } from '../src/records/read-position.ts'
import {
  type CommonFields,
  jsonParser,
  lineParser,
  nullReader,
  DelimitedReader,
  type RecordReader,
} from '../src/records/readers.ts'
import { formatWriter, type RecordWriter } from '../src/records/writers.ts'

const common: CommonFields = { topic: 't' }
const asIs = nullReader(false, undefined)
const bytes = (text: string): Buffer => Buffer.from(text)
const textOf = (value: ProducerRecord['value'] | undefined): string | null =>
  value === null || value === undefined ? null : Buffer.from(value as Uint8Array).toString('latin1')

/** Parses records from an input that is split into the given chunks. */
function read(reader: RecordReader, chunks: readonly Uint8Array[]): readonly ProducerRecord[] {
  const records: ProducerRecord[] = []
  for (const chunk of chunks) reader.push(chunk, records)
  reader.end(records)
  return records
}

/** Splits the input into chunks at the given positions. */
function splitAt(input: Uint8Array, places: readonly number[]): readonly Uint8Array[] {
  const sorted = places.map((place) => place % (input.length + 1)).sort((one, other) => one - other)
  return [0, ...sorted].map((from, index) => input.subarray(from, sorted[index] ?? input.length))
}

const lines = (delimiter: string, keyDelimiter?: string): RecordReader => {
  const parse = lineParser(
    common,
    keyDelimiter === undefined ? undefined : bytes(keyDelimiter),
    asIs,
  )
  return new DelimitedReader(bytes(delimiter), parse)
}

describe('lines', () => {
  test.each([
    ['a\nb\n', ['a', 'b']],
    ['a\n\nb', ['a', '', 'b']],
    ['', []],
    ['\n', ['']],
    ['a\rb\n', ['a\rb']],
    ['a\u0085b\n', ['a\u0085b']],
    ['\xff\xfe\0\n', ['\xff\xfe\0']],
  ])('only a line feed ends a record: %j', (input, values) => {
    const records = read(lines('\n'), [Buffer.from(input, 'latin1')])
    expect(records.map(({ value }) => textOf(value))).toEqual(values)
  })

  test('chunk boundaries make no difference, even within a delimiter', () => {
    const piece = fc.constantFrom('a', 'b\r', '\r', '\n', '', 'ab')
    const cuts = fc.array(fc.nat(), { maxLength: 8 })
    fc.assert(
      fc.property(
        fc.array(piece),
        fc.constantFrom('\n', '\r\n', 'ab\n'),
        cuts,
        (pieces, end, at) => {
          const input = pieces.join(end)
          const values = read(lines(end), splitAt(bytes(input), at)).map(({ value }) =>
            textOf(value),
          )
          const expected = input.split(end)
          if (expected.at(-1) === '') expected.pop()
          expect(values).toEqual(expected)
        },
      ),
    )
  })

  test('the key ends at the first delimiter, and null markers are read as null', () => {
    const parse = lineParser(common, bytes(': '), nullReader(true, bytes('NULL')))
    const reader = new DelimitedReader(bytes('\n'), parse)
    const records = read(reader, [bytes('k: v: w\nalone\nk: \n: v\nNULL: x\nk: NULL\n')])
    expect(records.map(({ key, value }) => [textOf(key), textOf(value)])).toEqual([
      ['k', 'v: w'],
      [null, 'alone'],
      ['k', null],
      [null, 'v'],
      [null, 'x'],
      ['k', null],
    ])
  })
})

const anyBytes = fc.option(fc.uint8Array({ maxLength: 40 }), { nil: null })
const anyRecord: fc.Arbitrary<ConsumedRecord> = fc
  .record({
    partition: fc.nat({ max: 5 }),
    offset: fc.maxSafeNat(),
    exactTimestamp: fc.oneof(fc.maxSafeNat(), fc.bigInt(2n ** 53n, 2n ** 63n - 1n)),
    key: anyBytes,
    value: fc.oneof(anyBytes, fc.string({ unit: 'binary' }).map(bytes)),
    headers: fc.array(fc.record({ key: fc.uint8Array({ maxLength: 9 }), value: anyBytes }), {
      maxLength: 3,
    }),
  })
  .map((record) => ({
    ...record,
    topic: 't',
    leaderEpoch: 0,
    highWatermark: record.offset + 1,
    timestamp: Number(record.exactTimestamp),
  }))

function written(records: readonly ConsumedRecord[], write: RecordWriter): Uint8Array {
  const output = new OutputBuffer()
  for (const record of records) write(record, output)
  return output.take()
}

const plain = (value: ProducerRecord['value'] | undefined): number[] | null =>
  value === null || value === undefined ? null : [...(value as Uint8Array)]

describe('JSON', () => {
  test('printed JSON parses back to the same records, for any bytes', () => {
    fc.assert(
      fc.property(fc.array(anyRecord), fc.array(fc.nat(), { maxLength: 3 }), (records, at) => {
        const printed = written(records, writeJson)
        expect(printed.filter((byte) => byte === 10)).toHaveLength(records.length)
        const reader = new DelimitedReader(bytes('\n'), jsonParser({ topic: '' }, false))
        const again = read(reader, splitAt(printed, at))
        expect(again.map(comparable)).toEqual(records.map(comparable))
      }),
    )
  })

  const comparable = ({
    topic,
    partition,
    key,
    value,
    headers,
    ...rest
  }: ProducerRecord | ConsumedRecord) => ({
    topic,
    partition,
    timestamp: 'exactTimestamp' in rest ? rest.exactTimestamp : rest.timestamp,
    key: plain(key),
    value: plain(value),
    headers: headers?.map((header) => [plain(header.key), plain(header.value)]),
  })

  test.each([
    ['{"', 'invalid JSON: '],
    ['{', 'JSON spans several lines; use jq -c to print one object per line'],
    ['[]', 'expected a JSON object such as {"key":"k","value":"v"}'],
    ['{"key":"a"}', 'the field "value" is missing; use null for a tombstone'],
    [
      '{"value":"\\ud800"}',
      '"value" contains an unpaired surrogate; write binary data as {"base64": "…"}',
    ],
    ['{"value":{"base64":"a!"}}', '"value" has invalid base64'],
    ['{"value":"a","payload":"b"}', 'unknown field "payload"'],
    ['{"value":"a","partition":"0"}', '"partition" must be an integer'],
    [
      '{"value":"a","headers":[{"value":"b"}]}',
      'a header must be an object with "key" and "value"',
    ],
  ])('%s is rejected with the reason', (line, reason) => {
    const reader = new DelimitedReader(bytes('\n'), jsonParser(common, false))
    expect(() => read(reader, [bytes(line)])).toThrow(reason)
  })
})

describe('formats', () => {
  const format = (text: string): ReturnType<typeof parseFormat> => parseFormat(text, '-f')
  const record: ConsumedRecord = {
    topic: 't',
    partition: 1,
    offset: 2,
    timestamp: 3,
    exactTimestamp: 3,
    leaderEpoch: 0,
    highWatermark: 100,
    key: bytes('k'),
    value: bytes('val'),
    headers: [
      { key: bytes('a'), value: bytes('1') },
      { key: bytes('b'), value: null },
    ],
  }

  test.each([
    ['%t %p %o %T %k %s|%v\\n', 't 1 2 3 k val|val\n'],
    ['%K %S %V %H%%\\t\\x41\\0\\\\n', '1 3 3 2%\tA\0\\n'],
    ['%R', '\0\0\0\x03'],
    ['%h', 'a=1,b=NULL'],
    ['%h{<%k:%v>}', '<a:1><b:>'],
    ['%v{hex} %k{base64} %T{iso}', '76616c aw== 1970-01-01T00:00:00.003Z'],
  ])('%s', (text, expected) => {
    const write = formatWriter(format(text), Buffer.alloc(0))
    expect(Buffer.from(written([record], write)).toString('latin1')).toBe(expected)
  })

  test.each([-1, 2n ** 63n - 1n])(
    'the timestamp %s is no time, and stays a number',
    (exactTimestamp) => {
      const write = formatWriter(format('%T{iso}'), Buffer.alloc(0))
      const timeless = { ...record, exactTimestamp, timestamp: Number(exactTimestamp) }
      expect(Buffer.from(written([timeless], write)).toString()).toBe(String(exactTimestamp))
    },
  )

  test.each([
    ['%x', '-f: unknown token %x. Valid tokens are %t %p'],
    ['%v{json}', '-f: unknown encoding %v{json}; %v supports %v{hex} and %v{base64}.'],
    ['%v{hex', '-f: missing } after "{hex".'],
    ['\\q', '-f: unknown escape "\\q".'],
  ])('%s is rejected', (text, reason) => {
    expect(() => format(text)).toThrow(reason)
  })

  test('a format with length fields round-trips any bytes', () => {
    const parts = format('%p %T %K %k%S %s')
    fc.assert(
      fc.property(fc.array(anyRecord), fc.array(fc.nat(), { maxLength: 3 }), (records, at) => {
        const printed = written(records, formatWriter(parts, Buffer.alloc(0)))
        const again = read(new FormatReader(parts, common, asIs, '-f'), splitAt(printed, at))
        const fields = records.map(({ partition, exactTimestamp, key, value }) => [
          partition,
          exactTimestamp,
          plain(key),
          plain(value),
        ])
        expect(
          again.map(({ partition, timestamp, key, value }) => [
            partition,
            timestamp,
            plain(key),
            plain(value),
          ]),
        ).toEqual(fields)
      }),
    )
  })

  test('a field ends at the text after its token, and the last one at the end of the input', () => {
    const reader = new FormatReader(format('%k -> %v;\\n'), common, asIs, '-f')
    const records = read(reader, splitAt(bytes('a -> b -> c;\n -> ;\nx -> y'), [3, 5, 9, 12]))
    expect(records.map(({ key, value }) => [textOf(key), textOf(value)])).toEqual([
      ['a', 'b -> c'],
      ['', ''],
      ['x', 'y'],
    ])
  })

  test.each([
    ['%k%v\\n', '-f: two adjacent tokens need a separator between them.'],
    ['%k\\n', '-f must contain %v, the value.'],
    ['%h{%k} %v\\n', '-f: %h{…} is supported only for output.'],
  ])('%s is not a valid input format', (text, reason) => {
    expect(() => new FormatReader(format(text), common, asIs, '-f')).toThrow(reason)
  })

  test('input that does not match the format is rejected at the first mismatch', () => {
    const reader = new FormatReader(format('%S:%v\\n'), common, asIs, '-f')
    const records: ProducerRecord[] = []
    expect(() => reader.push(bytes('1:a\n2:abc\n'), records)).toThrow('expected "\\n", got "c"')
    expect(records.map(({ value }) => textOf(value))).toEqual(['a'])
  })

  test('input that ends before the last field is rejected', () => {
    const reader = new FormatReader(format('%k %v\n'), common, asIs, '-f')
    const records: ProducerRecord[] = []
    reader.push(bytes('a b\nc'), records)
    expect(() => reader.end(records)).toThrow('the input ends before " "')
    expect(records).toHaveLength(1)
  })
})

test.each([
  ['beginning', { kind: 'beginning' }],
  ['end', { kind: 'end' }],
  ['42', { kind: 'offset', offset: 42 }],
  ['-5', { kind: 'last', count: 5 }],
  ['2026-05-01T09:30', { kind: 'time', timestampMs: Date.UTC(2026, 4, 1, 9, 30) }],
  ['2026-05-01T09:30+02:00', { kind: 'time', timestampMs: Date.UTC(2026, 4, 1, 7, 30) }],
  ['@1780000000000', { kind: 'time', timestampMs: 1_780_000_000_000 }],
  ['@5', { kind: 'time', timestampMs: 5 }],
  ['@1797998314302000003', { kind: 'time', timestampMs: 1_797_998_314_302_000_003n }],
  ['@-1h30m', { kind: 'time', timestampMs: 10_000_000 - 5_400_000 }],
  ['2024-02-29', { kind: 'time', timestampMs: Date.UTC(2024, 1, 29) }],
  ['2026-02-30', undefined],
  ['tomorrow', undefined],
  ['1.5', undefined],
])('parses the position "%s"', (text, expected) => {
  expect(parsePosition(text, 10_000_000)).toEqual(expected)
})

test('escapes become bytes, and other text is unchanged', () => {
  expect([...parseEscapes('ä\\n\\x00\\xFF\\\\n', '-D')]).toEqual([195, 164, 10, 0, 255, 92, 110])
})
