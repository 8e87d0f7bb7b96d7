import { describe, expect, test } from 'vitest'
import {
  warningsIn,
  apisIn,
  consumerReport,
  eventsIn,
  latencyReport,
  producerReport,
  recordsInBatches,
} from './support/tool-reports.ts'

describe('parsing the output of Apache Kafka’s tools', () => {
  test('reads producer results from the summary, not from progress lines', () => {
    const output = [
      '559996 records sent, 111976.8 records/sec (10.68 MB/sec), 354.2 ms avg latency, 669.0 ms max latency.',
      '1000000 records sent, 147318.797879 records/sec (14.05 MB/sec), 324.85 ms avg latency, 669.00 ms max latency, 324 ms 50th, 484 ms 95th, 512 ms 99th, 527 ms 99.9th.',
    ].join('\n')
    const report = { records: 1_000_000, recordsPerSecond: 147_318.797879, averageMs: 324.85 }
    expect(producerReport(output)).toEqual(report)
    expect(() => producerReport(output.split('\n')[0] ?? '')).toThrow(/no results/)
  })

  test('finds consumer results by their column headers', () => {
    const output = 'start.time, data.consumed.in.nMsg, nMsg.sec\n2026-11-30 18:51:51:544, 10, 3.5\n'
    expect(consumerReport(output)).toEqual({ records: 10, recordsPerSecond: 3.5 })
    expect(() => consumerReport('nothing')).toThrow(/no results/)
    expect(() => consumerReport('start.time, nMsg.sec\n')).toThrow(/no results/)
  })

  test('reads the average and the 99th percentile of latency', () => {
    const output =
      '0\t100.7\nAvg latency: 0.9952 ms\nPercentiles: 50th = 0, 99th = 6, 99.9th = 29\n'
    expect(latencyReport(output)).toEqual({ averageMs: 0.9952, p99Ms: 6 })
  })

  test('parses JSON events and ignores other lines', () => {
    const output = 'noise\n{"name":"startup_complete"}\n{"name":"tool_data","sent":3}\n'
    expect(eventsIn(output)).toEqual([{ name: 'startup_complete' }, { name: 'tool_data', sent: 3 }])
  })

  test('lists APIs by name and key', () => {
    const output =
      'h:1 (id: 1) -> (\n\tProduce(0): 0 to 13 [usable: 13],\n\tFetch(1): UNSUPPORTED\n)'
    expect([...apisIn(output)]).toEqual([
      ['Produce(0)', '0 to 13 [usable: 13]'],
      ['Fetch(1)', 'UNSUPPORTED'],
    ])
  })

  test('counts only the records of valid batches', () => {
    const batch = 'baseOffset: 0 lastOffset: 18 count: 19 magic: 2 isvalid:'
    expect(recordsInBatches([`${batch} true`, `${batch} false`, '| offset: 0', 'x'])).toBe(19)
  })

  test('reports client warnings but not JVM warnings', () => {
    const warning = '[2026-11-30 18:51:32,851] WARN [Producer clientId=p] metadata (NetworkClient)'
    const noise = 'WARNING: A deprecated method has been called\nOpenJDK VM warning: sharing is off'
    expect(warningsIn(`${noise}\n${warning}\n`)).toEqual([warning])
  })
})
