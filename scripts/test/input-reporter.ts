import type { Reporter, TestCase, TestModule } from 'vitest/node'

/** A bad input sent to a broker and the expected and actual results, as a test records them in `meta.input`. */
export interface RecordedInput {
  readonly sent: string
  readonly expected: string
  readonly got: string
}

const NAME_WIDTH = 72
const SENT_WIDTH = 44

/**
 * Prints a table of the bad inputs that the tests sent, grouped by suite: test name, input, expected result and
 * actual result. The actual result is spelled out only if it differs.
 */
export default class InputReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const groups = new Map<string, (readonly [name: string, input: RecordedInput])[]>()
    for (const module of modules) {
      for (const test of module.children.allTests()) {
        const input = inputOf(test)
        if (input === undefined) continue
        const group = test.parent.type === 'suite' ? test.parent.name : module.relativeModuleId
        const rows = groups.get(group) ?? []
        groups.set(group, [...rows, [test.name, input]])
      }
    }
    if (groups.size > 0) process.stdout.write(formatTable(groups))
  }
}

function inputOf(test: TestCase): RecordedInput | undefined {
  return (test.meta() as { readonly input?: RecordedInput }).input
}

function formatTable(
  groups: ReadonlyMap<string, readonly (readonly [name: string, input: RecordedInput])[]>,
): string {
  const lines = [formatRow('INPUT', 'SENT', 'EXPECTED', 'GOT')]
  let count = 0
  let asExpected = 0
  for (const [group, rows] of groups) {
    lines.push('', group)
    for (const [name, { sent, expected, got }] of rows) {
      count++
      if (got === expected) asExpected++
      lines.push(
        formatRow(name, sent, expected, got === expected ? 'as expected' : `UNEXPECTED: ${got}`),
      )
    }
  }
  lines.push('', `${count} inputs, ${asExpected} handled as expected, ${count - asExpected} not`)
  return `\n${lines.join('\n')}\n`
}

function formatRow(name: string, sent: string, expected: string, got: string): string {
  return `  ${cell(name, NAME_WIDTH)} ${cell(sent, SENT_WIDTH)} ${expected} | ${got}`
}

function cell(text: string, width: number): string {
  return text.length > width ? `${text.slice(0, width - 1)}…` : text.padEnd(width)
}
