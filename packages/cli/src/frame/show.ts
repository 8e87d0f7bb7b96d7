import type { Shape } from './shape.ts'
import type { Terminal } from './terminal.ts'

/** Prints `value` in the format that `-o` selects. `text` renders the human-readable form. */
export async function show<Value>(
  terminal: Terminal,
  output: 'text' | 'json',
  _shape: Shape<Value>,
  value: Value,
  text: (value: Value) => string,
): Promise<void> {
  const isJson = output === 'json'
  await terminal.print(isJson ? `${JSON.stringify(value, undefined, 2)}\n` : text(value))
}
