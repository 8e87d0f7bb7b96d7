import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import {
  type BenchmarkResults,
  PERFORMANCE_PAGE,
  PERFORMANCE_RESULTS,
  performancePage,
  type TargetResults,
} from '../performance.ts'

const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')

const side = (megabytesPerSecond: number, cpuSecondsPerGigabyte: number, latencyP99Ms: number) => ({
  megabytesPerSecond,
  cpuSecondsPerGigabyte,
  latencyP99Ms,
  stalls: 2,
  longestWaitMs: 61,
  isSteady: true,
})

function render(rows: TargetResults['rows']): string {
  const run = { command: 'bench', date: '2026-01-02', commit: 'abc', cpu: 'a CPU', rounds: 5 }
  const targets = { ...run, seconds: 3, variant: 'as installed', apacheVersion: '4.4.0', rows }
  const page = ['results', 'targets', 'runs'].map((name) => `<!-- ${name} --><!-- /${name} -->`)
  return performancePage(page.join('\n'), { runs: [], rows: [], targets })
}

test('the targets table marks each ratio as met or missed, with and without native packages', () => {
  const page = render([
    {
      load: 'produce',
      targets: { megabytesPerSecond: 1.5, cpuSecondsPerGigabyte: 0.5, latencyP99Ms: 0.6 },
      apache: { ...side(400, 4, 30), stalls: 0, longestWaitMs: 12 },
      samsa: side(600, 2.4, 15),
      withoutNative: side(500, 2, 21),
    },
  ])
  expect(page).toContain(
    '| produce | 600 ÷ 400 = 1.50 (≥ 1.5: met) | 2.4 ÷ 4 = 0.60 (≤ 0.5: missed) | 15 ÷ 30 = 0.50 (≤ 0.6: met) | ' +
      '1.25 (missed), 0.50 (met), 0.70 (missed) | 2 (61 ms), 0 (12 ms) |',
  )
  expect(page).toContain('Samsa as installed ÷ Apache Kafka 4.4.0')
  expect(page).toContain('Each broker warmed up until its rate was steady.')
})

test('a load without targets shows only ratios, and a broker that was not steady is named', () => {
  const apache = { ...side(1000, 1, 10), isSteady: false }
  const page = render([{ load: 'TLS', apache, samsa: side(2000, 1, 5) }])
  expect(page).toContain(
    '| TLS | 2,000 ÷ 1,000 = 2.00 | 1 ÷ 1 = 1.00 | 5 ÷ 10 = 0.50 | not measured |',
  )
  expect(page).toContain('Not steady at the end of the warm-up: Apache Kafka (TLS).')
})

test('the performance page opens with at most 20 rows and has fewer than 200 lines', () => {
  const results = JSON.parse(read(PERFORMANCE_RESULTS)) as BenchmarkResults
  const page = performancePage(read(PERFORMANCE_PAGE), results)
  expect(results.rows.length).toBeLessThanOrEqual(20)
  expect(page.trimEnd().split('\n').length).toBeLessThan(200)
})
