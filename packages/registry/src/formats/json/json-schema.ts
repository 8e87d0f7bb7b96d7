/** JSON Schema of the drafts 4, 6, 7, 2019-09 and 2020-12. */
import { type Json, JsonNumber, parseJson, stringifyJson } from '@samsa/serde'
import {
  type CompareOptions,
  type Incompatibility,
  InvalidSchemaError,
  type ParsedSchema,
  type ParseSchema,
  SchemaTooComplexError,
  StepBudget,
} from '../parsed-schema.ts'
import { SchemaComparer } from './compare.ts'
import type { Difference } from './difference.ts'
import { loadSchema } from './load.ts'
import { Sampler } from './sampler.ts'
import { type SchemaNode, shorten } from './schema-node.ts'
import { writeStoredText } from './stored-text.ts'
import { writeTypeScript } from './to-typescript.ts'
import { Validator } from './validator.ts'

/** The search for examples has limits of its own, so that it leaves most of a request's steps to the comparisons. */
const STEPS_PER_EXAMPLE_MAX = 100_000
const STEPS_FOR_ALL_EXAMPLES_MAX = 400_000
const EXAMPLE_LENGTH_MAX = 65_536

export const parseJsonSchema: ParseSchema = (source, budget) => {
  const json = readJson(source.text, 'invalid JSON', budget)
  const references = new Map<string, Json>()
  for (const [name, text] of source.references ?? [])
    references.set(name, readJson(text, `invalid JSON in the reference "${shorten(name)}"`, budget))
  const text = writeStoredText(source.text, 'original')
  return new ParsedJsonSchema(text, loadSchema(json, references, budget))
}

function readJson(text: string, problem: string, budget: StepBudget): Json {
  budget.spend(text.length >> 3)
  try {
    return parseJson(text, (digits) => new JsonNumber(digits))
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    throw new InvalidSchemaError(`${problem}: ${error.message}`)
  }
}

class ParsedJsonSchema implements ParsedSchema {
  readonly format = 'JSON'
  readonly text: string
  readonly #root: SchemaNode

  constructor(text: string, root: SchemaNode) {
    this.text = text
    this.#root = root
  }

  /** Sorts the members of objects. Like Confluent's registry, this keeps the order of arrays such as `required`. */
  normalize(): string {
    return writeStoredText(this.text, 'sorted')
  }

  render(): string {
    return this.text
  }

  compare(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[] {
    if (!(writer instanceof ParsedJsonSchema))
      throw new TypeError(`a JSON schema cannot be compared with a ${writer.format} schema`)
    const { policy, isReaderNew, budget } = options
    const differences = new SchemaComparer(policy, budget).compare(writer.#root.all, this.#root.all)
    const title = (isReaderNew ? this : writer).#root.json['title']
    const rootName = typeof title === 'string' ? shorten(title) : ''
    const exampleBudget = new PartialBudget(STEPS_FOR_ALL_EXAMPLES_MAX, budget)
    return differences.map((difference) => {
      const field =
        rootName + difference.field.slice(rootName === '' && difference.field[0] === '.' ? 1 : 0)
      const subject = field || 'the value'
      const { inWriter, inReader, readerFix, writerFix } = difference.explain(subject)
      const [before, after] = isReaderNew ? [inWriter, inReader] : [inReader, inWriter]
      return {
        type: difference.type,
        path: `#${difference.path || '/'}`,
        field: field || '(root)',
        description: `In the earlier schema ${subject} ${before}, but in the new one it ${after}.`,
        example: findExample(difference, exampleBudget),
        fix: isReaderNew ? readerFix : writerFix,
      }
    })
  }

  toTypeScript(name: string): string {
    return writeTypeScript(this.#root, name)
  }
}

/** A share of another budget. */
class PartialBudget extends StepBudget {
  readonly #whole: StepBudget

  constructor(stepsMax: number, whole: StepBudget) {
    super(stepsMax)
    this.#whole = whole
  }

  override spend(steps: number = 1): void {
    super.spend(steps)
    this.#whole.spend(steps)
  }
}

function findExample(difference: Difference, budget: StepBudget): string | undefined {
  const sampler = new Sampler(new Validator(new PartialBudget(STEPS_PER_EXAMPLE_MAX, budget)))
  try {
    const [value] = difference.propose(sampler)
    const text = value === undefined ? undefined : stringifyJson(value)
    return text !== undefined && text.length <= EXAMPLE_LENGTH_MAX ? text : undefined
  } catch (error) {
    if (error instanceof SchemaTooComplexError) return undefined
    throw error
  }
}
