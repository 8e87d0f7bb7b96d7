import type { NetworkThreadsStats } from '@samsa/network'
import { section, type MetricsSection, unlabeledSection } from '../section.ts'

export const networkThreadsSection: MetricsSection = unlabeledSection<NetworkThreadsStats>(
  ({ networkThreads }) => networkThreads,
  [
    {
      name: 'samsa_network_threads',
      type: 'gauge',
      help: 'Running network threads. They start when connections need them, and stop after a minute without any.',
      read: ({ socketCounts }) => socketCounts.length,
    },
    {
      name: 'samsa_network_thread_busy_seconds_total',
      type: 'counter',
      help: 'Seconds that all network threads together have spent working instead of waiting.',
      read: ({ busyMs }) => busyMs / 1000,
    },
    {
      name: 'samsa_network_thread_failures_total',
      type: 'counter',
      help: 'Network threads that ended unexpectedly, which closed their connections.',
      read: ({ failedCount }) => failedCount,
    },
  ],
)

export const threadConnectionsSection: MetricsSection = section<
  readonly [index: number, count: number]
>({
  labels: ['thread'],
  labelsOf: ([index]) => [String(index)],
  rows: ({ networkThreads }) => networkThreads?.socketCounts.entries() ?? [],
  families: [
    {
      name: 'samsa_network_thread_connections',
      type: 'gauge',
      help: 'Connections that a network thread serves, including those to partition leaders. The oldest running thread is 0.',
      read: ([, count]) => count,
    },
  ],
})
