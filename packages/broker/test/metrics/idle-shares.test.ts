import { expect, test } from 'vitest'
import type { Scrape } from '../../src/metrics/scrape.ts'
import { idleSection } from '../../src/metrics/sections/node.ts'

test.each([
  ['is the average of the running network threads', [1, 0], 500, 0.75],
  ['is not negative after a busy thread has ended', [1], 1500, 0],
  ["is the main thread's while no network thread runs", [], 500, 0.1],
])('the network idle share %s', (_, socketCounts, networkThreadsBusyMs, share) => {
  const recent = { ms: 1000, by: { loopActiveMs: 900, loopIdleMs: 100, networkThreadsBusyMs } }
  const scrape = { process: {}, networkThreads: { socketCounts }, recent } as unknown as Scrape
  const lines = [...idleSection.render(scrape)].join('').split('\n')
  expect(lines.filter((line) => line.startsWith('kafka_'))).toEqual([
    'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent 0.1',
    `kafka_network_socketserver_networkprocessoravgidle_percent ${share}`,
  ])
})
