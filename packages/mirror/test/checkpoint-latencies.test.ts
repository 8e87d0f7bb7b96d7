import { expect, test } from 'vitest'
import { Latencies } from '../src/checkpoint/latencies.ts'
import type { Flow } from '../src/flow/flow.ts'

test('each group and partition has its latest, average, longest and shortest latency', () => {
  const latencies = new Latencies({ source: { alias: 'A' }, target: { alias: 'B' } } as Flow)
  for (const ms of [10, 50, 40, 20])
    latencies.record({ group: 'g', topic: 'A.t', partition: 0 }, ms)
  latencies.record({ group: 'g', topic: 'A.t', partition: 1 }, 7)
  const { families, rows } = latencies.collect()
  const names = families.map(({ name }) => name.split('latency_')[1])
  expect(names).toEqual(['ms', 'ms_avg', 'ms_max', 'ms_min'])
  expect(rows).toEqual([
    { labels: ['A', 'B', 'g', 'A.t', '0'], values: [20, 30, 50, 10] },
    { labels: ['A', 'B', 'g', 'A.t', '1'], values: [7, 7, 7, 7] },
  ])
})
