/** Avro schemas, with the texts and answers of Avro 1.12 for Java, which Confluent's registry uses. */
import { AvroParser, type AvroType, shorten } from '@samsa/serde/avro-schema'
import {
  type CompareOptions,
  type Incompatibility,
  InvalidSchemaError,
  type ParsedSchema,
  type ParseSchema,
  StepBudget,
} from '../parsed-schema.ts'
import { findDifferences } from './compare.ts'
import { ExampleWriter } from './examples.ts'
import { explain } from './explain.ts'
import { writeTypeScript } from './to-typescript.ts'
import { findWarnings } from './warnings.ts'
import { NO_REFERENCES, type Referenced, writeSignature, writeText } from './write-text.ts'

export const parseAvro: ParseSchema = (source, budget) => {
  const parser = new AvroParser(budget, true)
  const parse = (text: string): AvroType => {
    const root = parser.parse(text)
    for (const [first, later] of parser.redefinitions.splice(0))
      if (writeSignature(later, budget) !== writeSignature(first, budget))
        throw new InvalidSchemaError(
          `the type "${shorten(later.name.full)}" has two different definitions. Rename one, or use the first by its name.`,
        )
    return root
  }
  const roots: AvroType[] = []
  for (const [name, text] of source.references ?? []) {
    try {
      roots.push(parse(text))
    } catch (error) {
      if (!(error instanceof InvalidSchemaError)) throw error
      throw new InvalidSchemaError(`in the reference "${shorten(name)}": ${error.message}`)
    }
  }
  const referenced = { roots, namedTypes: parser.listNamedTypes() }
  return new ParsedAvroSchema(parse(source.text), referenced, budget)
}

class ParsedAvroSchema implements ParsedSchema {
  readonly format = 'AVRO'
  readonly text: string
  readonly #root: AvroType
  readonly #referenced: Referenced
  readonly #resolvedText: string

  constructor(root: AvroType, referenced: Referenced, budget: StepBudget) {
    this.#root = root
    this.#referenced = referenced
    this.text = writeText(root, 'stored', referenced, budget)
    // Writing the resolved text now applies the limits on depth and work to the references too.
    this.#resolvedText =
      referenced.roots.length === 0 ? this.text : writeText(root, 'stored', NO_REFERENCES, budget)
  }

  normalize(): string {
    // This takes as many steps as the stored text, which was within its budget.
    return writeText(this.#root, 'normalized', this.#referenced, new StepBudget(Infinity))
  }

  render(format: string): string {
    return format.toLowerCase() === 'resolved' ? this.#resolvedText : this.text
  }

  compare(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[] {
    requireAvro(writer)
    const { isReaderNew, budget } = options
    const examples = new ExampleWriter(budget)
    return findDifferences(this.#root, writer.#root, budget).map((difference) => ({
      type: difference.type,
      path: difference.path,
      ...explain(difference, (isReaderNew ? this : writer).#root, isReaderNew),
      example: examples.write(difference),
    }))
  }

  listWarnings(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[] {
    requireAvro(writer)
    return findWarnings(this.#root, writer.#root, options)
  }

  toTypeScript(name: string): string {
    return writeTypeScript(this.#root, name)
  }
}

function requireAvro(writer: ParsedSchema): asserts writer is ParsedAvroSchema {
  if (!(writer instanceof ParsedAvroSchema))
    throw new TypeError(`an Avro schema cannot be compared with a ${writer.format} schema`)
}
