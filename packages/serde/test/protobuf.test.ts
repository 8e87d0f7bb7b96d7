import { describe, expect, test } from 'vitest'
import { protobufFromJson, ProtobufSchema, type ProtobufSettings } from '../src/formats/protobuf.ts'
import { parseJson } from '../src/json.ts'
import { KNOWN_FILES } from '../src/protobuf/known-files.table.ts'

const P3 = 'syntax = "proto3";'

/** Converts between JSON and hexadecimal payloads, which begin with the message indexes. */
function open(text: string, files: Record<string, string> = {}, settings?: ProtobufSettings) {
  const schema = new ProtobufSchema(
    { format: 'PROTOBUF', text, references: new Map(Object.entries(files)) },
    settings,
  )
  return {
    read: (hex: string): string => {
      const { message, value } = schema.decode(Buffer.from(hex, 'hex'))
      return schema.toJson(message, value)
    },
    write: (json: string, name?: string): string => {
      const message = schema.findMessage(name)!
      return schema.encode(message, protobufFromJson(message, parseJson(json))).toString('hex')
    },
  }
}

const withField = (type: string, file?: string): string =>
  file === undefined
    ? `${P3} message M { ${type} a = 1; }`
    : `${P3} import "google/protobuf/${file}.proto"; message M { google.protobuf.${type} a = 1; }`

describe('a type name', () => {
  const [paid, lost] = ['PAID', 'LOST'].map((name) => `enum S { NOT_${name} = 0; ${name} = 1; }`)

  test('is not found in a nested message', () => {
    expect(
      open(`${P3} package p; message M { S s = 1; message N { ${lost} } } ${paid}`).read('000801'),
    ).toBe('{"s":"PAID"}')
  })

  test.for([
    ['', 'PAID'],
    ['public', 'LOST'],
  ])('is found in the import of an import only if that is public: %s', ([modifier, name]) => {
    const files = {
      a: `${P3} package p; import ${modifier} "b"; ${paid}`,
      b: `${P3} package p.q; ${lost}`,
    }
    expect(
      open(`${P3} package p.q; import "a"; message M { S s = 1; }`, files).read('000801'),
    ).toBe(`{"s":"${name}"}`)
  })
})

describe('message indexes after a map', () => {
  const text = `${P3} message M { map<string, string> m = 1;
    message Paid { int64 paid = 1; } message Refunded { int64 refunded = 1; } message Note { string note = 1; } }`

  test.for([
    ['0400000864', '{"paid":"100"}'],
    ['0400040864', '{"refunded":"100"}'],
    ['0400040a0178', '{"note":"x"}'],
    ['0400060a0178', '{"note":"x"}'],
  ] as const)('name the only message that fits %s', ([hex, json]) => {
    expect(open(text).read(hex)).toBe(json)
  })

  test('are an error or a warning if two messages fit', () => {
    expect(() => open(text).read('0400020864')).toThrow('M.Refunded or M.Paid')
    const warnings: string[] = []
    open(text, {}, { onAmbiguity: (warning) => warnings.push(warning) }).read('0400020864')
    expect(warnings).toEqual([expect.stringContaining('protobuf.count.map.entries')])
  })

  test.for([
    [true, 'Paid'],
    [false, 'Refunded'],
  ] as const)('follow the setting %s', ([countsMapEntries, name]) => {
    const { read, write } = open(text, {}, { countsMapEntries })
    expect(read('0400020864')).toBe(`{"${name.toLowerCase()}":"100"}`)
    expect(write('{}', name)).toBe('040002')
  })

  test('are written with only the entries that the text declares as messages', () => {
    const entry =
      'repeated MEntry m = 1; message MEntry { option map_entry = true; string key = 1; string value = 2; }'
    expect(open(text).write('{}', 'Paid')).toBe('040000')
    expect(open(text.replace(/map<.*/, entry)).write('{}', 'Paid')).toBe('040002')
  })
})

