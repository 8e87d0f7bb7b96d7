import { InvalidSchemaError, SchemaTooComplexError, StepBudget } from '../schema-limits.ts'
import { createFile, listMessages, type ProtoFile, type Scope } from './model.ts'
import { parseText } from './parse-text.ts'

export interface MessageLayout {
  /** Equal for files whose messages, maps and groups have the same positions, and so the same message indexes. */
  readonly positions: string
  readonly hasMessageBeforeMap: boolean
}

export function describeLayout(file: ProtoFile): MessageLayout {
  const describe = ({ messages }: Scope): string =>
    messages.map((each) => (each.form === 'map' ? 'map' : `${each.name}(${describe(each)})`)).join()
  return {
    positions: describe(file),
    hasMessageBeforeMap: listMessages(file).some(({ messages }) =>
      messages.some(({ form }, at) => form !== 'map' && messages[at + 1]?.form === 'map'),
    ),
  }
}

/** Returns the package and the imports of `.proto` text. Of invalid text, it returns those before the error. */
export function outlineProtobuf(text: string): {
  readonly name: string | undefined
  readonly uses: readonly string[]
} {
  const file = createFile()
  try {
    parseText(text, new StepBudget(), true, file)
  } catch (error) {
    if (!(error instanceof InvalidSchemaError || error instanceof SchemaTooComplexError))
      throw error
  }
  return {
    name: file.fullName || undefined,
    uses: [...new Set(file.imports.map(({ name }) => name))],
  }
}
