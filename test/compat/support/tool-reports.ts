/** Throughput parsed from a tool's output. The parsers in this file throw if the numbers are missing. */

export interface Rate {
  readonly records: number
  readonly recordsPerSecond: number
}

/** Parses the summary of kafka-producer-perf-test: its last line, the only one with percentiles. */
export function producerReport(output: string): Rate & { readonly averageMs: number } {
  const summary =
    /^(\d+) records sent, ([\d.]+) records\/sec .*?, ([\d.]+) ms avg latency, .* 99\.9th/m
  const [records, recordsPerSecond, averageMs] = numbers(output, summary)
  return { records, recordsPerSecond, averageMs }
}

/** Parses the row that kafka-consumer-perf-test prints below its header. */
export function consumerReport(output: string): Rate {
  const lines = output.split('\n').map((line) => line.split(', '))
  const at = lines.findIndex(([header]) => header === 'start.time')
  const headers = lines[at] ?? []
  const cell = (header: string): number => Number(lines[at + 1]?.[headers.indexOf(header)])
  const report = { records: cell('data.consumed.in.nMsg'), recordsPerSecond: cell('nMsg.sec') }
  if (at < 0 || !Object.values(report).every(Number.isFinite)) throw unreadable(output)
  return report
}

/** Parses the output of kafka-e2e-latency, whose percentiles are whole milliseconds. */
export function latencyReport(output: string): {
  readonly averageMs: number
  readonly p99Ms: number
} {
  const [averageMs] = numbers(output, /^Avg latency: ([\d.]+) ms/m)
  const [p99Ms] = numbers(output, /^Percentiles: .* 99th = (\d+)/m)
  return { averageMs, p99Ms }
}

export interface ToolEvent {
  readonly name: string
  readonly [field: string]: unknown
}

/** Parses the output of the verifiable tools: one JSON event per line. */
export function eventsIn(output: string): readonly ToolEvent[] {
  return output
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line) as ToolEvent)
}

/** Parses the output of kafka-broker-api-versions into each API's version text, keyed by `Name(key)`. */
export function apisIn(output: string): ReadonlyMap<string, string> {
  const lines = output.matchAll(/^\s+(\w+\(\d+\)): (.*?),?$/gm)
  return new Map(Array.from(lines, ([, api = '', versions = '']) => [api, versions]))
}

/** Counts the records in the batches that kafka-dump-log reports as valid. */
export function recordsInBatches(lines: readonly string[]): number {
  return lines.reduce((sum, line) => {
    const [, count] = /^baseOffset: .* count: (\d+) .* isvalid: true$/.exec(line) ?? []
    return sum + Number(count ?? 0)
  }, 0)
}

/**
 * Returns a client's warning, error and exception lines. The JVM's own warnings have another format and do not
 * match.
 */
export function warningsIn(output: string): readonly string[] {
  return output.split('\n').filter((line) => /\b(WARN|ERROR|FATAL)\b|Exception\b/.test(line))
}

function numbers(output: string, pattern: RegExp): [number, number, number] {
  const found = pattern.exec(output)
  if (found === null) throw unreadable(output)
  const [, first, second, third] = found
  return [Number(first), Number(second), Number(third)]
}

function unreadable(output: string): Error {
  return new Error(`the tool's output contains no results: ${output.slice(-500)}`)
}
