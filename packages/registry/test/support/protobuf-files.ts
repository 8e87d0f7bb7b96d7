/** Generates valid `.proto` files that use most of the language. */
import { SeededRandom } from '@samsa/testkit/seeded-random'
import fc from 'fast-check'

/** Returns an integer from 0 up to, but not including, `below`. */
export type Pick = (below: number) => number

/** Runs a check with `numRuns` seeds. Drawing each number from fast-check would take longer than the check. */
export function checkSeeds(numRuns: number, check: (pick: Pick) => void): void {
  const property = fc.property(fc.noShrink(fc.noBias(fc.nat())), (seed) => {
    const random = new SeededRandom(seed)
    check((below) => random.integer(below))
  })
  fc.assert(property, { numRuns })
}

export function choose<T>(pick: Pick, items: readonly T[]): T {
  return items[pick(items.length)]!
}

export const CUSTOM_OPTIONS: string = `syntax = "proto2";
package my;
import "google/protobuf/descriptor.proto";
enum Level { LOW = 0; HIGH = 1; BELOW = -1; }
message Rule {
  optional sint64 min = 1;
  optional uint64 max = 2;
  repeated float weights = 3 [packed = true];
  optional Rule inner = 4;
  optional Level level = 5;
  optional bytes raw = 6;
  optional sfixed32 offset = 7;
  optional group Extra = 8 { optional double ratio = 1; }
  extensions 100 to 199;
}
extend Rule { optional bool strict = 100; }
extend google.protobuf.FieldOptions { optional Rule rule = 50000; repeated string tag = 50001; }
extend google.protobuf.MessageOptions { optional fixed64 id = 50000; }
extend google.protobuf.OneofOptions { optional bool needed = 50000; }
extend google.protobuf.EnumValueOptions { optional string label = 50000; }
`

const FIELD_OPTIONS = [
  [],
  [],
  ['deprecated = true'],
  ['(my.tag) = "b"', "(.my.tag) = 'a\\n\\303\\251' '\\u00e9\"'"],
  ['(my.rule).max = 0xFFFFFFFFFFFFFFFF', '(my.rule).inner.min = -9223372036854775808'],
  ['(my.rule) = { weights: [0.1, -inf, 1e10] level: BELOW, raw: "\\xff\\0"; offset: -010 }'],
  ['(my.rule) = { inner < [my.strict]: true > Extra { ratio: .5 } weights: 1 weights: 2 }'],
  [
    '(confluent.field_meta) = { doc: "", params: [{ value: "1", key: "z" }, { key: "a" }], tags: "PII" }',
  ],
]

const DEFAULTS: Readonly<Record<string, string>> = {
  double: '-1.50',
  float: '0.1',
  int32: '-0x10',
  int64: '9223372036854775807',
  uint32: '017',
  uint64: '18446744073709551615',
  sint32: '-1',
  sint64: '0',
  fixed32: '4294967295',
  fixed64: '1',
  sfixed32: '-2',
  sfixed64: '-3',
  bool: 'true',
  string: '"é\\t\\\\"',
  bytes: '"\\377\'a\\303\\251"',
  Color: 'BLUE',
}
const TYPES = [
  ...Object.keys(DEFAULTS),
  'M0',
  'google.protobuf.Struct',
  '.google.protobuf.Timestamp',
]

export function generateFile(pick: Pick): string {
  const syntax = choose(pick, ['proto3', 'proto2', 'proto3', '2023'])
  const isProto2 = syntax === 'proto2'
  let serial = 0
  const times = (most: number, write: () => string): string =>
    Array.from({ length: pick(most + 1) }, write).join('\n')
  const nextNumber = (): number => ++serial + 1000 * pick(3)

  const writeField = (labels: readonly string[]): string => {
    const [type, label, number] = [choose(pick, TYPES), choose(pick, labels), nextNumber()]
    const options = [...choose(pick, FIELD_OPTIONS)]
    if (pick(6) === 0) options.push(`json_name = "${choose(pick, ['other', 'field'])}${serial}"`)
    if (syntax !== 'proto3' && label !== 'repeated' && type in DEFAULTS && pick(2) === 0)
      options.push(`default = ${DEFAULTS[type]}`)
    return `${label} ${type} field_${serial} = ${number} ${options.length > 0 ? `[${options.join(', ')}]` : ''}; // a comment`
  }

  const writeMember = (depth: number): string => {
    const labels = {
      proto2: ['optional', 'required', 'repeated'],
      proto3: ['', 'optional', 'repeated'],
    }[syntax] ?? ['', 'repeated']
    const kind = pick(10)
    const number = nextNumber()
    if (kind === 0)
      return `map<${choose(pick, ['string', 'sint64', 'bool'])}, ${choose(pick, TYPES)}> by_key_${serial} = ${number};`
    if (kind === 1)
      return `oneof choice_${serial} { ${times(1, () => 'option (my.needed) = true;')} ${writeField([''])}\n${times(2, () => writeField(['']))}\n}`
    if (kind === 2 && depth < 3) return writeMessage(`N${serial}`, depth + 1)
    if (kind === 3)
      return `enum E${serial} { Z${serial} = 0; P${serial} = 7; Q${serial} = -1 [(my.label) = "q"]; reserved 9 to max; }`
    if (kind === 4)
      return `reserved ${5000 + serial * 3} to ${5001 + serial * 3}, ${5002 + serial * 3}; reserved ${syntax === '2023' ? `old${serial}` : `"old${serial}"`};`
    if (kind === 5 && isProto2)
      return `repeated group Part${serial} = ${number} { ${writeField(labels)}\n}`
    return writeField(labels)
  }

  const writeMessage = (name: string, depth: number, first: string = ''): string =>
    `message ${name} { ${first} ${times(1, () => 'option (my.id) = 42;')}\n${times(5, () => writeMember(depth))}\n}`

  const hasExtensions = syntax !== 'proto3'
  return [
    `${syntax === '2023' ? 'edition' : 'syntax'} = "${syntax}";`,
    choose(pick, ['', 'package shop;', 'package shop.v1;']),
    'import public "google/protobuf/timestamp.proto"; import "my.proto";',
    'import "google/protobuf/struct.proto"; /* a comment */ import "confluent/meta.proto";',
    times(1, () => 'option optimize_for = CODE_SIZE; option java_package = "com.shop";'),
    syntax === '2023' ? times(1, () => 'option features.enum_type = CLOSED;') : '',
    'enum Color { option allow_alias = true; RED = 0; BLUE = 2; NAVY = 2; GREEN = 1; }',
    writeMessage('M0', 1, hasExtensions ? 'extensions 20000 to max, 10000;' : ''),
    times(2, () => writeMessage(`M${++serial}`, 1)),
    hasExtensions
      ? times(2, () => `extend M0 { repeated Color more_${++serial} = ${30_000 - serial}; }`)
      : '',
    times(
      1,
      () =>
        'service Shop { rpc Get(M0) returns (stream M0) { option idempotency_level = IDEMPOTENT; } rpc Put(stream M0) returns (M0); }',
    ),
  ].join('\n')
}
