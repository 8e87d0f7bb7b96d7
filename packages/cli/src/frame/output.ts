import { oneOf, type Option } from './option.ts'
import type { JsonShape } from './shape.ts'
import type { Terminal } from './terminal.ts'

/** The `-o json` option of every command that prints data. */
export const outputOption: { readonly output: Option<'text' | 'json'> } = {
  output: oneOf(['text', 'json'], {
    short: 'o',
    value: 'FORMAT',
    about: 'output format',
    fallback: 'text',
    elsewhere: ['json', 'output-format'],
  }),
}

/** Prints a result in the format that `-o` selects. The callback renders the human-readable form. */
export async function show<Value>(
  terminal: Terminal,
  output: 'text' | 'json',
  _shape: JsonShape<Value>,
  value: Value,
  text: (value: Value) => string,
): Promise<void> {
  const isJson = output === 'json'
  await terminal.print(isJson ? `${JSON.stringify(value, undefined, 2)}\n` : text(value))
}
