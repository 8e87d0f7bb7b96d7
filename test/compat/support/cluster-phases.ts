/** One phase of the three-node test: a change to the cluster, followed by Apache Kafka tool commands. */
export interface ClusterPhase {
  /**
   * The node to stop, kill or start at the beginning of this test phase. The phase's tool commands run once the
   * cluster has settled.
   */
  readonly first?: readonly ['stop' | 'kill' | 'start', node: number]
  /** Whether to elect the preferred partition leaders before this phase's tool commands run. */
  readonly isBalanced?: true
  /** Whether to keep a consumer of two topics in the group `members` while this phase's tool commands run. */
  readonly hasMember?: true
  /**
   * Command lines. `BOOT` is replaced with a broker's bootstrap option, and `CONTROLLER` with a controller's
   * address. Commands that change metadata come last, because Apache Kafka's brokers apply a change after
   * acknowledging it.
   */
  readonly commands: readonly string[]
}

const topics: readonly string[] = [
  'kafka-topics BOOT --describe',
  'kafka-topics BOOT --describe --under-replicated-partitions',
  'kafka-topics BOOT --describe --unavailable-partitions',
  'kafka-topics BOOT --describe --under-min-isr-partitions',
  'kafka-topics BOOT --describe --at-min-isr-partitions',
]

const groups: readonly string[] = [
  'kafka-consumer-groups BOOT --describe --group readers',
  'kafka-consumer-groups BOOT --describe --group readers --members',
  'kafka-consumer-groups BOOT --describe --group readers --state',
]

/** Tool commands that are tested on a consumer group with an active member. */
const members: readonly string[] = [
  'kafka-consumer-groups BOOT --describe --group members --offsets --verbose',
  'kafka-consumer-groups BOOT --describe --group members --members --verbose',
  'kafka-consumer-groups BOOT --describe --group members --state --verbose',
  'kafka-consumer-groups BOOT --reset-offsets --group members --all-topics --to-latest --execute',
]

const reports: readonly string[] = [
  ...topics,
  'kafka-metadata-quorum BOOT describe --status',
  'kafka-metadata-quorum BOOT describe --replication',
  'kafka-metadata-quorum --bootstrap-controller CONTROLLER describe --status',
  'kafka-features BOOT describe',
  'kafka-cluster cluster-id BOOT',
  'kafka-cluster list-endpoints BOOT',
  'kafka-cluster list-endpoints BOOT --include-fenced-brokers',
  'kafka-cluster list-endpoints --bootstrap-controller CONTROLLER',
  'kafka-log-dirs BOOT --describe',
  'kafka-log-dirs BOOT --describe --broker-list 1,2 --topic-list replicated,lone',
  ...groups,
  'kafka-configs BOOT --describe --entity-type brokers',
  'kafka-configs BOOT --describe --entity-type brokers --entity-name 2',
  'kafka-configs BOOT --describe --entity-type topics',
]

const elect = (kind: string, which: string): string =>
  `kafka-leader-election BOOT --election-type ${kind} ${which}`
const reset = (how: string): string =>
  `kafka-consumer-groups BOOT --reset-offsets --group readers --topic two-replicas ${how}`

const ALL = '--all-topic-partitions'
const consume = 'kafka-console-consumer BOOT --topic two-replicas --group readers --from-beginning'

/**
 * The phases of the three-node test, by name. They use the topics in `quorum-clean`, a set of data directories
 * recorded from Apache Kafka.
 */
export const clusterPhases: Readonly<Record<string, ClusterPhase>> = {
  'with all nodes': {
    isBalanced: true,
    hasMember: true,
    commands: [
      elect('preferred', ALL),
      elect('preferred', '--topic replicated --partition 0'),
      elect('unclean', '--topic replicated --partition 0'),
      elect('unclean', '--topic none --partition 0'),
      'kafka-topics BOOT --create --topic lone --replica-assignment 2',
      'kafka-topics BOOT --create --topic pair --replica-assignment 2:3,3:2',
      'kafka-topics BOOT --create --topic wide --replication-factor 4',
      'kafka-topics BOOT --create --topic odd --replica-assignment 7',
      `${consume} --max-messages 12 --timeout-ms 15000 --command-property group.protocol=classic`,
      ...members,
      ...reports,
      'kafka-configs BOOT --describe --entity-type brokers --entity-name 2 --all',
    ],
  },
  'without node 2, which was stopped': {
    first: ['stop', 2],
    commands: [
      ...reports,
      reset('--to-earliest --dry-run'),
      reset('--shift-by -2 --execute'),
      'kafka-consumer-groups BOOT --describe --group readers',
      elect('preferred', '--topic replicated --partition 0'),
      elect('preferred', '--topic lone --partition 0'),
      elect('unclean', '--topic lone --partition 0'),
      elect('unclean', ALL),
      elect('preferred', ALL),
      'kafka-topics BOOT --create --topic trio --replica-assignment 3:2:1',
    ],
  },
  'with node 2 again': { first: ['start', 2], commands: [...topics, elect('preferred', ALL)] },
  'without node 3, which was killed': {
    first: ['kill', 3],
    commands: [...topics, ...groups, elect('preferred', ALL)],
  },
  'with node 3 again': { first: ['start', 3], isBalanced: true, commands: topics },
  'without node 2, which was killed': {
    first: ['kill', 2],
    commands: [
      ...reports,
      elect('unclean', ALL),
      'kafka-configs BOOT --alter --entity-type topics --entity-name pair --add-config min.insync.replicas=1',
      'kafka-topics BOOT --delete --topic lone',
    ],
  },
  'with all nodes at the end': { first: ['start', 2], isBalanced: true, commands: reports },
}
