import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { fencesOf } from '../support/documents/fences.ts'
import { PageShell } from '../support/documents/page-shell.ts'

const page = new URL('../../docs/balancing.md', import.meta.url)
const lines = readFileSync(page, 'utf8').split('\n')
const blocks = fencesOf(page)
  .filter(({ language }) => language === 'sh')
  .map(({ line, text }) => ({
    section: lines
      .slice(0, line)
      .findLast((each) => each.startsWith('## '))!
      .slice(3),
    text,
  }))

interface Load {
  readonly replicas: number
  readonly leaders: number
  readonly diskBytes: number
  readonly directories: readonly { readonly diskBytes: number }[]
}

type Loads = Readonly<Record<number, Load>>

const counts = (loads: Loads, name: 'replicas' | 'leaders'): number[] =>
  Object.values(loads).map((load) => load[name])

function expectEven(values: readonly number[], length: number): void {
  const mean = values.reduce((sum, value) => sum + value) / length
  expect(values).toHaveLength(length)
  for (const value of values)
    expect(Math.abs(value - mean)).toBeLessThanOrEqual(Math.ceil(mean / 10))
}

/** What each section prints, and the load that it leaves. */
const checks: Readonly<Record<string, (printed: string, loads: Loads) => void>> = {
  'Set up a practice cluster': (_, loads) => expect(counts(loads, 'replicas')).toEqual([24, 24, 0]),
  'See the load': (printed, loads) => {
    expect(printed).toMatch(/^Now\n.*█.*^After\n.*^Cost: copy \d+ replicas/ms)
    expect(Math.max(...printed.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(80)
    expect(loads[3]!.replicas).toBe(0)
  },
  'Balance the brokers': (_, loads) => {
    expectEven(counts(loads, 'replicas'), 3)
    expectEven(counts(loads, 'leaders'), 3)
  },
  'Add a broker': (_, loads) => expectEven(counts(loads, 'replicas'), 4),
  'Remove a broker': (_, loads) => expect(Object.keys(loads)).toEqual(['1', '2', '4']),
  'Demote a broker': (_, loads) =>
    expect([loads[4]!.leaders, loads[4]!.replicas > 0]).toEqual([0, true]),
  'Empty or balance disks': (printed, loads) => {
    expect(printed).toMatch(/2b .* 0 B\n.*^Moved \d+ partitions.*^Moved \d+ partitions/ms)
    for (const { diskBytes } of loads[2]!.directories)
      expect(diskBytes).toBeGreaterThan(loads[2]!.diskBytes / 3)
  },
  'Replace offline replicas': (_, loads) => expect(counts(loads, 'replicas')).toEqual([24, 24, 0]),
  'Change a replication factor': (_, loads) =>
    expect(counts(loads, 'replicas')).toEqual([24, 24, 12]),
  'Run the service': (_, loads) => expectEven(counts(loads, 'replicas'), 3),
}

test('the commands of docs/balancing.md do what the page says', async () => {
  expect([...new Set(blocks.map(({ section }) => section))]).toEqual(Object.keys(checks))
  await using shell = await PageShell.open(blocks.map(({ text }) => text).join(''))
  // The shell replaces a port only after a host name.
  const portOf = (port: string): string => shell.withActualPorts(`localhost:${port}`).split(':')[1]!
  for (const { section, text } of blocks.slice(0, -1)) {
    const { stdout } = await shell.type(text.replaceAll(/(?<=\.port=)\d+/g, portOf))
    const { brokers } = JSON.parse(
      (await shell.type('samsa balance --dry-run -o json')).stdout,
    ) as {
      brokers: { id: number; before: Load }[]
    }
    const loads = Object.fromEntries(brokers.map(({ id, before }) => [id, before]))
    expect(() => checks[section]!(stdout, loads), `${section}\n${stdout}`).not.toThrow()
  }
  await shell.type(blocks.at(-1)!.text)
})
