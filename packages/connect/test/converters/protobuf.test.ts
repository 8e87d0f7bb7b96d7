import { type Json, stringifyJson } from '@samsa/serde'
import { KNOWN_FILES } from '@samsa/serde/known-files'
import { protobufFromJson, ProtobufSchema } from '@samsa/serde/protobuf'
import { expect, test } from 'vitest'
import type { Value } from '../../src/api/index.ts'
import { createProtobufMapping } from '../../src/registry-converters/protobuf.ts'

const IMPORTS = [...KNOWN_FILES.keys()]
  .filter((name) => /\/(struct|timestamp|date|timeofday|decimal)\./.test(name))
  .map((name) => `import "${name}";`)
  .join('')

/** Converts messages with the field `a`. */
function open(type: string, ...textTypes: string[]) {
  const text = `syntax = "proto3"; ${IMPORTS} message M { ${type} a = 1; } enum E { Z = 0; } message AEntry { string key = 1; bool value = 2; }`
  const source = { format: 'PROTOBUF', text } as const
  const reports: string[] = []
  const report = (field: string): void => void reports.push(field)
  const mapping = createProtobufMapping({
    replacesNull: true,
    scrubsNames: false,
    isEnhanced: false,
    nullables: 'auto',
    textTypes: new Set(textTypes),
    onInexact: report,
    onMismatch: report,
    onRounded: report,
  })
  const serialize = (a: Json): Buffer => {
    const schema = new ProtobufSchema(source)
    return schema.encode(schema.findMessage()!, protobufFromJson(schema.findMessage()!, { a }))
  }
  return { source, mapping, reports, serialize, read: mapping.createReader(source) }
}

test.for<[string, Json, Value]>([
  ['google.protobuf.Struct', { b: [1, null, {}] }, '{"b":[1,null,{}]}'],
  ['google.protobuf.Value', '1', '"1"'],
  ['repeated google.protobuf.Value', [null], ['null']],
  ['google.protobuf.ListValue', [], '[]'],
  ['E', -7, 'UNKNOWN_ENUM_VALUE_E_-7'],
  ['double', -0, -0],
  ['float', 'NaN', NaN],
  ['sint64', -(2n ** 63n), -(2n ** 63n)],
  ['map<uint32, bool>', { 4_294_967_295: false }, new Map([[4_294_967_295, false]])],
  ['google.protobuf.Timestamp', '1969-12-31T23:59:59.999Z', -1],
  ['google.type.Date', { year: 1, month: 1, day: 1 }, -719_162],
  ['google.type.TimeOfDay', { hours: 24 }, 86_400_000],
])('a %s is read, and written back with the same bytes', ([type, json, a]) => {
  const { source, mapping, reports, serialize, read } = open(type)
  const { value, schema } = read(serialize(json))
  expect(value).toEqual({ a })
  expect(mapping.createWriter(source, schema)(value)).toEqual(serialize(json))
  expect(reports).toEqual([])
})

test.for<[string, Json, Value]>([
  ['uint64', '18446744073709551615', '18446744073709551615'],
  ['google.protobuf.Timestamp', '2024-01-01T00:00:00.000000001Z', '2024-01-01T00:00:00.000000001Z'],
  ['google.type.TimeOfDay', { nanos: 1 }, '{"nanos":1}'],
  ['repeated AEntry', [{ value: true }, {}], ['{"value":true}', '{}']],
])('a %s that is altered is reported, and protobuf.text.types keeps it', ([type, json, a]) => {
  const [plain, exact] = [open(type), open(type, type.replace('repeated ', ''))]
  plain.read(plain.serialize(json))
  expect(plain.reports).toEqual(['M.a'])
  expect(exact.read(plain.serialize(json)).value).toEqual({ a })
  expect(exact.reports).toEqual([])
})

test.for<[string, Json]>([
  ['google.type.Date', { month: 2, day: 1 }],
  ['google.type.Date', { year: 2023, month: 2 }],
  ['google.type.TimeOfDay', { hours: 23, minutes: 59, seconds: 60 }],
  ['google.protobuf.Timestamp', { seconds: '9223372036854775807' }],
])('a %s of %j is an error with its field, and protobuf.text.types keeps it', ([type, json]) => {
  const { read, serialize } = open(type)
  expect(() => read(serialize(json))).toThrow('Field M.a')
  expect(open(type, type).read(serialize(json)).value).toEqual({ a: stringifyJson(json) })
})

test('an unknown field and a rounded double are reported', () => {
  const { source, mapping, reports, read } = open('float')
  read(Buffer.of(0, 0x10, 1))
  for (const a of [0.1, 16_777_217]) mapping.createWriter(source, undefined)({ a })
  expect(reports).toEqual(['number 2 of M', 'a'])
})

test.for<[string, Value]>([
  ['uint64', -1],
  ['google.type.Date', new Date(1)],
  ['google.protobuf.Struct', '{'],
])('a %s field rejects %j', ([type, a]) => {
  const { source, mapping } = open(type)
  expect(() => mapping.createWriter(source, undefined)({ a })).toThrow('Field a')
})
