import type { RunningFollowers } from '@samsa/replica'
import { section, type Section, single } from '../section.ts'

export const replicationInSection: Section = single(
  ({ node }) => node.serving?.followers,
  [
    {
      name: 'kafka_server_brokertopicmetrics_replicationbytesin_total',
      type: 'counter',
      help: 'Bytes of batches fetched from leaders on other nodes and appended.',
      read: ({ bytesIn }) => bytesIn,
    },
  ],
)

/** Apache Kafka's fetchers of replicas all have the client id `Replica`. */
export const fetchersSection: Section = section<RunningFollowers>({
  labels: ['clientId'],
  labelsOf: () => ['Replica'],
  rows: ({ node }) => (node.serving === undefined ? [] : [node.serving.followers]),
  families: [
    {
      name: 'kafka_server_replicafetchermanager_maxlag',
      type: 'gauge',
      help: "Most records that a follower here is behind its leader's high watermark, as of its last fetch.",
      read: (followers) => followers.maxLag(),
    },
  ],
})
