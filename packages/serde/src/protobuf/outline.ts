import { InvalidSchemaError, SchemaTooComplexError, StepBudget } from '../schema-limits.ts'
import { createFile } from './model.ts'
import { parseText } from './parse-text.ts'

/** Returns the package and the imports of `.proto` text. Of invalid text, it returns those before the error. */
export function outlineProtobuf(text: string): {
  readonly name: string | undefined
  readonly uses: readonly string[]
} {
  const file = createFile()
  try {
    parseText(text, new StepBudget(), file)
  } catch (error) {
    if (!(error instanceof InvalidSchemaError || error instanceof SchemaTooComplexError))
      throw error
  }
  return {
    name: file.fullName || undefined,
    uses: [...new Set(file.imports.map(({ name }) => name))],
  }
}