test.for([
  [
    'a group in a oneof',
    'message M { oneof o { group MyG = 1 { optional int32 a = 2; } } }',
    '{"myg":{"a":1}}',
    '0b10010c',
  ],
  [
    "a language's features",
    'edition = "2023"; import "google/protobuf/java_features.proto"; message M { int32 a = 1; }',
    '{"a":0}',
    '0800',
  ],
  [
    'every built-in import',
    `${[...KNOWN_FILES.keys()].map((name) => `import "${name}";`).join('')} message M { optional google.type.Color a = 1; }`,
    '{"a":{"alpha":0}}',
    '0a022200',
  ],
  [
    "the names of an object's properties",
    `${P3} message M { int32 constructor = 1; int32 __proto__ = 2 [json_name = "__proto__"]; }`,
    '{"constructor":1,"__proto__":2}',
    '08011002',
  ],
  [
    'a shared JSON name',
    'message M { optional int32 a_b = 1; optional int32 aB = 2; }',
    '{"a_b":1,"aB":2}',
    '08011002',
  ],
  [
    'a part of descriptor.proto',
    withField('SourceCodeInfo', 'descriptor'),
    '{"a":{"location":[{}]}}',
    '0a020a00',
  ],
  ['a negative zero', withField('float'), '{"a":-0.0}', '0d00000080'],
  ['the largest float', withField('float'), '{"a":3.4028235e+38}', '0dffff7f7f'],
  [
    'the largest uint64',
    withField('uint64'),
    '{"a":"18446744073709551615"}',
    '08ffffffffffffffffff01',
  ],
  [
    'an unknown Any',
    withField('Any', 'any'),
    '{"a":{"@type":"/X","@value":"CAE="}}',
    '0a080a022f5812020801',
  ],
  ['a known Any', withField('Any', 'any'), '{"a":{"@type":"/M","a":{}}}', '0a080a022f4d12020a00'],
  [
    'a nanosecond',
    withField('Timestamp', 'timestamp'),
    '{"a":"1970-01-01T00:00:00.000000001Z"}',
    '0a021001',
  ],
  [
    'a Timestamp after the year 9999',
    withField('Timestamp', 'timestamp'),
    '{"a":{"seconds":"1099511627776"}}',
    '0a0708808080808020',
  ],
] as const)('a message with %s is read and written', ([, text, json, hex]) => {
  const { read, write } = open(text)
  expect(read(`00${hex}`)).toBe(json)
  expect(write(json)).toBe(`00${hex}`)
})

test.for([
  'message M { int32 a = 1; reserved 1; }',
  `${P3} message M { int32 a = 1 [default = "x"]; oneof o {} } enum E { A = 1; B = 1; }`,
  `${P3} message M { int32 a = 1; } service S { rpc R (X) returns (Y); } extend Z { int32 z = 1; }`,
  `${P3} import "a"; import "a"; message M { int32 a = 1; B b = 2; }`,
  `${P3} import public "a";`,
  `package p; ${P3} option (a) = "two\nlines"; message M { int32 a = 1 { option (b) = .C; } group g = 2; } message group {}`,
  `${P3} message M { int32 a = 1; map<string, BEntry> b = 2; message BEntry {} }`,
  'edition = "2026"; export message M { int32 a = 1; }',
])('records are read with a schema that only some registries store: %s', (text) => {
  const files = {
    a: `${P3} import "b"; message A { int32 a = 1; }`,
    b: `${P3} package other; import "a"; message B { A a = 1; }`,
  }
  expect(open(text, files).read('000801')).toBe('{"a":1}')
})

test('values that the schema does not allow are reported with their fields', () => {
  const fields: string[] = []
  const text =
    'message M { repeated E a = 1; optional string b = 2; map<int32, E> c = 3; } enum E { Z = 0; }'
  const { read } = open(text, {}, { onMismatch: (field) => fields.push(field) })
  expect(read('000a0200071201ff1a0210072001')).toBe('{"a":["Z"],"b":"\ufffd"}')
  expect(fields).toEqual(['M.a', 'M.b', 'M.CEntry[].value', 'number 4 of M'])
})

test.for([
  [withField('int32'), '{"a":2147483648}'],
  [withField('int64'), '{"a":"9007199254740993.5"}'],
  [withField('float'), '{"a":1e39}'],
  [withField('bytes'), '{"a":"a b"}'],
  [withField('string'), '{"a":"\\ud800"}'],
  [withField('map<int32, bool>'), '{"a":{"1":true,"01":false}}'],
  [withField('Timestamp', 'timestamp'), '{"a":"2023-02-29T00:00:00Z"}'],
  [withField('Struct', 'struct'), '{"a":{"id":9007199254740993}}'],
  [withField('Any', 'any'), '{"a":{"b":1}}'],
  [`${P3} message M { oneof a { bool b = 1; bool c = 2; } }`, '{"b":true,"c":true}'],
  ['message M { required int32 a = 1; }', '{}'],
] as const)('%s rejects %s and names the field', ([text, json]) => {
  expect(() => open(text).write(json)).toThrow('M.a')
})

test('a record that is nested too deeply is rejected', () => {
  const { read } = open(
    'edition = "2023"; message M { M a = 1 [features.message_encoding = DELIMITED]; }',
  )
  expect(() => read(`00${'0b'.repeat(10_000)}`)).toThrow('more than 100 messages deep')
})
