import type { MetricsDescription } from '@samsa/broker'

export const METRICS_PAGE = 'docs/metrics.md'

const head = `# Watching a node

A node has an HTTP port for monitors where \`samsa.http.address\` gives it one: in the container image it is 9404, in
\`samsa dev\` 9404 on localhost (with \`--port 0\` a free one, which the greeting tells). It answers from before the logs
are loaded until the node has stopped.

| | |
| --- | --- |
| \`/metrics\` | what is below, in Prometheus' text format |
| \`/livez\` | 200; 503 once the node has failed and has to be started again |
| \`/readyz\` | 200 while clients are served; else 503 and the reason |

\`\`\`sh
curl localhost:9404/readyz
\`\`\`

says, while logs are checked after a crash:

\`\`\`text
{"status":"starting","reason":"loading logs: 12 of 400, 73400320 bytes checked","logs":{"found":400,"loaded":12,"checkedBytes":73400320}}
\`\`\`

A log directory that is lost is named there as well; the node stays ready for the partitions in the others.

A node that serves adds its view of the quorum and of all partitions of the cluster. Neither makes it unready. Without a
majority of the voters \`leader\` is null, and the counts are the last that the node knew:

\`\`\`text
{"status":"ready","quorum":{"state":"follower","leader":1,"epoch":3},"offlinePartitions":0,"underReplicatedPartitions":52}
\`\`\`

\`\`\`yaml
# prometheus.yml
scrape_configs:
  - job_name: kafka
    static_configs:
      - targets: ['localhost:9404']
        labels: # Strimzi's boards select by these; in its Kubernetes clusters the scrape adds them
          namespace: kafka
          strimzi_io_cluster: my-cluster
          strimzi_io_name: my-cluster-kafka
          kubernetes_pod_name: my-cluster-kafka-0
          container: kafka
\`\`\`

Names, labels and units are those that Apache Kafka has behind Prometheus' JMX exporter with the usual rules, so boards
and alerts made for it find their series; those of Strimzi have been tried. What begins with \`samsa_\` is our own.
Counters hold for the life of the process, those of a topic for as long as it is there. Rates, means and shares are of
the last half minute at least, quantiles of the last one or two minutes, or of the time between two scrapes where that is
longer. Garbage collections and the lag of the event loop are watched from the first scrape on.

A scrape of 4,000 partitions has 40,000 series in 3.1 MB. It takes 30 ms of the event loop, never more than one at a
time (\`pnpm bench micro scrape\`, 2 cores, AMD).
`

/** Series that people look for, and what they wait for. */
const absent = `
## What is not there

| series | comes from, or waits for |
| --- | --- |
| \`container_memory_usage_bytes\`, \`container_cpu_usage_seconds_total\`, \`container_last_seen\` | Kubernetes (cAdvisor) |
| \`kubelet_volume_stats_available_bytes\`, \`kubelet_volume_stats_capacity_bytes\` | Kubernetes (kubelet); elsewhere \`samsa_log_directory_free_bytes\` says the same |
| \`kafka_topic_…\`, \`kafka_consumergroup_…\`, \`kafka_broker_info\`: offsets and lag by group | kafka_exporter, a program of its own |
| \`kafka_server_replicafetchermanager_…\` other than \`maxlag\` | not counted yet |
| \`kafka_server_raftmetrics_election_latency_avg\` | not measured yet |
| \`kafka_server_raftchannelmetrics_…\`, \`kafka_server_raftmetrics_fetch_records_rate\` with several voters | not counted yet |
| \`kafka_coordinator_transaction_…\` | transactions |
| \`…_count_total\` | the JMX exporter from 1.0 on, for what earlier ones call \`…_count\`, as Samsa does |
`

function table(described: readonly MetricsDescription[]): string {
  const rows = described.flatMap(({ families, labels }) => {
    const by = labels.map((label) => `\`${label}\``).join(', ')
    return families.map(({ help, name, type }) => `| \`${name}\` | ${type} | ${by} | ${help} |\n`)
  })
  return `\n| series | type | labels | |\n| --- | --- | --- | --- |\n${rows.join('')}`
}

/** Every series of `/metrics`, by what it is about. */
export function metricsPage(described: readonly MetricsDescription[]): string {
  const sections = Map.groupBy(described, ({ title }) => title)
  const text = [...sections].map(([title, families]) => `\n## ${title}\n${table(families)}`)
  const foot =
    '\nThis page is made from `packages/broker/src/metrics/sections/` by `pnpm generate`.\n'
  return [head, ...text, absent, foot].join('')
}
