import type { Scrape } from '../scrape.ts'
import { type MetricFamily, section, type MetricsSection, unlabeledSection } from '../section.ts'
import type { NodeStage, WatchedNode } from '../watched-node.ts'

/** Maps each stage of a node's startup and shutdown to Apache Kafka's BrokerState number. */
const brokerStates: Readonly<Record<NodeStage, number>> = {
  'opening directories': 1,
  'reading metadata': 1,
  'joining the quorum': 1,
  'loading logs': 2,
  registering: 2,
  'opening partitions': 2,
  serving: 3,
  stopping: 6,
}

export const nodeSection: MetricsSection = unlabeledSection<WatchedNode>(
  ({ node }) => node,
  [
    {
      name: 'kafka_server_kafkaserver_brokerstate',
      type: 'gauge',
      help: 'Broker state: 1 starting, 2 recovering, 3 running, 6 stopping.',
      read: ({ stage }) => brokerStates[stage],
    },
  ],
)

/**
 * One event loop does the work of Apache Kafka's network and request handler threads, so their idle metrics are
 * equal.
 */
function idleShare(name: string): MetricFamily<Scrape> {
  return {
    name,
    type: 'gauge',
    help: 'Recent fraction of time, from 0 to 1, that the event loop was idle.',
    read({ process, recent: { by } }) {
      const totalMs = by.loopIdleMs + by.loopActiveMs
      return process === undefined || totalMs <= 0 ? undefined : by.loopIdleMs / totalMs
    },
  }
}

export const idleSection: MetricsSection = unlabeledSection<Scrape>(
  (scrape) => scrape,
  [
    idleShare('kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent'),
    idleShare('kafka_network_socketserver_networkprocessoravgidle_percent'),
  ],
)

export const processorSection: MetricsSection = section<Scrape>({
  labels: ['networkProcessor'],
  labelsOf: () => ['0'],
  rows: (scrape) => [scrape],
  families: [idleShare('kafka_network_processor_idle_percent')],
})
