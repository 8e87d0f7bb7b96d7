import { Ajv, type ErrorObject, type ValidateFunction } from 'ajv'
import { HttpError, type SchemaViolation } from './http-error.ts'
import type { JsonSchema, Operation } from './route.ts'

/** Checks values against schemas. Each schema is compiled at its first use, which keeps the start fast. */
export class Validator {
  readonly #compiled = new Map<JsonSchema, ValidateFunction>()
  #ajv: Ajv | undefined

  /** Converts and validates a route's parameters, which arrive as text. Throws `HttpError`. */
  readParameters(
    { parameters = [] }: Operation,
    inPath: Readonly<Record<string, unknown>>,
    inQuery: Readonly<Record<string, unknown>>,
    inHeaders: Readonly<Record<string, unknown>>,
  ): Record<string, unknown> {
    const values: Record<string, unknown> = {}
    for (const { name, in: location, schema } of parameters) {
      const given =
        location === 'header'
          ? inHeaders[name.toLowerCase()]
          : (location === 'path' ? inPath : inQuery)[name]
      if (given === undefined) continue
      const value = typeof given === 'string' ? convert(given, schema) : given
      const error = this.#check(schema, value)
      if (error !== undefined) throw schemaError('parameters', [name], error)
      values[name] = value
    }
    return values
  }

  /** Checks a request body against its JSON schema, and throws `HttpError` for the first violation. */
  validateBody(schema: JsonSchema, body: unknown): void {
    const error = this.#check(schema, body)
    if (error === undefined) return
    const steps = error.instancePath.split('/').slice(1)
    const path = steps.map((step) => (/^\d+$/.test(step) ? Number(step) : step))
    throw schemaError('body', path, error)
  }

  #check(schema: JsonSchema, value: unknown): ErrorObject | undefined {
    let validate = this.#compiled.get(schema)
    if (validate === undefined) {
      this.#ajv ??= new Ajv({
        meta: false,
        validateSchema: false,
        validateFormats: false,
        allowUnionTypes: true,
        verbose: true,
        logger: false,
      })
      this.#compiled.set(schema, (validate = this.#ajv.compile(schema)))
    }
    if (validate(value)) return undefined
    const error = validate.errors![0]!
    // The validator's last error references the request body, so clear it to let the body be garbage collected.
    validate.errors = null
    return error
  }
}

function convert(text: string, { type }: JsonSchema): unknown {
  if (type === 'integer' && /^-?\d+$/.test(text)) return Number(text)
  if (type === 'boolean' && /^(true|false)$/i.test(text)) return text.toLowerCase() === 'true'
  return text
}

function schemaError(
  location: SchemaViolation['in'],
  path: SchemaViolation['path'],
  error: ErrorObject,
): HttpError {
  const violation = { in: location, path, problem: problemOf(error) }
  return new HttpError('schema', `${fieldOf(violation)}: ${error.message}`, violation)
}

function problemOf({ keyword, params, data, message }: ErrorObject): SchemaViolation['problem'] {
  const { missingProperty, additionalProperty, type } = params as Record<string, unknown>
  if (keyword === 'required') return { kind: 'missing', property: String(missingProperty) }
  if (keyword === 'additionalProperties') {
    return { kind: 'unknown', property: String(additionalProperty).slice(0, 200) }
  }
  if (keyword === 'enum') {
    return {
      kind: 'other',
      text: `must be one of ${(params['allowedValues'] as string[]).join(', ')}`,
    }
  }
  if (keyword !== 'type') return { kind: 'other', text: message ?? keyword }
  const actual = data === null ? 'null' : Array.isArray(data) ? 'array' : typeof data
  return { kind: 'type', expected: [type].flat().join(' or '), actual }
}

/** Names the offending field, such as `records[2].partition`. */
export function fieldOf({ path, problem }: SchemaViolation): string {
  const steps = 'property' in problem ? [...path, problem.property] : path
  const text = steps.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('')
  return text.replace(/^\./, '') || 'body'
}
