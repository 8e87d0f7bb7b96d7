import type { TopicTraffic } from '@samsa/replica'
import { type MetricFamily, section, type MetricsSection } from '../section.ts'

interface Row {
  /** Topic name, or '' for the total of all topics. */
  readonly topic: string
  readonly traffic: TopicTraffic
}

function counter(
  name: string,
  help: string,
  read: (traffic: TopicTraffic) => number,
): MetricFamily<Row> {
  return {
    name: `kafka_server_brokertopicmetrics_${name}_total`,
    type: 'counter',
    help,
    read: ({ traffic }) => read(traffic),
  }
}

/** Traffic per topic. The sample without a topic label is the total since the node started. */
export const trafficSection: MetricsSection = section<Row>({
  labels: ['topic'],
  labelsOf: ({ topic }) => [topic],
  *rows({ node }) {
    if (node.serving === undefined) return
    const { replicas, sessions } = node.serving
    sessions.countPolls()
    yield { topic: '', traffic: replicas.totalTraffic() }
    for (const { name, traffic } of replicas.topics()) yield { topic: name, traffic }
  },
  families: [
    counter('messagesin', 'Records appended.', ({ messagesIn }) => messagesIn),
    counter('bytesin', 'Bytes of record batches appended to topics.', ({ bytesIn }) => bytesIn),
    counter('bytesout', 'Bytes of record batches sent to consumers.', ({ bytesOut }) => bytesOut),
    counter(
      'bytesrejected',
      'Bytes of record batches rejected for exceeding max.message.bytes.',
      ({ bytesRejected }) => bytesRejected,
    ),
    counter(
      'totalproducerequests',
      'Produce requests, counted once per partition.',
      ({ produceRequests }) => produceRequests,
    ),
    counter(
      'totalfetchrequests',
      'Fetch requests, counted once per partition in the request or its session.',
      ({ fetchRequests }) => fetchRequests,
    ),
    counter(
      'failedproducerequests',
      'Produce requests that failed with an unexpected error, counted per partition.',
      ({ failedProduceRequests }) => failedProduceRequests,
    ),
    counter(
      'failedfetchrequests',
      'Fetch requests that failed with an unexpected error, counted per partition.',
      ({ failedFetchRequests }) => failedFetchRequests,
    ),
  ],
})
