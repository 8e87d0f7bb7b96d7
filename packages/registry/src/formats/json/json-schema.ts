/** JSON Schema of the drafts 4, 6, 7, 2019-09 and 2020-12. */
import { stringifyJson } from '@samsa/serde'
import {
  loadJsonSchema,
  Sampler,
  type SchemaNode,
  shorten,
  Validator,
} from '@samsa/serde/json-schema-parser'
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
import { writeStoredText } from './stored-text.ts'
import { writeTypeScript } from './to-typescript.ts'
import { findAcceptedHarm } from './warnings.ts'

/** The search for examples has limits of its own, so that it leaves most of a request's steps to the comparisons. */
const STEPS_PER_EXAMPLE_MAX = 100_000
const STEPS_FOR_ALL_EXAMPLES_MAX = 400_000
const EXAMPLE_LENGTH_MAX = 65_536

const NOT_COMPARED: Incompatibility = {
  type: 'NOT_COMPARED',
  path: '#/',
  field: '(root)',
  description:
    'The search for changes that alter or reject values stopped at its limit, so it may have missed some.',
  example: undefined,
  fix: 'Review the changes yourself.',
}

export const parseJsonSchema: ParseSchema = (source, budget) => {
  const { root, problems } = loadJsonSchema(source, budget)
  const text = writeStoredText(source.text, 'original')
  if (problems[0] !== undefined) throw new InvalidSchemaError(problems[0].message)
  return new ParsedJsonSchema(text, root, source.references)
}

class ParsedJsonSchema implements ParsedSchema {
  readonly format = 'JSON'
  readonly text: string
  readonly #root: SchemaNode
  readonly #references: ReadonlyMap<string, string>

  constructor(text: string, root: SchemaNode, references: ReadonlyMap<string, string> = new Map()) {
    this.text = text
    this.#root = root
    this.#references = references
  }

  /** Sorts the members of objects. Like Confluent's registry, this keeps the order of arrays such as `required`. */
  normalize(): string {
    return writeStoredText(this.text, 'sorted')
  }

  render(): string {
    return this.text
  }

  compare(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[] {
    const { policy, budget } = options
    const written = this.#rootOf(writer)
    return this.#describe(
      new SchemaComparer(policy, budget).compare(written.all, this.#root.all),
      written,
      options,
    )
  }

  listWarnings(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[] {
    const written = this.#rootOf(writer)
    const search = findAcceptedHarm(written, this.#root, options)
    let { isComplete } = search
    const warnings = this.#describe(
      search.found,
      written,
      options,
      () => (isComplete = false),
    ).filter(({ example }) => example !== undefined)
    const isUnchanged =
      writer.text === this.text &&
      [...(writer as ParsedJsonSchema).#references].join() === [...this.#references].join()
    return isComplete || isUnchanged ? warnings : [...warnings, NOT_COMPARED]
  }

  #rootOf(other: ParsedSchema): SchemaNode {
    if (other instanceof ParsedJsonSchema) return other.#root
    throw new TypeError(`a JSON schema cannot be compared with a ${other.format} schema`)
  }

  #describe(
    differences: readonly Difference[],
    writer: SchemaNode,
    { isReaderNew, budget }: CompareOptions,
    onLimit?: () => void,
  ): Incompatibility[] {
    const title = (isReaderNew ? this.#root : writer).json['title']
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
        example: findExample(difference, exampleBudget, onLimit),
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

function findExample(
  difference: Difference,
  budget: StepBudget,
  onLimit?: () => void,
): string | undefined {
  const sampler = new Sampler(new Validator(new PartialBudget(STEPS_PER_EXAMPLE_MAX, budget)))
  try {
    const [value] = difference.propose(sampler)
    const text = value === undefined ? undefined : stringifyJson(value)
    return text !== undefined && text.length <= EXAMPLE_LENGTH_MAX ? text : undefined
  } catch (error) {
    if (!(error instanceof SchemaTooComplexError)) throw error
    onLimit?.()
    return undefined
  }
}
