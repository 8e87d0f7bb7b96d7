/** The data that the checks with Apache Kafka's tools write and read back. */
export const written = {
  records: 1_000_000,
  messages: 10_000,
  group: 'verifiable',
  topics: ['plain', 'zstd', 'verifiable', 'latency'],
} as const

/** One check with an Apache Kafka tool, shown as a row in the results table. */
export interface ToolCheck {
  readonly tool: string
  /** What the check verifies, as shown in the results table. */
  readonly checked: string
  /** Returns the result to show in the table. Throws if the check fails. */
  run(): Promise<string>
}

export interface ToolCheckContext {
  readonly bootstrap: string
  /** Data directory of the node. */
  readonly data: string
  readonly signal: AbortSignal
}

export function expectSame(what: string, found: unknown, expected: unknown): void {
  if (found !== expected)
    throw new Error(`${what}: expected ${String(expected)}, found ${String(found)}`)
}
