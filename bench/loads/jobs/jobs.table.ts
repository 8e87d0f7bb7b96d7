/** The jobs of `pnpm bench compare-jobs`. */
export interface Job {
  readonly name: string
  /** A method of Jobs.java, and its arguments. */
  readonly call: string
  /** Whether a run takes seconds, mostly of waiting, so that the warm-up is counted in runs. */
  readonly isSlow?: true
}

/** These run on a cluster of three nodes. The CPU time is that of the leader and the follower. */
export const CLUSTER_JOBS: readonly Job[] = [
  { name: 'Follower catches up on 400 MB, batches of 1.2 KB', call: 'catchUp 1200', isSlow: true },
  { name: 'Follower catches up on 400 MB, batches of 16 KB', call: 'catchUp 16384', isSlow: true },
]

/** These run on one node. The jobs with 3,000 topics are last, because the topics stay. */
export const NODE_JOBS: readonly Job[] = [
  { name: 'ListOffsets by time, 1,000 × 12 partitions', call: 'listByTime none' },
  { name: 'ListOffsets by time, LZ4, 1,000 × 12 partitions', call: 'listByTime lz4' },
  { name: 'Produce 300,000 records, LZ4', call: 'produce lz4 16384 300000' },
  { name: 'Produce 300,000 records, Snappy', call: 'produce snappy 16384 300000' },
  { name: 'Produce 300,000 records, gzip', call: 'produce gzip 16384 300000' },
  { name: 'Produce 60,000 records, LZ4, batches of 600 B', call: 'produce lz4 600 60000' },
  { name: 'Produce 60,000 records, gzip, batches of 600 B', call: 'produce gzip 600 60000' },
  { name: 'Transactions with offsets, 1,000 × 3 partitions', call: 'commitTransactions' },
  { name: 'read_committed, 30 × 4,800 transactions, 2/3 aborted', call: 'readCommitted' },
  { name: 'Fan-out of 300 records to 30 groups', call: 'fanOut' },
  { name: 'Idle consumers, 200 for 6 s', call: 'keepConsumersIdle', isSlow: true },
  { name: 'Lag monitor, 20 × 500 groups', call: 'monitorLag' },
  { name: 'Compaction of 1,000,000 keys', call: 'compact none 1000000', isSlow: true },
  { name: 'Compaction of 300,000 keys, LZ4', call: 'compact lz4 300000', isSlow: true },
  { name: 'Create and delete 60 topics', call: 'createAndDelete', isSlow: true },
  { name: 'ListOffsets, latest, 50 × 3,000 topics', call: 'listLatest' },
  { name: 'Metadata, 150 × 3,000 topics', call: 'listTopics' },
  { name: 'Describe topics, 20 × 3,000 topics', call: 'describeTopics' },
  { name: 'Describe configs, 5 × 3,000 topics', call: 'describeConfigs' },
  { name: 'Describe log directories, 50 × 3,000 topics', call: 'describeLogDirs' },
  { name: 'One consumer of 3,000 topics, 200 records', call: 'consumeMany' },
  { name: 'Rebalance of 10 members, KIP-848, 3,000 topics', call: 'rebalance', isSlow: true },
  { name: 'Create and delete 60 among 3,000 topics', call: 'createAmongMany', isSlow: true },
]
