import { type Context, createContext, Script } from 'node:vm'
import {
  type Constraints,
  loadJsonSchema,
  type SchemaNode,
  type SchemaPattern,
  shorten,
  targetOf,
  tryRegExp,
  Validator,
  type ValidatorOptions,
  type Violation,
} from '../json-schema/index.ts'
import { isJsonObject, type Json, type JsonObject, parseJson, stringifyJson } from '../json.ts'
import { StepBudget } from '../schema-limits.ts'
import type { SchemaSource } from '../schema-source.ts'
import { SerdeError, translateErrors } from '../serde-error.ts'

/** Another registry may have accepted a larger schema than Samsa's would. */
export const LOAD_STEPS_MAX = 20_000_000
/** The time for a record that needs backtracking. It gets as much again for each million characters. */
const BACKTRACKING_MS_MAX = 1000
/** Finds every number that a double could round, and some text that only looks like one. */
const LONG_NUMBER = /(?:^|[:,[])\s*-?\d(?:[\d.]{15}|[\d.]*[eE])/

const LINEAR_TIME: ValidatorOptions = {
  depthMax: Infinity,
  matchOther: (pattern, text, budget) => pattern.matchesWithLookaround(text, budget),
}

/** Returns the budget for validating a record of `length` characters. */
export function createRecordBudget(length: number): StepBudget {
  return new StepBudget(5_000_000 + 300 * length)
}

/** A JSON schema of draft 4, 6, 7, 2019-09 or 2020-12. A `$ref` is never fetched from the network. */
export class JsonSchema {
  readonly recordName: string | undefined
  readonly #source: SchemaSource
  readonly #regexes = new Map<string, RegExp>()
  #sandbox: { readonly context: Context; readonly script: Script } | undefined
  /** Is loaded by the first validation, because reading a record needs no valid schema. */
  #root: SchemaNode | undefined

  constructor(source: SchemaSource) {
    const json = translateErrors('schema', 'Invalid JSON schema', () => parseJson(source.text))
    const title = isJsonObject(json) ? json['title'] : undefined
    this.#source = source
    this.recordName = typeof title === 'string' ? title : undefined
  }

  /** Throws `SerdeError` if the schema is invalid. */
  get root(): SchemaNode {
    return (this.#root ??= this.#load())
  }

  /** Throws `SerdeError` unless the text is JSON that matches the schema. Numbers are compared with all digits. */
  validate(text: string): void {
    const rounded = translateErrors('record', 'Invalid JSON', () => JSON.parse(text) as Json)
    const parse = (): Json => (LONG_NUMBER.test(text) ? parseJson(text) : rounded)
    this.validateValue(translateErrors('record', 'Cannot validate the value', parse), text.length)
  }

  /** Like `validate` for JSON that is parsed already. `length` is that of its text. */
  validateValue(value: Json, length: number): void {
    const { all } = this.root
    const violation = translateErrors('record', 'Cannot validate the value', () => {
      const validator = new Validator(createRecordBudget(length), LINEAR_TIME)
      const validity = validator.accepts(all, value)
      if (validity === undefined) return this.#backtrack(all, value, length)
      return validity ? undefined : validator.violation!
    })
    if (violation === undefined) return
    const where =
      violation.path.length === 0 ? 'The value' : `Field ${violation.path.join('/').slice(0, 200)}`
    throw new SerdeError('record', `${where} ${describeViolation(violation)}.`)
  }

  /**
   * Backreferences, and lookaheads together with lookbehinds, need `RegExp`, which can take exponential time. Only a
   * script can be interrupted, and each run starts a thread, so one run validates the whole record.
   */
  #backtrack(all: Constraints, value: Json, length: number): Violation | undefined {
    let source = ''
    const validator = new Validator(createRecordBudget(length), {
      depthMax: Infinity,
      matchOther: (pattern, text) => {
        source = pattern.source
        if (!this.#regexes.has(source)) this.#regexes.set(source, compileRegExp(pattern))
        return this.#regexes.get(source)!.test(text)
      },
    })
    const { context, script } = (this.#sandbox ??= {
      context: createContext(),
      script: new Script('run()'),
    })
    const timeout = Math.round(BACKTRACKING_MS_MAX * (1 + length / 1e6))
    context['run'] = () => validator.accepts(all, value)
    try {
      return script.runInContext(context, { timeout, displayErrors: false })
        ? undefined
        : validator.violation!
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      // The interruption may have left the caches of a compiled pattern half updated.
      this.#root = undefined
      throw new SerdeError(
        'record',
        `Matching the pattern "${shorten(source)}" took over ${timeout} ms. Write it without lookaround and backreferences.`,
      )
    } finally {
      context['run'] = undefined
    }
  }

  #load(): SchemaNode {
    return translateErrors('schema', 'Invalid JSON schema', () => {
      const { root, problems } = loadJsonSchema(this.#source, new StepBudget(LOAD_STEPS_MAX))
      const problem = problems.find((each) => each.preventsValidation)
      if (problem !== undefined) throw new Error(problem.message.replace(/\.$/, ''))
      return root
    })
  }
}

function compileRegExp({ source }: SchemaPattern): RegExp {
  const regex = tryRegExp(source, 'u') ?? tryRegExp(source, '')
  if (regex !== undefined) return regex
  throw new SerdeError(
    'schema',
    `Invalid JSON schema: the pattern "${shorten(source)}" is not in JavaScript's syntax.`,
  )
}

const UNITS = { string: 'characters', array: 'items', object: 'properties' }

/** Quotes the schema but never the value, which may be confidential. */
function describeViolation({ constraint, value }: Violation): string {
  switch (constraint.kind) {
    case 'type': {
      const { types } = constraint
      const names = new Set(types.includes('fraction') ? types.map(targetOf) : types)
      return names.size === 0
        ? 'is not allowed by the schema'
        : `must be ${[...names].join(' or ')}`
    }
    case 'enum':
      return `must be equal to ${shorten(Array.from(constraint.values.values(), stringifyJson).join(' or '))}`
    case 'limit': {
      const { target, isUpper, isExclusive, value: limit } = constraint
      if (target === 'number')
        return `must be ${isUpper ? '<' : '>'}${isExclusive ? '' : '='} ${limit.text}`
      return `must have at ${isUpper ? 'most' : 'least'} ${limit.text} ${UNITS[target]}`
    }
    case 'multipleOf':
      return `must be a multiple of ${constraint.value.text}`
    case 'pattern':
      return `must match pattern "${shorten(constraint.pattern.source)}"`
    case 'uniqueItems':
      return 'must not have duplicate items'
    case 'required':
    case 'dependentRequired': {
      const missing = constraint.names.find((name) => !Object.hasOwn(value as JsonObject, name))!
      const reason = 'name' in constraint ? `, because it has '${shorten(constraint.name)}'` : ''
      return `must have required property '${shorten(missing)}'${reason}`
    }
    case 'union':
      return `must match ${constraint.keyword === 'oneOf' ? 'exactly one' : 'a'} schema in ${constraint.keyword}`
    case 'contains':
    case 'dependentSchema':
    case 'if':
    case 'items':
    case 'not':
    case 'properties':
    case 'propertyNames':
    case 'unlessEvaluated':
    case 'unusedAdditionalItems':
      return `does not meet the schema's "${constraint.kind}"`
  }
}
