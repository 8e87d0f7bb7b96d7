import { compilePattern } from '@samsa/base/pattern'
import { _, Ajv, type CodeKeywordDefinition, Name, type Options, type ValidateFunction } from 'ajv'
import { Ajv2019 } from 'ajv/dist/2019.js'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { isJsonObject, type Json, parseJson } from '../json.ts'
import type { SchemaSource } from '../schema-source.ts'
import { SerdeError, translateErrors } from '../serde-error.ts'

/** Compiles a JSON Schema `pattern` to match in linear time, because both the schema and the data are untrusted. */
function compileSchemaPattern(pattern: string): {
  test(text: string): boolean
  toString(): string
} {
  const regex = compilePattern(pattern, { syntax: 'javascript' })
  if (!regex.ok) throw new Error(regex.failure.reason)
  // The ajv validator caches compiled patterns by `toString()`, so each must return its own source.
  return { test: (text) => regex.value.matcher(text).find(), toString: () => pattern }
}

const OPTIONS: Options = {
  strict: false,
  logger: false,
  ownProperties: true,
  validateFormats: false,
  validateSchema: false,
  // JSON Schema's `multipleOf` needs a tolerance, because in floating point 19.99 is not a multiple of 0.01.
  multipleOfPrecision: 6,
  code: { regExp: Object.assign(compileSchemaPattern, { code: 're2js' }) },
}

/** The JSON Schema keywords that map names to subschemas. Such a name, like `id`, must not be taken for a keyword. */
const SCHEMAS_BY_NAME = ['properties', 'patternProperties', 'dependencies', 'definitions', '$defs']

/** Upgrades the JSON Schema draft 4 keywords that later drafts changed, because the ajv validator rejects them. */
function upgradeDraft4(value: unknown, hasNames = false): unknown {
  if (Array.isArray(value)) return value.map((item) => upgradeDraft4(item))
  if (!isJsonObject(value)) return value
  const schema: Record<string, unknown> = { ...value }
  for (const [key, child] of Object.entries(schema)) {
    const isData = !hasNames && (key === 'enum' || key === 'const')
    if (!isData) schema[key] = upgradeDraft4(child, !hasNames && SCHEMAS_BY_NAME.includes(key))
  }
  if (hasNames) return schema
  if (typeof schema['id'] === 'string') {
    schema['$id'] ??= schema['id']
    delete schema['id']
  }
  for (const [exclusive, limit] of [
    ['exclusiveMinimum', 'minimum'],
    ['exclusiveMaximum', 'maximum'],
  ] as const) {
    if (schema[exclusive] === true) schema[exclusive] = schema[limit]
    else if (schema[exclusive] === false) delete schema[exclusive]
  }
  return schema
}

/**
 * Since draft 2019-09, ajv collects the evaluated properties in a variable. After a union or a `$ref` that evaluated
 * none, the variable is undefined, and the code that ajv generates for `patternProperties` throws when it adds one.
 */
function repairPatternProperties(ajv: Ajv): void {
  const keyword = ajv.getKeyword('patternProperties') as CodeKeywordDefinition
  const { code } = keyword
  keyword.code = (context, ruleType) => {
    const { props } = context.it
    if (props instanceof Name) context.gen.assign(props, _`${props} || {}`)
    code(context, ruleType)
  }
}

/** A JSON schema of draft 4, 6, 7, 2019-09 or 2020-12. A `$ref` is never fetched from the network. */
export class JsonSchema {
  readonly root: Json
  readonly references: ReadonlyMap<string, Json>
  readonly recordName: string | undefined
  readonly #source: SchemaSource
  #validate: ValidateFunction | undefined

  constructor(source: SchemaSource) {
    const parse = (text: string): Json =>
      translateErrors('schema', 'Invalid JSON schema', () => parseJson(text))
    this.#source = source
    this.root = parse(source.text)
    this.references = new Map(
      [...(source.references ?? [])].map(([name, text]) => [name, parse(text)]),
    )
    const title = isJsonObject(this.root) ? this.root['title'] : undefined
    this.recordName = typeof title === 'string' ? title : undefined
  }

  /** Throws `SerdeError` unless the text is JSON that matches the schema. Numbers are compared as doubles. */
  validate(text: string): void {
    const validate = (this.#validate ??= translateErrors('schema', 'Invalid JSON schema', () =>
      this.#compile(),
    ))
    if (translateErrors('record', 'Invalid JSON', () => validate(JSON.parse(text)))) return
    const { instancePath, message } = validate.errors![0]!
    const where = instancePath === '' ? 'The value' : `Field ${instancePath.slice(1, 200)}`
    throw new SerdeError('record', `${where} ${message}.`)
  }

  #compile(): ValidateFunction {
    const draft = isJsonObject(this.root) ? JSON.stringify(this.root['$schema'] ?? '') : ''
    const Draft = draft.includes('2020-12') ? Ajv2020 : draft.includes('2019-09') ? Ajv2019 : Ajv
    const ajv = new Draft(OPTIONS)
    repairPatternProperties(ajv)
    const mayBeDraft4 = !/draft-0[67]|20(19|20)-/.test(draft)
    const parse = (text: string): object =>
      (mayBeDraft4 ? upgradeDraft4(JSON.parse(text)) : JSON.parse(text)) as object
    for (const [name, text] of this.#source.references ?? []) ajv.addSchema(parse(text), name)
    const validate = ajv.compile(parse(this.#source.text))
    if ('$async' in validate) throw new Error('$async is not a keyword of JSON Schema')
    return validate
  }
}
