import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import {
  type BenchmarkResults,
  type BrokerRun,
  PERFORMANCE_PAGE,
  PERFORMANCE_RESULTS,
  performancePage,
  withHeadlines,
} from '../performance.ts'

const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')

const recorded = JSON.parse(read(PERFORMANCE_RESULTS)) as BenchmarkResults

const side = (megabytesPerSecond: number, cpuSecondsPerGigabyte: number, latencyP99Ms: number) => ({
  megabytesPerSecond,
  megabytesPerSecondRange: [megabytesPerSecond - 10, megabytesPerSecond + 20] as const,
  cpuSecondsPerGigabyte,
  latencyP99Ms,
  longestWaitMs: 61,
  isSteady: true,
})

function withRun(changes: Partial<BrokerRun>): BenchmarkResults {
  return { ...recorded, broker: { ...recorded.broker, ...changes } }
}

test('a load shows both figures, their ratio and the range of the rounds', () => {
  const apache = { ...side(400, 4, 30), longestWaitMs: 12 }
  const rows = [{ load: 'produce', apache, samsa: side(600, 2.4, 15) }]
  const page = performancePage(read(PERFORMANCE_PAGE), withRun({ rows }))
  expect(page).toContain(
    '| produce | 600 ÷ 400 = **1.50** | 590–620; 390–420 | 2.4 ÷ 4 = **0.60** | 15 ÷ 30 = **0.50** | 61; 12 |',
  )
  expect(page).not.toContain('after its warm-up for')
})

test('a broker that was not steady is named', () => {
  const apache = { ...side(1000, 1, 10), isSteady: false }
  const rows = [{ load: 'TLS', apache, samsa: side(2000, 1, 5) }]
  const page = performancePage(read(PERFORMANCE_PAGE), withRun({ rows }))
  expect(page).toContain('| TLS | 2,000 ÷ 1,000 = **2.00** |')
  expect(page).toContain('Apache Kafka was not yet steady after its warm-up for: TLS.')
})

test("the README's headlines are those of the recorded run", () => {
  const operations = [{ name: 'Start time', unit: 's', samsa: 1.234, apache: 10 }]
  const readme = withHeadlines(read('README.md'), withRun({ operations, apacheVersion: '9.8.7' }))
  expect(readme).toContain('| Measurement | Samsa | Apache Kafka 9.8.7 | Ratio |')
  expect(readme).toContain('| Start time | 1.23 s | 10 s | 0.12 |')
})

test('the performance page opens with at most 20 rows, and has no targets, dates or commits', () => {
  const page = performancePage(read(PERFORMANCE_PAGE), recorded)
  expect(recorded.broker.operations.length + recorded.broker.rows.length).toBeLessThanOrEqual(20)
  expect(page).not.toMatch(/\bmissed\b|[≥≤]|\d{4}-\d\d-\d\d|\b[\da-f]{8}\b/)
})
