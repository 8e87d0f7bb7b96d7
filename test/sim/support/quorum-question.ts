import {
  CLUSTER_METADATA,
  describeQuorumRequest,
  type DescribeQuorumRequest,
  describeQuorumRequestTopic,
  describeQuorumRequestTopicPartition,
} from '@samsa/protocol'

export const quorumQuestion: DescribeQuorumRequest = describeQuorumRequest({
  topics: [
    describeQuorumRequestTopic({
      topicName: CLUSTER_METADATA,
      partitions: [describeQuorumRequestTopicPartition()],
    }),
  ],
})
