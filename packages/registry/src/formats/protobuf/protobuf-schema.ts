import { assert } from '@samsa/base'
import {
  createOptionCodec,
  describeLayout,
  isDescriptor,
  type LoadedFile,
  loadFile,
  type MessageLayout,
} from '@samsa/serde/protobuf-parser'
import {
  type CompareOptions,
  type Incompatibility,
  InvalidSchemaError,
  type ParsedSchema,
  type ParseSchema,
  StepBudget,
} from '../parsed-schema.ts'
import { compareFiles } from './compare.ts'
import { listWarnings } from './warnings.ts'
import { writeDescriptor } from './write-descriptor.ts'
import { writeText } from './write-text.ts'
import { writeTypeScript } from './write-typescript.ts'

/** Parses `.proto` text or a base64 FileDescriptorProto. */
export const parseProtobuf: ParseSchema = ({ text, references = new Map() }, budget) => {
  const loaded = loadFile(text, references, budget)
  const stored = writeText(loaded.file)
  if (stored === '') throw new InvalidSchemaError('the schema is empty')
  // A descriptor can say what text cannot, such as an enum value named `option`, and only the text is stored.
  return new ProtobufSchema(
    stored,
    isDescriptor(text) ? loadFile(stored, references, budget) : loaded,
  )
}

class ProtobufSchema implements ParsedSchema {
  readonly format = 'PROTOBUF'
  readonly text: string
  readonly #loaded: LoadedFile

  constructor(text: string, loaded: LoadedFile) {
    this.text = text
    this.#loaded = loaded
  }

  normalize(): string {
    const { file, symbols } = this.#loaded
    return writeText(file, { normalizeWith: createOptionCodec(symbols, new StepBudget()) })
  }

  render(format: string): string {
    const { file, symbols } = this.#loaded
    if (format === 'serialized')
      return writeDescriptor(file, createOptionCodec(symbols, new StepBudget())).toString('base64')
    return format === 'ignore_extensions'
      ? writeText(file, { isWithoutExtensions: true })
      : this.text
  }

  compare(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[] {
    assert(writer instanceof ProtobufSchema, 'compared schemas have the same format')
    return compareFiles(this.#loaded, writer.#loaded, options)
  }

  listWarnings(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[] {
    assert(writer instanceof ProtobufSchema, 'compared schemas have the same format')
    return listWarnings(this.#loaded, writer.#loaded, options)
  }

  describeLayout(): MessageLayout {
    return describeLayout(this.#loaded.file)
  }

  toTypeScript(): string {
    return writeTypeScript(this.#loaded)
  }
}
