/** What `samsa produce` reads and `samsa consume` prints, without a broker. */
import type { ConsumedRecord, ProducerRecord } from '@samsa/client'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { unescaped } from '../src/records/escapes.ts'
import { FormatReader } from '../src/records/format-reader.ts'
import { parseFormat } from '../src/records/format.ts'
import { writeJson } from '../src/records/json-record.ts'
import { OutputBuffer } from '../src/records/output-buffer.ts'
import { placeOf } from '../src/records/place.ts'
import {
  type CommonFields,
  jsonParser,
  lineParser,
  nullReader,
  PieceReader,
  type RecordReader,
} from '../src/records/readers.ts'
import { formatWriter, type RecordWriter } from '../src/records/writers.ts'

const common: CommonFields = { topic: 't' }
const asIs = nullReader(false, undefined)
const bytes = (text: string): Buffer => Buffer.from(text)
const textOf = (value: ProducerRecord['value'] | undefined): string | null =>
  value === null || value === undefined ? null : Buffer.from(value as Uint8Array).toString('latin1')

/** The records of an input that comes in these chunks. */
function read(reader: RecordReader, chunks: readonly Uint8Array[]): readonly ProducerRecord[] {
  const records: ProducerRecord[] = []
  for (const chunk of chunks) reader.push(chunk, records)
  reader.end(records)
  return records
}

/** Cuts at arbitrary places. */
function cut(input: Uint8Array, places: readonly number[]): readonly Uint8Array[] {
  const sorted = places.map((place) => place % (input.length + 1)).sort((one, other) => one - other)
  return [0, ...sorted].map((from, index) => input.subarray(from, sorted[index] ?? input.length))
}

const lines = (delimiter: string, keyDelimiter?: string): RecordReader => {
  const parse = lineParser(
    common,
    keyDelimiter === undefined ? undefined : bytes(keyDelimiter),
    asIs,
  )
  return new PieceReader(bytes(delimiter), parse)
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

  test('where chunks are cut makes no difference, also within a delimiter', () => {
    const piece = fc.constantFrom('a', 'b\r', '\r', '\n', '', 'ab')
    const cuts = fc.array(fc.nat(), { maxLength: 8 })
    fc.assert(
      fc.property(
        fc.array(piece),
        fc.constantFrom('\n', '\r\n', 'ab\n'),
        cuts,
        (pieces, end, at) => {
          const input = pieces.join(end)
          const values = read(lines(end), cut(bytes(input), at)).map(({ value }) => textOf(value))
          const expected = input.split(end)
          if (expected.at(-1) === '') expected.pop()
          expect(values).toEqual(expected)
        },
      ),
    )
  })

  test('a key is what is before the first delimiter, and null markers stand for null', () => {
    const parse = lineParser(common, bytes(': '), nullReader(true, bytes('NULL')))
    const reader = new PieceReader(bytes('\n'), parse)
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
  test('what was printed is read as the same records, whatever their bytes', () => {
    fc.assert(
      fc.property(fc.array(anyRecord), fc.array(fc.nat(), { maxLength: 3 }), (records, at) => {
        const printed = written(records, writeJson)
        expect(printed.filter((byte) => byte === 10)).toHaveLength(records.length)
        const reader = new PieceReader(bytes('\n'), jsonParser({ topic: '' }, false))
        const again = read(reader, cut(printed, at))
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
    ['{"', 'it is no JSON: '],
    ['{', 'it is the first of several of one JSON; jq -c prints each on one line'],
    ['[]', 'it is no JSON object such as {"key":"k","value":"v"}'],
    ['{"key":"a"}', 'the field "value" is missing; null is a tombstone'],
    ['{"value":"\\ud800"}', '"value" holds half a character; bytes go as {"base64": "…"}'],
    ['{"value":{"base64":"a!"}}', 'the base64 of "value" is damaged'],
    ['{"value":"a","payload":"b"}', 'there is no field "payload" in a record'],
    ['{"value":"a","partition":"0"}', '"partition" is no whole number'],
    ['{"value":"a","headers":[{"value":"b"}]}', 'a header is no object with "key" and "value"'],
  ])('%s is refused with its reason', (line, reason) => {
    const reader = new PieceReader(bytes('\n'), jsonParser(common, false))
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

  test.each([
    ['%x', '-f: there is no %x. Known are %t %p'],
    ['%v{json}', '-f: %v{json} is not known, %v can be %v{hex} and %v{base64}.'],
    ['%v{hex', '-f: a } is missing behind "{hex".'],
    ['\\q', '-f: "\\q" has no meaning.'],
  ])('%s is refused', (text, reason) => {
    expect(() => format(text)).toThrow(reason)
  })

  test('what says its lengths is read as it was written, whatever its bytes', () => {
    const parts = format('%p %T %K %k%S %s')
    fc.assert(
      fc.property(fc.array(anyRecord), fc.array(fc.nat(), { maxLength: 3 }), (records, at) => {
        const printed = written(records, formatWriter(parts, Buffer.alloc(0)))
        const again = read(new FormatReader(parts, common, asIs, '-f'), cut(printed, at))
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

  test('fields end where the text behind them begins, the last one with the input', () => {
    const reader = new FormatReader(format('%k -> %v;\\n'), common, asIs, '-f')
    const records = read(reader, cut(bytes('a -> b -> c;\n -> ;\nx -> y'), [3, 5, 9, 12]))
    expect(records.map(({ key, value }) => [textOf(key), textOf(value)])).toEqual([
      ['a', 'b -> c'],
      ['', ''],
      ['x', 'y'],
    ])
  })

  test.each([
    ['%k%v\\n', '-f: text is missing between two tokens, to tell them apart.'],
    ['%k\\n', '-f lacks %v, the value.'],
    ['%h{%k} %v\\n', '-f: %h{…} can only be written.'],
  ])('%s cannot be read', (text, reason) => {
    expect(() => new FormatReader(format(text), common, asIs, '-f')).toThrow(reason)
  })

  test('an input that does not follow its format is refused where it leaves it', () => {
    const reader = new FormatReader(format('%S:%v\\n'), common, asIs, '-f')
    const records: ProducerRecord[] = []
    expect(() => reader.push(bytes('1:a\n2:abc\n'), records)).toThrow(
      '"\\n" is expected where "c" stands',
    )
    expect(records.map(({ value }) => textOf(value))).toEqual(['a'])
  })

  test('an input that ends before the last field is refused', () => {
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
])('the place "%s"', (text, expected) => {
  expect(placeOf(text, 10_000_000)).toEqual(expected)
})

test('escapes are bytes, and all else is itself', () => {
  expect([...unescaped('ä\\n\\x00\\xFF\\\\n', '-D')]).toEqual([195, 164, 10, 0, 255, 92, 110])
})
