/** Generates JSON schemas of several files, each with values that are likely to be valid or nearly so. */
import { basename, dirname, relative } from 'node:path/posix'
import {
  isJsonObject,
  type Json,
  type JsonObject,
  type SchemaSource,
  stringifyJson,
  withImports,
} from '@samsa/serde'
import { findImports } from '@samsa/serde/imports'
import { SeededRandom } from '@samsa/testkit/seeded-random'

export const BASE_URI = 'https://schemas.invalid/'
export const MAIN_PATH = 'x/main.json'
/** No schema declares a property of this name. */
export const UNDECLARED = 'undeclared'

const DRAFTS = new Map([
  [4, 'http://json-schema.org/draft-04/schema#'],
  [6, 'http://json-schema.org/draft-06/schema#'],
  [7, 'http://json-schema.org/draft-07/schema#'],
  [2019, 'https://json-schema.org/draft/2019-09/schema'],
  [2020, 'https://json-schema.org/draft/2020-12/schema'],
])
const STRINGS = ['', 'a', 'ab', 'ba', '😀😀', 'Größe "\\\n.']
const INTEGERS = [0, 1, -3, 6, 2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)]
const NUMBERS = [0, 2, 1.5, -0.25, 5e-324, 1.7976931348623157e308]
const ANY: readonly Json[] = [
  null,
  true,
  'a',
  1,
  1.5,
  2n ** 64n,
  [],
  [1, 'a', 1],
  {},
  { [UNDECLARED]: [null] },
]

export interface GeneratedSchema {
  readonly seed: number
  readonly files: Readonly<Record<string, JsonObject>>
  readonly source: SchemaSource
  readonly values: readonly Json[]
}

interface Part {
  readonly schema: JsonObject
  readonly sample: () => Json
}

interface File {
  readonly path: string
  readonly definitions: Record<string, JsonObject>
}

/** Returns `count` schemas, from the seed `SAMSA_PROPERTY_SEED` times `count` on. `strayRate` is the share of arbitrary values. */
export function generateSchemas(count: number, strayRate: number): Promise<GeneratedSchema[]> {
  const first = Number(process.env['SAMSA_PROPERTY_SEED'] ?? 0) * count
  return Array.fromAsync({ length: count }, async (_, index) => {
    const generator = new Generator(first + index, strayRate)
    const { schema, sample } = generator.createMain()
    const { files } = generator
    const text = stringifyJson(schema)
    const imports = await findImports(
      { path: MAIN_PATH, format: 'JSON', text },
      {
        readText: async (path) => stringifyJson(files[path]!),
        isFile: async (path) => path in files,
        listFolder: async (folder) =>
          Object.keys(files)
            .filter((path) => dirname(path) === folder)
            .map((path) => basename(path)),
      },
    )
    return {
      seed: first + index,
      files,
      source: withImports('JSON', text, imports),
      values: Array.from({ length: 20 }, sample),
    }
  })
}

class Generator {
  readonly files: Record<string, JsonObject> = {}
  readonly #random: SeededRandom
  readonly #strayRate: number
  readonly #draft: number
  /** What follows the name of a file in its `$id`. Undefined if files have no `$id`. */
  readonly #idSuffix: string | undefined
  readonly #finished: (Part & { readonly path: string })[] = []
  #serial = 0
  #isInCycle = false

  constructor(seed: number, strayRate: number) {
    this.#random = new SeededRandom(seed)
    this.#strayRate = strayRate
    this.#draft = this.#pick([...DRAFTS.keys()])
    this.#idSuffix = this.#pick([undefined, '.json', ''])
  }

  createMain(): Part {
    return this.#createFile(MAIN_PATH, (file) => this.#createObject(file, 3))
  }

