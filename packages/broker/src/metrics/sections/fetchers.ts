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
      help: "Largest lag in records of a follower on this broker behind its leader's high watermark, as of its last fetch.",
      read: (followers) => followers.maxLag(),
    },
  ],
})
