import type { ConsumedRecord } from '@samsa/client'
import { UsageError } from '../frame/usage-error.ts'

/** Compiles the text of `--filter`. Rejects with a `UsageError` that says where the text is wrong. */
export async function loadFilter(text: string): Promise<(record: ConsumedRecord) => boolean> {
  // An unset shell variable would otherwise select every record.
  if (text.trim() === '') throw new UsageError('--filter is empty: give a filter, or leave it out.')
  const { loadFilterCompiler } = await import('@samsa/serde/text')
  const compileFilter = await loadFilterCompiler()
  const compiled = compileFilter(text)
  if (compiled.ok) return compiled.value.matches
  const { message, start } = compiled.failure
  const rest = text.slice(start, start + 20)
  const where = rest === '' ? 'at its end' : `at character ${start + 1} (${rest})`
  throw new UsageError(`--filter, ${where}: ${message}.`)
}
