import type { NodeMetadata } from '../../node/node-metadata.ts'
import { type MetricFamily, section, type MetricsSection, unlabeledSection } from '../section.ts'

function gauge(
  name: string,
  help: string,
  read: MetricFamily<NodeMetadata>['read'],
): MetricFamily<NodeMetadata> {
  return { name: `kafka_server_raftmetrics_${name}`, type: 'gauge', help, read }
}

function channelCounter(
  name: string,
  help: string,
  total: 'receivedBytes' | 'requests' | 'responses' | 'sentBytes',
): MetricFamily<NodeMetadata> {
  return {
    name: `kafka_server_raftchannelmetrics_${name}_total`,
    type: 'counter',
    help,
    read: (_, { node }) => node.raftTraffic[total],
  }
}

/** Raft metrics of this node's replica of the metadata log. */
export const quorumSection: MetricsSection = unlabeledSection(
  ({ node }) => node.metadata,
  [
    gauge(
      'current_leader',
      'Node ID of the KRaft leader, or -1 if unknown.',
      ({ raft }) => raft.leaderAndEpoch().leaderId,
    ),
    gauge(
      'current_epoch',
      'Current leader epoch of the metadata quorum.',
      ({ raft }) => raft.leaderAndEpoch().epoch,
    ),
    gauge(
      'current_vote',
      'ID of the node that this node voted for in the current quorum epoch, or -1.',
      ({ raft }) => raft.electionStatus().votedId,
    ),
    gauge('high_watermark', 'High watermark of the metadata log.', ({ raft }) =>
      raft.highWatermark(),
    ),
    gauge(
      'log_end_offset',
      'End offset of the metadata log.',
      (_, { node }) => node.metadataLog?.logEndOffset,
    ),
    gauge(
      'number_of_voters',
      'Number of voters in the metadata quorum.',
      ({ raft }) => raft.voters().length,
    ),
    gauge(
      'number_of_observers',
      'Number of nodes that replicate the metadata log without voting. Reported only by the KRaft leader.',
      ({ raft }) =>
        raft.electionStatus().role === 'leader' ? raft.observerStates().length : undefined,
    ),
    gauge(
      'append_records_rate',
      'Metadata records appended per second, averaged over recent scrapes.',
      (_, { recent }) => (recent.by.records * 1000) / recent.ms,
    ),
    gauge(
      'fetch_records_rate',
      'Metadata records fetched from the leader per second, averaged over recent scrapes.',
      (_, { recent }) => (recent.by.fetchedRecords * 1000) / recent.ms,
    ),
    gauge(
      'commit_latency_avg',
      "Recent average time to commit the controller's metadata records, in milliseconds.",
      (_, { recent }) => recent.by.commitMs / Math.max(1, recent.by.commits),
    ),
    channelCounter(
      'incoming_byte',
      "Bytes of the responses to this node's Raft requests.",
      'receivedBytes',
    ),
    channelCounter(
      'outgoing_byte',
      'Bytes of the Raft requests that this node has sent.',
      'sentBytes',
    ),
    channelCounter('request', 'Raft requests that this node has sent.', 'requests'),
    channelCounter('response', "Responses to this node's Raft requests.", 'responses'),
  ],
)

export const quorumStateSection: MetricsSection = section<string>({
  labels: ['current_state'],
  labelsOf: (role) => [role],
  rows: ({ node: { metadata } }) =>
    metadata === undefined ? [] : [metadata.raft.electionStatus().role],
  families: [
    {
      name: 'kafka_server_raftmetrics_current_state',
      type: 'gauge',
      help: "Always 1. The label gives this node's Raft state, such as leader, follower or candidate.",
      read: () => 1,
    },
  ],
})
