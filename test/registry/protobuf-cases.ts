/** Generates `.proto` files that import each other, and that reuse a few names in all their scopes. */
import { SeededRandom } from '@samsa/testkit/seeded-random'

export interface ProtobufCase {
  readonly seed: number
  readonly root: string
  readonly files: Readonly<Record<string, string>>
}

interface Declaration {
  readonly path: readonly string[]
  readonly isEnum: boolean
  readonly syntax: string
  readonly nested: readonly Declaration[]
}

const KEYS =
  'int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string'.split(' ')
const SCALARS = [...KEYS, 'float', 'double', 'bytes']
const WELL_KNOWN =
  'Any Duration Empty FieldMask Struct Value ListValue NullValue Timestamp UInt64Value FloatValue BytesValue'.split(
    ' ',
  )
const WELL_KNOWN_FILES = 'any duration empty field_mask struct timestamp wrappers'.split(' ')
const FIELD_NAMES = 'constructor __proto__ to_string valueOf a_1b _c message optional'.split(' ')
const FEATURES = [
  'repeated_field_encoding = EXPANDED',
  'message_encoding = DELIMITED',
  'utf8_validation = NONE',
  'field_presence = IMPLICIT',
  'enum_type = CLOSED',
]

const flatten = (types: readonly Declaration[]): Declaration[] =>
  types.flatMap((type) => [type, ...flatten(type.nested)])

/** protoc rejects some cases, such as those in which a name is shadowed by a scope that lacks it. */
export function generateCase(seed: number): ProtobufCase {
  return { seed, root: '3.proto', files: new CaseWriter(seed).writeFiles() }
}

class CaseWriter {
  readonly #random: SeededRandom
  readonly #taken = new Set<string>()
  #syntax = ''
  #features: string[] = []
  #visible: Declaration[] = []
  #count = 0

  constructor(seed: number) {
    this.#random = new SeededRandom(seed)
  }

  writeFiles(): Record<string, string> {
    const files: Record<string, string> = {}
    const exported: Declaration[][] = []
    for (let index = 0; index < 4; index++) {
      const syntax = (this.#syntax = this.#choose(['proto2', 'proto3', 'proto3', '2023']))
      const scope = this.#choose([[], ['p'], ['p', 'q'], ['p', 'q', 'r'], ['s']])
      const own = this.#declare(scope, 0)
      if (index === 3)
        own.unshift({
          path: [...scope, 'Root'],
          isEnum: false,
          syntax,
          nested: this.#declare([...scope, 'Root'], 1),
        })
      const imports = exported
        .map((types, at) => ({ types, at, modifier: this.#choose(['', '', 'public']) }))
        .filter(({ at }) => at === index - 1 || this.#isOneIn(4))
      this.#visible = flatten([...own, ...imports.flatMap(({ types }) => types)])
      this.#features = FEATURES.filter(() => syntax === '2023' && this.#isOneIn(4))
      exported.push([...own, ...imports.flatMap(({ types, modifier }) => (modifier ? types : []))])
      files[`${index}.proto`] = [
        `${syntax === '2023' ? 'edition' : 'syntax'} = "${syntax}";`,
        scope.length > 0 ? `package ${scope.join('.')};` : '',
        ...imports.map(({ at, modifier }) => `import ${modifier} "${at}.proto";`),
        ...WELL_KNOWN_FILES.map((name) => `import "google/protobuf/${name}.proto";`),
        ...this.#features.map((feature) => `option features.${feature};`),
        ...own.map((type) => this.#writeType(type)),
      ].join('\n')
    }
    return files
  }

  #choose<T>(choices: readonly T[]): T {
    return choices[this.#random.integer(choices.length)]!
  }

  #isOneIn(count: number): boolean {
    return this.#random.integer(count) === 0
  }

  #declare(scope: readonly string[], depth: number): Declaration[] {
    return ['A', 'B', 'C'].flatMap((name) => {
      const path = [...scope, name]
      if (depth > 2 || this.#taken.has(path.join()) || !this.#isOneIn(2 + depth)) return []
      this.#taken.add(path.join())
      const isEnum = this.#isOneIn(3)
      return [
        {
          path,
          isEnum,
          syntax: this.#syntax,
          nested: isEnum ? [] : this.#declare(path, depth + 1),
        },
      ]
    })
  }

  #writeType({ path, isEnum, nested }: Declaration): string {
    const id = ++this.#count
    if (isEnum)
      return `enum ${path.at(-1)} { option allow_alias = true; Z${id} = 0; V${id} = 1; ALIAS${id} = 1; MIN${id} = -2147483648; }`
    const numbers = [7, 1, 2, 16, 536_870_911, 3, 2048, 4]
    const statements = FIELD_NAMES.flatMap((name, at) =>
      this.#isOneIn(2) ? [this.#writeField(path, name, numbers[at]!)] : [],
    )
    for (const type of nested)
      statements.splice(this.#random.integer(statements.length + 1), 0, this.#writeType(type))
    const group =
      this.#syntax === 'proto2'
        ? 'group MyGroup = 22 { required sint32 n = 1 [default = -5]; }'
        : ''
    if (this.#isOneIn(3))
      statements.push(
        `oneof choice { ${this.#chooseType(path)} x = 20; ${this.#chooseType(path)} y = 21; ${group} }`,
      )
    else if (group && this.#isOneIn(2)) statements.push(`repeated ${group}`)
    if (this.#syntax !== 'proto3' && this.#isOneIn(3))
      statements.push(
        `extensions 100; extend .${path.join('.')} { ${this.#choose(['repeated', group && 'optional'])} ${this.#chooseType(path)} more = 100; }`,
      )
    return `message ${path.at(-1)} {\n${statements.join('\n')}\n}`
  }

  #writeField(scope: readonly string[], name: string, number: number): string {
    const type = this.#chooseType(scope)
    if (this.#isOneIn(5)) return `map<${this.#choose(KEYS)}, ${type}> ${name} = ${number};`
    const isEdition = this.#syntax === '2023'
    const label = this.#choose([
      'repeated',
      isEdition ? '' : 'optional',
      this.#syntax === 'proto2' ? 'optional' : '',
    ])
    const options = this.#isOneIn(6) ? [`json_name = "json ${number}"`] : []
    if (/^\w+(32|64)$/.test(type) && this.#isOneIn(2)) {
      if (label === 'repeated')
        options.push(
          isEdition ? 'features.repeated_field_encoding = PACKED' : `packed = ${this.#isOneIn(2)}`,
        )
      else if (isEdition)
        options.push(
          `features.field_presence = ${this.#choose(['EXPLICIT', 'IMPLICIT', 'LEGACY_REQUIRED'])}`,
        )
    }
    return `${label} ${type} ${name} = ${number} ${options.length > 0 ? `[${options.join()}]` : ''};`
  }

  /** The shortest spelling of a type may name another type, which is the point. */
  #chooseType(scope: readonly string[]): string {
    if (this.#isOneIn(3)) return this.#choose(SCALARS)
    if (this.#isOneIn(4)) return `google.protobuf.${this.#choose(WELL_KNOWN)}`
    const needsOpen =
      this.#syntax === 'proto3' || this.#features.includes('field_presence = IMPLICIT')
    const { path } = this.#choose(
      this.#visible.filter(({ isEnum, syntax }) => !isEnum || !needsOpen || syntax === 'proto3'),
    )
    let shared = 0
    while (shared < path.length - 1 && path[shared] === scope[shared]) shared++
    const isShort = shared === path.length - 1 || this.#isOneIn(5)
    return isShort ? path.slice(shared).join('.') : `.${path.join('.')}`
  }
}
