import { type MetricsSection, unlabeledSection } from '../section.ts'

export const telemetrySection: MetricsSection = unlabeledSection(
  ({ node }) => node.serving?.telemetry,
  [
    {
      name: 'samsa_client_metrics_clients',
      type: 'gauge',
      help: 'Client instances that have metrics on /client-metrics.',
      read: ({ store }) => store.usage.clientsCount,
    },
    {
      name: 'samsa_client_metrics_bytes',
      type: 'gauge',
      help: 'Estimated memory of client metrics, which samsa.client.metrics.bytes.max limits.',
      read: ({ store }) => store.usage.bytes,
    },
    {
      name: 'samsa_client_metrics_dropped_total',
      type: 'counter',
      help: 'Accepted pushes of which some or all metrics were dropped because of a limit.',
      read: ({ partialCount }) => partialCount,
    },
  ],
)
