import {
  CLUSTER_METADATA,
  describeQuorumRequest,
  type DescribeQuorumRequest,
  describeQuorumRequestTopic,
  describeQuorumRequestTopicPartition,
} from '@samsa/protocol'

export const describeMetadataQuorumRequest: DescribeQuorumRequest = describeQuorumRequest({
  topics: [
    describeQuorumRequestTopic({
      topicName: CLUSTER_METADATA,
      partitions: [describeQuorumRequestTopicPartition()],
    }),
  ],
})
