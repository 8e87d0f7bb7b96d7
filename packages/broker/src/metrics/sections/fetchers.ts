import type { RunningFollowers } from '@samsa/replica'
import { section, type MetricsSection, unlabeledSection } from '../section.ts'

export const replicationInSection: MetricsSection = unlabeledSection(
  ({ node }) => node.serving?.followers,
  [
    {
      name: 'kafka_server_brokertopicmetrics_replicationbytesin_total',
      type: 'counter',
      help: 'Bytes that followers on this broker fetched from leaders and appended.',
      read: ({ bytesIn }) => bytesIn,
    },
  ],
)

/** Replica fetcher metrics. The client id is `Replica`, as in Apache Kafka. */
export const fetchersSection: MetricsSection = section<RunningFollowers>({
  labels: ['clientId'],
  labelsOf: () => ['Replica'],
  rows: ({ node }) => (node.serving === undefined ? [] : [node.serving.followers]),
  families: [
    {
      name: 'kafka_server_replicafetchermanager_maxlag',
      type: 'gauge',
      help: "Largest lag of any follower replica on this broker, in records behind the partition leader's high watermark at the last fetch.",
      read: (followers) => followers.maxLag(),
    },
  ],
})
