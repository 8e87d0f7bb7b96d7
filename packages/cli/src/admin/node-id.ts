import { UsageError } from '../frame/usage-error.ts'

/** Throws `UsageError`. */
export function nodeIdOf(text: string): number {
  if (/^\d{1,10}$/.test(text) && Number(text) < 2 ** 31) return Number(text)
  throw new UsageError(`"${text}" is no node id; samsa cluster info shows the nodes.`)
}
