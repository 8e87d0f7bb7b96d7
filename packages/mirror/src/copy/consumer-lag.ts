import type { PluginMetrics } from '@samsa/connect/api'
import type { CopyTask } from './copy-task.ts'
import type { PartitionCopy } from './partition-copy.ts'

const families: PluginMetrics['families'] = [
  {
    name: 'kafka_consumer_fetch_manager_records_lag',
    type: 'gauge',
    help: 'Offsets of the source partition that are not copied yet.',
  },
]

/** Returns each source partition's lag as the `records-lag` metric that Apache MirrorMaker's consumer has. */
export function collectConsumerLag(
  { context, flow }: CopyTask,
  copies: Iterable<PartitionCopy>,
): PluginMetrics {
  // Strimzi's dashboard finds the lag metric by how the client ID label ends. The label therefore imitates the client
  // ID of Apache MirrorMaker's consumer, including the quotes that JMX adds.
  const task = `${context.connectorName}-${context.taskId}`
  const clientId = `"${flow.source.alias}->${flow.target.alias}|${task}|replication-consumer"`
  const rows = Array.from(copies, ({ route, metrics }) => ({
    labels: [clientId, route.topic, String(route.partition)],
    values: [metrics.lag],
  }))
  return { labels: ['clientid', 'topic', 'partition'], families, rows }
}
