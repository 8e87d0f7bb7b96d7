import type { MetricsDescription } from '@samsa/broker'
import { code, mergeEqualRows, table } from './markdown.ts'

export const METRICS_PAGE = 'docs/metrics.md'

const head = `# Metrics and health checks

Set \`samsa.http.address\` to serve Prometheus metrics and health probes over HTTP. The container image uses port 9404.
\`samsa dev\` uses 9404 on localhost or, with \`--port 0\`, a free port that it prints at startup. The port is also open
during log recovery and shutdown.

| Path | Response |
| --- | --- |
| \`/metrics\` | The metrics below, in the Prometheus text format |
| \`/livez\` | 200, or 503 if the node has failed and must be restarted |
| \`/readyz\` | 200 while the node serves clients, otherwise 503 with the reason |

## Readiness

\`\`\`sh
curl localhost:9404/readyz
\`\`\`

During log recovery after a crash, \`/readyz\` shows the progress:

\`\`\`text
{"status":"starting","reason":"loading logs: 12 of 400, 73400320 bytes checked","logs":{"found":400,"loaded":12,"checkedBytes":73400320}}
\`\`\`

On a ready node, \`/readyz\` also reports the KRaft quorum, offline and under-replicated partitions, and offline log
directories. These do not affect readiness. If the quorum has no majority, \`leader\` is null and the partition counts
may be stale.

\`\`\`text
{"status":"ready","quorum":{"state":"follower","leader":1,"epoch":3},"offlinePartitions":0,"underReplicatedPartitions":52}
\`\`\`

## Grafana dashboards

Samsa ships no dashboards of its own. Its metric names, labels and units are those of Apache Kafka with the Prometheus JMX
exporter and its usual rules, so you can reuse existing Kafka dashboards and alerts. Samsa's tests check the series that
Strimzi's Kafka and KRaft dashboards query. Panels that need one of the [missing metrics](#missing-metrics) stay empty.
On Kubernetes, see [Monitoring](operator/monitoring.md).

Strimzi's dashboards filter by Kubernetes labels. Outside Kubernetes, add these labels in the Prometheus scrape config:

\`\`\`yaml
# prometheus.yml
scrape_configs:
  - job_name: kafka
    static_configs:
      - targets: ['localhost:9404']
        labels:
          namespace: kafka
          strimzi_io_cluster: my-cluster
          strimzi_io_name: my-cluster-kafka
          kubernetes_pod_name: my-cluster-kafka-0
          container: kafka
\`\`\`

## How metrics are measured

- Metrics that start with \`samsa_\` are specific to Samsa.
- A metric is a counter if its name ends in \`_total\` or it is marked as one, and otherwise a gauge. Labels are in braces.
- A metric with the label \`quantile\` also has the counters \`…_count\` and \`…_sum\`.
- Counters reset when the process restarts. A topic's counters are removed with the topic.
- Rates, averages and ratios cover at least the last 30 seconds.
- Quantiles cover the last one to two minutes, or the time between two scrapes if that is longer.
- Garbage collection and event loop delay are measured from the first scrape.
`

/** Series that Kafka dashboards query but Samsa does not expose. */
const absent = `
## Missing metrics

| Metric | Source or status |
| --- | --- |
| \`container_memory_usage_bytes\`, \`container_cpu_usage_seconds_total\`, \`container_last_seen\` | From Kubernetes (cAdvisor) |
| \`kubelet_volume_stats_available_bytes\`, \`kubelet_volume_stats_capacity_bytes\` | From Kubernetes (kubelet); elsewhere use \`samsa_log_directory_free_bytes\` |
| \`kafka_topic_…\`, \`kafka_consumergroup_…\`, \`kafka_broker_info\`: offsets and consumer lag | From [\`samsa exporter\`](exporter.md) |
| \`kafka_server_replicafetchermanager_…\` other than \`maxlag\` | Not measured yet |
| \`kafka_server_raftmetrics_election_latency_avg\` | Not measured yet |
| Quantiles of \`kafka_server_addpartitionstotxnmanager_verificationtimems\` | Not measured yet; use \`…_sum\` and \`…_count\` |
| \`…_count_total\` | The name since JMX exporter 1.0. Samsa uses \`…_count\`, like earlier exporters |
`

function metricTable(described: readonly MetricsDescription[]): string {
  const metrics = described.flatMap(({ families, labels }) =>
    families.map((family) => ({ ...family, labels })),
  )
  // The page states once that a metric with quantiles also has these two counters.
  const implied = metrics
    .filter(({ labels }) => labels.includes('quantile'))
    .flatMap(({ name }) => [`${name}_count`, `${name}_sum`])
  const rows = metrics
    .filter(({ name }) => !implied.includes(name))
    .map(({ name, type, labels, help }) => {
      const series = code(labels.length === 0 ? name : `${name}{${labels.join(',')}}`)
      const usualType = name.endsWith('_total') ? 'counter' : 'gauge'
      return [type === usualType ? series : `${series} (${type})`, help]
    })
  return table(['Metric', 'Description'], mergeEqualRows(rows))
}

/** Renders every metric of `/metrics`, grouped by section. */
export function metricsPage(described: readonly MetricsDescription[]): string {
  const sections = Map.groupBy(described, ({ title }) => title)
  const text = [...sections].map(
    ([title, families]) => `\n## ${title}\n\n${metricTable(families)}\n`,
  )
  const foot =
    '\nThis page is generated from `packages/broker/src/metrics/sections/` by `pnpm generate`.\n'
  return [head, ...text, absent, foot].join('')
}
