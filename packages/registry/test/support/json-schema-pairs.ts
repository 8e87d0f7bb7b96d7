/** Generates a JSON schema and an edited copy, over so few names and values that random values often match them. */
import fc from 'fast-check'

export type Schema = boolean | Record<string, unknown>

const DRAFTS = [
  'http://json-schema.org/draft-07/schema#',
  'https://json-schema.org/draft/2019-09/schema',
  'https://json-schema.org/draft/2020-12/schema',
]
const TYPES = ['string', 'integer', 'number', 'boolean', 'object', 'array', 'null']
const SCALARS = [null, true, false, -1, 0, 1, 1.5, 2, 3, 4, 6, '', 'a', 'b', 'ab', 'x1', 'abc']

const name = fc.constantFrom('a', 'b', 'x1')
const names = fc.uniqueArray(name, { minLength: 1, maxLength: 2 })
const size = fc.integer({ min: 0, max: 3 })
const scalar = fc.constantFrom(...SCALARS)
const pattern = fc.constantFrom('^a', '^x\\d$', 'b')

function keyword(key: string, value: fc.Arbitrary<unknown>): fc.Arbitrary<Record<string, unknown>> {
  return value.map((generated) => ({ [key]: generated }))
}

/** Schemas to which none of Confluent's rules applies. Only these are negated, so the rules only ever relax a reader. */
const plain = fc.oneof(
  { weight: 5, arbitrary: keyword('type', fc.constantFrom(...TYPES)) },
  keyword('type', fc.uniqueArray(fc.constantFrom(...TYPES), { minLength: 2, maxLength: 3 })),
  keyword('enum', fc.uniqueArray(scalar, { minLength: 1, maxLength: 3 })),
  keyword('const', scalar),
  keyword('pattern', pattern),
  keyword('multipleOf', fc.constantFrom(0.5, 2, 3, 4)),
  keyword('uniqueItems', fc.boolean()),
  ...[
    ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum'],
    ['minLength', 'maxLength', 'minItems', 'maxItems', 'minProperties', 'maxProperties'],
  ].map((keys) => fc.tuple(fc.constantFrom(...keys), size).map(([key, n]) => ({ [key]: n }))),
)
const negatable = fc.oneof(plain, keyword('required', names))

function generateSchema(draft: string, depth: number): fc.Arbitrary<Record<string, unknown>> {
  if (depth === 0) return plain
  const inner = generateSchema(draft, depth - 1)
  const member = fc.oneof({ weight: 6, arbitrary: inner }, fc.boolean(), fc.constant({ $ref: '#' }))
  const list = fc.array(inner, { minLength: 1, maxLength: 3 })
  const map = (keys: fc.Arbitrary<string>, values: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> =>
    fc.dictionary(keys, values, { minKeys: 1, maxKeys: 2, noNullPrototype: true })
  const [tuple, rest] =
    draft === DRAFTS[2] ? ['prefixItems', 'items'] : ['items', 'additionalItems']
  const isModern = draft !== DRAFTS[0]
  const further = fc.oneof(fc.constant(false), member)
  const object = fc.record(
    {
      type: fc.constant('object'),
      properties: map(name, member),
      required: names,
      additionalProperties: further,
    },
    { requiredKeys: ['properties'], noNullPrototype: true },
  )
  const part = fc.oneof(
    { weight: 5, arbitrary: plain },
    { weight: 5, arbitrary: object },
    keyword('patternProperties', map(pattern, member)),
    keyword(isModern ? 'dependentRequired' : 'dependencies', map(name, names)),
    keyword(isModern ? 'dependentSchemas' : 'dependencies', map(name, inner)),
    keyword('propertyNames', plain),
    keyword('items', member),
    fc.tuple(list, further).map(([items, others]) => ({ [tuple]: items, [rest]: others })),
    keyword('allOf', list),
    { weight: 2, arbitrary: keyword('anyOf', list) },
    { weight: 2, arbitrary: keyword('oneOf', list) },
    keyword('not', negatable),
    keyword('default', scalar),
    fc
      .tuple(negatable, inner, inner)
      .map((schemas) =>
        Object.fromEntries(['if', 'then', 'else'].map((key, index) => [key, schemas[index]])),
      ),
  )
  return fc
    .array(part, { minLength: 1, maxLength: 2 })
    .map((parts) => Object.assign({}, ...parts) as Record<string, unknown>)
}

/** Lists a schema and its subschemas, except for references and those below `not` and `if`. */
export function listSubschemas(schema: unknown): Record<string, unknown>[] {
  if (Array.isArray(schema)) return schema.flatMap(listSubschemas)
  if (typeof schema !== 'object' || schema === null || '$ref' in schema) return []
  const children = Object.entries(schema).flatMap(([key, child]: [string, unknown]) => {
    if (key === 'not' || key === 'if') return []
    const isMap = /^(properties|patternProperties|dependen)/.test(key)
    return listSubschemas(isMap ? Object.values(child as object) : child)
  })
  return [schema as Record<string, unknown>, ...children]
}

export function copy<T>(value: T): T {
  return JSON.parse(JSON.stringify(value)) as T
}

/** Removes a keyword from one subschema, adds the donor's keywords to it, or adds to its lists. */
function edit(schema: Schema, position: number, action: number, donor: object): Schema {
  const edited = copy(schema)
  const subschemas = listSubschemas(edited)
  const target = subschemas[position % subschemas.length]!
  const keys = Object.keys(target)
  const key = keys[position % keys.length] ?? ''
  const old = target[key]
  if (action === 0) delete target[key]
  else if (action === 1 && typeof old === 'number' && key !== 'multipleOf') target[key] = old + 1
  else if (action === 1 && key.endsWith('Of') && Array.isArray(old)) old.push(donor)
  else if (action === 1 && key === 'properties') Object.assign(old as object, { b: donor })
  else Object.assign(target, donor)
  return edited
}

export const schemaPairs: fc.Arbitrary<[Schema, Schema]> = fc.oneof(
  ...DRAFTS.map((draft) =>
    fc
      .tuple(generateSchema(draft, 2), fc.nat(1000), fc.nat(2), generateSchema(draft, 1))
      .map(([schema, position, action, donor]): [Schema, Schema] => [
        { $schema: draft, ...schema },
        { $schema: draft, ...(edit(schema, position, action, donor) as object) },
      ]),
  ),
)

function generateValue(depth: number): fc.Arbitrary<unknown> {
  if (depth === 0) return scalar
  const inner = fc.oneof(scalar, generateValue(depth - 1))
  const key = fc.constantFrom('a', 'b', 'x1', 'ab', 'c')
  return fc.oneof(fc.array(inner, { maxLength: 4 }), fc.dictionary(key, inner, { maxKeys: 3 }))
}

/** Returns the JSON texts of all scalars, and of up to `count` arrays and objects. */
export function sampleValues(count: number): string[] {
  const values = [...SCALARS, ...fc.sample(generateValue(2), count)]
  return [...new Set(values.map((value) => JSON.stringify(value)))]
}