  get #id(): string {
    return this.#draft === 4 ? 'id' : '$id'
  }

  get #defs(): string {
    return this.#draft < 2019 ? 'definitions' : '$defs'
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.integer(items.length)]!
  }

  #maybe(keywords: JsonObject, draftMin: number = 4): JsonObject {
    return this.#draft >= draftMin && this.#random.integer(6) === 0 ? keywords : {}
  }

  #nameOf(path: string): string {
    return path.replace('.json', this.#idSuffix ?? '.json')
  }

  #createFile(path: string, create: (file: File) => Part): Part {
    this.files[path] = {}
    const definitions = {}
    const { schema, sample } = create({ path, definitions })
    this.files[path] = {
      $schema: DRAFTS.get(this.#draft),
      [this.#id]: this.#idSuffix === undefined ? undefined : BASE_URI + this.#nameOf(path),
      ...('$ref' in schema ? { allOf: [schema] } : schema),
      [this.#defs]: definitions,
    }
    this.#finished.push({ path, schema, sample })
    return { schema: this.files[path], sample }
  }

  #referTo(path: string, from: File): JsonObject {
    const isAbsolute = this.#idSuffix !== undefined && this.#random.integer(3) === 0
    return { $ref: this.#nameOf(isAbsolute ? BASE_URI + path : relative(dirname(from.path), path)) }
  }

  /** Puts a schema into another file, whose name recurs in other folders, or among the definitions. */
  #createReference(file: File, create: (file: File) => Part): Part {
    const path = `${this.#pick(['', 'x/', 'y/', 'x/y/'])}${this.#pick(['s', 't'])}.json`
    if (!(path in this.files) && this.#random.integer(2) === 0)
      return { ...this.#createFile(path, create), schema: this.#referTo(path, file) }
    const name = `d${this.#serial++}`
    const { schema, sample } = create(file)
    const anchor = this.#draft < 2019 ? { [this.#id]: `#${name}` } : { $anchor: name }
    file.definitions[`${name}/ ~`] = { ...anchor, allOf: [schema] }
    return {
      schema: { $ref: this.#pick([`#${name}`, `#/${this.#defs}/${name}~1%20~0/allOf/0`]) },
      sample,
    }
  }

  #create(file: File, depth: number): Part {
    const create = (where: File = file): Part => this.#create(where, depth - 1)
    const createObject = (): Part => this.#createObject(file, depth - 1)
    const unite = (parts: readonly Part[]): Part => ({
      schema: { [this.#pick(['anyOf', 'oneOf'])]: parts.map(({ schema }) => schema) },
      sample: () => this.#pick(parts).sample(),
    })
    const { schema, sample } =
      depth <= 0 || this.#random.integer(3) === 0
        ? this.#createLeaf(file)
        : this.#pick([
            createObject,
            () => this.#createArray(create),
            () => this.#createReference(file, create),
            () => this.#createTree(file, create),
            () => unite([create(), create()]),
            () => unite([createObject(), createObject()]),
            (): Part => {
              const value = create()
              return {
                schema: { type: 'object', additionalProperties: value.schema },
                sample: () => ({ k: value.sample() }),
              }
            },
          ])()
    return {
      schema,
      sample: () => (this.#random.fraction() < this.#strayRate ? this.#pick(ANY) : sample()),
    }
  }

  #createLeaf(file: File): Part {
    if (this.#finished.length > 0 && this.#random.integer(6) === 0) {
      const { path, sample } = this.#pick(this.#finished)
      return { schema: this.#referTo(path, file), sample }
    }
    if (this.#random.integer(40) === 0) {
      // This closes a cycle of files. A value goes round it once.
      const sample = (): Json => {
        if (this.#isInCycle || this.#random.integer(2) === 0) return []
        this.#isInCycle = true
        const value = this.#finished.at(-1)!.sample()
        this.#isInCycle = false
        return [value]
      }
      return { schema: { type: 'array', items: this.#referTo(MAIN_PATH, file) }, sample }
    }
    const limit = this.#pick(INTEGERS)
    const limits = {
      ...this.#maybe({ maximum: this.#pick([1, 2n ** 53n, 2n ** 63n - 2n]) }),
      ...this.#maybe(
        this.#draft === 4
          ? { minimum: limit, exclusiveMinimum: true }
          : { exclusiveMinimum: limit },
      ),
    }
    const listed = [this.#pick(ANY), 'b']
    const [schema, values] = this.#pick<[JsonObject, readonly Json[]]>([
      [
        {
          type: 'string',
          ...this.#maybe({ maxLength: 2 }),
          ...this.#maybe({ pattern: this.#pick(['a', '^(?!a)']) }),
        },
        STRINGS,
      ],
      [{ type: 'integer', ...limits, ...this.#maybe({ multipleOf: 3 }) }, INTEGERS],
      [{ type: 'number', ...limits }, NUMBERS],
      [{ type: ['boolean', 'null'] }, [true, false, null]],
      [{ type: ['string', 'integer'] }, [...STRINGS, ...INTEGERS]],
      [{ type: 'null' }, [null]],
      [{ enum: listed, ...this.#maybe({ const: listed[0] }, 6) }, listed],
      [{ type: 'object' }, ANY.filter(isJsonObject)],
      [this.#maybe({ not: { type: 'string' } }), ANY],
    ])
    return { schema, sample: () => this.#pick(values) }
  }

  #createArray(create: () => Part): Part {
    const [rest, first] = [create(), this.#random.integer(2) === 0 ? create() : undefined]
    const [prefix, others] =
      this.#draft === 2020
        ? (['prefixItems', this.#pick(['items', 'unevaluatedItems'])] as const)
        : (['items', 'additionalItems'] as const)
    const schema = {
      type: 'array',
      ...(first ? { [prefix]: [first.schema], [others]: rest.schema } : { items: rest.schema }),
      ...this.#maybe({ uniqueItems: true }),
      ...this.#maybe({ minItems: 1 }),
      ...this.#maybe({ contains: { type: 'string' }, ...this.#maybe({ maxContains: 1 }) }, 6),
    }
    return {
      schema,
      sample: () =>
        [first ?? rest, rest, rest].slice(0, this.#random.integer(4)).map((part) => part.sample()),
    }
  }

  /** Creates a recursive object. In draft 2020-12, a second resource extends it through a dynamic anchor. */
  #createTree(file: File, create: () => Part): Part {
    const name = `d${this.#serial++}`
    const value = create()
    const self = { $ref: `#/${this.#defs}/${name}` }
    const sample = (): Json => ({
      value: value.sample(),
      ...(this.#random.integer(2) === 0 && { next: sample() }),
    })
    if (this.#draft === 2020 && this.#idSuffix !== undefined) {
      const base = {
        $id: `${BASE_URI}${name}`,
        $dynamicAnchor: name,
        properties: { next: { $dynamicRef: `#${name}` } },
      }
      file.definitions[`${name}base`] = base
      file.definitions[name] = {
        type: 'object',
        $dynamicAnchor: name,
        $ref: base.$id,
        properties: { value: { $ref: `${BASE_URI}${this.#nameOf(file.path)}${self.$ref}value` } },
      }
      file.definitions[`${name}value`] = value.schema
    } else
      file.definitions[name] = { type: 'object', properties: { value: value.schema, next: self } }
    return { schema: self, sample }
  }

  #createObject(file: File, depth: number): Part {
    const [name, optional] = [
      `p${this.#serial++}`,
      this.#pick(['shared', `p${this.#serial++}`, `p${this.#serial++}`]),
    ]
    const [first, second] = [this.#create(file, depth - 1), this.#create(file, depth - 1)]
    const more =
      depth > 0 ? this.#createExtension(file, depth - 1, name) : { schema: {}, sample: () => ({}) }
    const schema = {
      type: 'object',
      properties: { [name]: first.schema, [optional]: second.schema },
      required: [name],
      ...(depth <= 0 && this.#maybe({ additionalProperties: false })),
      ...this.#maybe({ unevaluatedProperties: false }, 2020),
      ...this.#maybe(this.#pick([{ minProperties: 2 }, { propertyNames: { maxLength: 6 } }]), 6),
      ...this.#maybe({
        [this.#draft < 2019 ? 'dependencies' : 'dependentRequired']: { [name]: [optional] },
      }),
      ...more.schema,
    }
    const sample = (): Json => ({
      [name]: first.sample(),
      ...(this.#random.integer(3) > 0 && { [optional]: second.sample() }),
      ...(more.sample() as JsonObject),
      ...this.#maybe(this.#maybe({ [UNDECLARED]: 1 })),
    })
    return { schema, sample }
  }

  /** Creates keywords that declare more properties for an object with the property `name`. */
  #createExtension(file: File, depth: number, name: string): Part {
    const create = (where: File = file): Part => this.#createObject(where, depth)
    const keyword = this.#pick([
      'allOf',
      'anyOf',
      'oneOf',
      '$ref',
      'dependencies',
      'patternProperties',
      'additionalProperties',
      this.#draft < 7 ? 'allOf' : 'if',
    ])
    if (keyword === '$ref') return this.#createReference(file, create)
    if (keyword.endsWith('Properties')) {
      const { schema, sample } = this.#create(file, depth)
      return {
        schema: { [keyword]: keyword === 'patternProperties' ? { '^k': schema } : schema },
        sample: () => ({ k: sample() }),
      }
    }
    const a = this.#random.integer(2) === 0 ? create() : this.#createReference(file, create)
    if (keyword === 'allOf') return { ...a, schema: { allOf: [a.schema] } }
    if (keyword === 'dependencies')
      return {
        ...a,
        schema: { [this.#draft < 2019 ? keyword : 'dependentSchemas']: { [name]: a.schema } },
      }
    const b = create()
    const entries: [string, Json][] =
      keyword === 'if'
        ? [
            ['if', { properties: { [name]: { type: ['string', 'object'] } } }],
            ['then', a.schema],
            ['else', b.schema],
          ]
        : [[keyword, [a.schema, b.schema]]]
    const sample = (): Json =>
      Object.assign(
        {},
        ...this.#pick([[a], [b], [a, b]]).map((part) => part.sample()),
      ) as JsonObject
    return { schema: Object.fromEntries(entries), sample }
  }
}
