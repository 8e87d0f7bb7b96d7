export interface ToolEntry {
  readonly name: string
  /** The script that contains the tool. Defaults to `client`. */
  readonly script?: 'node'
  /** The module that exports the tool under its name: `logDirsTool` for `kafka-log-dirs`. */
  readonly module: string
}

/** Apache Kafka's tools that Samsa provides, sorted by name. */
export const tools: readonly ToolEntry[] = [
  { name: 'connect-internal-topics', module: './kafka-tools/tools/connect-internal-topics.ts' },
  { name: 'kafka-acls', module: './kafka-tools/tools/acls.ts' },
  { name: 'kafka-broker-api-versions', module: './kafka-tools/tools/broker-api-versions.ts' },
  { name: 'kafka-client-metrics', module: './kafka-tools/tools/client-metrics.ts' },
  { name: 'kafka-cluster', module: './kafka-tools/tools/cluster.ts' },
  { name: 'kafka-configs', module: './kafka-tools/tools/configs.ts' },
  { name: 'kafka-console-consumer', module: './kafka-tools/tools/console-consumer.ts' },
  { name: 'kafka-console-producer', module: './kafka-tools/tools/console-producer.ts' },
  { name: 'kafka-console-share-consumer', module: './kafka-tools/tools/console-share-consumer.ts' },
  { name: 'kafka-consumer-groups', module: './kafka-tools/tools/consumer-groups.ts' },
  { name: 'kafka-consumer-perf-test', module: './kafka-tools/tools/consumer-perf-test.ts' },
  { name: 'kafka-delete-records', module: './kafka-tools/tools/delete-records.ts' },
  { name: 'kafka-dump-log', script: 'node', module: './kafka-tools/tools/dump-log.ts' },
  { name: 'kafka-features', module: './kafka-tools/tools/features.ts' },
  { name: 'kafka-get-offsets', module: './kafka-tools/tools/get-offsets.ts' },
  { name: 'kafka-groups', module: './kafka-tools/tools/groups.ts' },
  { name: 'kafka-leader-election', module: './kafka-tools/tools/leader-election.ts' },
  { name: 'kafka-log-dirs', module: './kafka-tools/tools/log-dirs.ts' },
  { name: 'kafka-metadata-quorum', module: './kafka-tools/tools/metadata-quorum.ts' },
  { name: 'kafka-producer-perf-test', module: './kafka-tools/tools/producer-perf-test.ts' },
  { name: 'kafka-reassign-partitions', module: './kafka-tools/tools/reassign-partitions.ts' },
  { name: 'kafka-server-start', script: 'node', module: './kafka-tools/tools/server-start.ts' },
  { name: 'kafka-server-stop', script: 'node', module: './kafka-tools/tools/server-stop.ts' },
  { name: 'kafka-share-groups', module: './kafka-tools/tools/share-groups.ts' },
  { name: 'kafka-storage', script: 'node', module: './kafka-tools/tools/storage.ts' },
  { name: 'kafka-streams-groups', module: './kafka-tools/tools/streams-groups.ts' },
  { name: 'kafka-topics', module: './kafka-tools/tools/topics.ts' },
  { name: 'kafka-transactions', module: './kafka-tools/tools/transactions.ts' },
]
