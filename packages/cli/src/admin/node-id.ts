import { UsageError } from '../frame/usage-error.ts'

/** Parses a node ID. Throws `UsageError`. */
export function parseNodeId(text: string): number {
  if (/^\d{1,10}$/.test(text) && Number(text) < 2 ** 31) return Number(text)
  throw new UsageError(
    `"${text}" is not a valid node ID. Run "samsa cluster info" to list the nodes.`,
  )
}
