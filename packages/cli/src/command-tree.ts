import type { CommandEntry } from './frame/command.ts'

/** All commands, in the order in which help lists them. A command must come before its subcommands. */
export const commands: readonly CommandEntry[] = [
  {
    words: ['dev'],
    summary: 'start a local broker for development, with no configuration',
    script: 'node',
    load: async () => (await import('./commands/dev.ts')).devCommand,
  },
  {
    words: ['produce'],
    summary: 'write records to a topic, one per line of stdin',
    elsewhere: ['topic produce', 'console-producer', 'kafka-console-producer'],
    load: async () => (await import('./commands/produce.ts')).produceCommand,
  },
  {
    words: ['consume'],
    summary: "print a topic's records from the beginning, one per line",
    elsewhere: ['topic consume', 'console-consumer', 'kafka-console-consumer'],
    load: async () => (await import('./commands/consume.ts')).consumeCommand,
  },
  {
    words: ['status'],
    summary: 'show cluster health and consumer lag',
    elsewhere: ['health', 'cluster health'],
    load: async () => (await import('./commands/status.ts')).statusCommand,
  },
  {
    words: ['topic', 'list'],
    summary: 'list topics',
    elsewhere: ['get topic'],
    load: async () => (await import('./commands/topic-list.ts')).topicListCommand,
  },
  {
    words: ['topic', 'describe'],
    summary: 'show topics with their configs, partitions, offsets and sizes',
    elsewhere: ['topic info', 'topic show'],
    load: async () => (await import('./commands/topic-describe.ts')).topicDescribeCommand,
  },
  {
    words: ['topic', 'create'],
    summary: 'create topics',
    load: async () => (await import('./commands/topic-create.ts')).topicCreateCommand,
  },
  {
    words: ['topic', 'alter'],
    summary: 'add partitions to topics or change their configs',
    elsewhere: ['topic add-partitions', 'topic alter-config'],
    load: async () => (await import('./commands/topic-alter.ts')).topicAlterCommand,
  },
  {
    words: ['topic', 'delete'],
    summary: 'delete topics and their records',
    elsewhere: ['topic rm', 'topic remove'],
    load: async () => (await import('./commands/topic-delete.ts')).topicDeleteCommand,
  },
  {
    words: ['topic', 'trim'],
    summary: 'delete the records before an offset or a time, and keep the topic',
    elsewhere: ['topic trim-prefix', 'topic truncate', 'topic purge', 'delete-records'],
    load: async () => (await import('./commands/topic-trim.ts')).topicTrimCommand,
  },
  {
    words: ['partition', 'reassign'],
    summary: 'move partitions to other brokers, or list or cancel reassignments',
    elsewhere: ['partition move', 'reassign-partitions'],
    load: async () => (await import('./commands/partition-reassign.ts')).partitionReassignCommand,
  },
  {
    words: ['partition', 'elect'],
    summary: 'elect preferred leaders, or unclean leaders for offline partitions',
    elsewhere: ['leader-election', 'kafka-leader-election'],
    load: async () => (await import('./commands/partition-elect.ts')).partitionElectCommand,
  },
  {
    words: ['balance'],
    summary: 'show the load of each broker, and move partitions to even it out',
    elsewhere: [
      'rebalance',
      'cluster balance',
      'cluster rebalance',
      'broker balance',
      'partition balance',
    ],
    load: async () => (await import('./commands/balance.ts')).balanceCommand,
  },
  {
    words: ['balance', 'resume'],
    summary: 'finish the moves of a command that was killed',
    load: async () => (await import('./commands/balance-recover.ts')).balanceResumeCommand,
  },
  {
    words: ['balance', 'cancel'],
    summary: 'cancel the moves of a command that was killed, and clear its throttles',
    load: async () => (await import('./commands/balance-recover.ts')).balanceCancelCommand,
  },
  {
    words: ['group', 'list'],
    summary: 'list consumer groups with their lag',
    elsewhere: ['get group'],
    load: async () => (await import('./commands/group-list.ts')).groupListCommand,
  },
  {
    words: ['group', 'describe'],
    summary: 'show consumer groups with their members, offsets and lag',
    elsewhere: ['lag', 'group lag', 'group show'],
    load: async () => (await import('./commands/group-describe.ts')).groupDescribeCommand,
  },
  {
    words: ['group', 'reset'],
    summary: 'reset the offsets of a consumer group',
    elsewhere: ['group seek'],
    load: async () => (await import('./commands/group-reset.ts')).groupResetCommand,
  },
  {
    words: ['group', 'delete'],
    summary: 'delete consumer groups, or their offsets for some topics',
    elsewhere: ['group rm', 'group remove', 'group offset-delete'],
    load: async () => (await import('./commands/group-delete.ts')).groupDeleteCommand,
  },
  {
    words: ['transaction', 'list'],
    summary: 'list transactional IDs with the state of their transactions',
    elsewhere: ['kafka-transactions', 'txn list'],
    load: async () => (await import('./commands/transaction-list.ts')).transactionListCommand,
  },
  {
    words: ['transaction', 'describe'],
    summary: 'show transactions with their producers and partitions',
    elsewhere: ['transaction show', 'txn describe'],
    load: async () =>
      (await import('./commands/transaction-describe.ts')).transactionDescribeCommand,
  },
  {
    words: ['transaction', 'find-hanging'],
    summary: 'find open transactions that no coordinator will end',
    load: async () =>
      (await import('./commands/transaction-find-hanging.ts')).transactionFindHangingCommand,
  },
  {
    words: ['transaction', 'abort'],
    summary: 'abort an open or hanging transaction',
    elsewhere: ['transaction forceTerminateTransaction', 'transaction fence'],
    load: async () => (await import('./commands/transaction-abort.ts')).transactionAbortCommand,
  },
  {
    words: ['config', 'describe'],
    summary: 'show configs of topics, brokers and groups, with their sources',
    elsewhere: ['config get'],
    load: async () => (await import('./commands/config-describe.ts')).configDescribeCommand,
  },
  {
    words: ['config', 'alter'],
    summary: 'change configs of topics, brokers and groups',
    elsewhere: ['config set'],
    script: 'node',
    load: async () => (await import('./commands/config-alter.ts')).configAlterCommand,
  },
  {
    words: ['config', 'check'],
    summary: "validate a node's configuration and show its effective values",
    script: 'node',
    load: async () => (await import('./commands/config-check.ts')).configCheckCommand,
  },
  {
    words: ['config', 'explain'],
    summary: 'show the meaning, default and valid values of a config key',
    script: 'node',
    load: async () => (await import('./commands/config-explain.ts')).configExplainCommand,
  },
  {
    words: ['user', 'list'],
    summary: 'list SCRAM users',
    load: async () => (await import('./commands/user.ts')).userListCommand,
  },
  {
    words: ['user', 'set'],
    summary: "create a SCRAM user or change a user's password",
    elsewhere: ['user create', 'user add'],
    load: async () => (await import('./commands/user.ts')).userSetCommand,
  },
  {
    words: ['user', 'delete'],
    summary: 'delete a SCRAM user',
    elsewhere: ['user remove'],
    load: async () => (await import('./commands/user.ts')).userDeleteCommand,
  },
  {
    words: ['acl', 'list'],
    summary: 'list ACLs',
    load: async () => (await import('./commands/acl.ts')).aclListCommand,
  },
  {
    words: ['acl', 'create'],
    summary: 'create ACLs that allow or deny operations',
    elsewhere: ['acl add'],
    load: async () => (await import('./commands/acl.ts')).aclCreateCommand,
  },
  {
    words: ['acl', 'delete'],
    summary: 'delete ACLs',
    elsewhere: ['acl remove'],
    load: async () => (await import('./commands/acl.ts')).aclDeleteCommand,
  },
  {
    words: ['quota', 'list'],
    summary: 'list client quotas',
    elsewhere: ['quota describe'],
    load: async () => (await import('./commands/quota.ts')).quotaListCommand,
  },
  {
    words: ['quota', 'set'],
    summary: 'set quotas for a user, a client ID or an IP address',
    elsewhere: ['quota alter', 'quota create'],
    load: async () => (await import('./commands/quota.ts')).quotaSetCommand,
  },
  {
    words: ['quota', 'delete'],
    summary: 'delete quotas of a user, a client ID or an IP address',
    elsewhere: ['quota remove'],
    load: async () => (await import('./commands/quota.ts')).quotaDeleteCommand,
  },
  {
    words: ['token', 'create'],
    summary: 'create a delegation token',
    load: async () => (await import('./commands/token.ts')).tokenCreateCommand,
  },
  {
    words: ['token', 'list'],
    summary: 'list delegation tokens',
    elsewhere: ['token describe', 'delegation-tokens', 'kafka-delegation-tokens'],
    load: async () => (await import('./commands/token.ts')).tokenListCommand,
  },
  {
    words: ['token', 'renew'],
    summary: 'extend the validity of a delegation token',
    load: async () => (await import('./commands/token.ts')).tokenRenewCommand,
  },
  {
    words: ['token', 'expire'],
    summary: 'revoke a delegation token',
    elsewhere: ['token delete', 'token revoke'],
    load: async () => (await import('./commands/token.ts')).tokenExpireCommand,
  },
  {
    words: ['cluster', 'info'],
    summary: 'show brokers, controllers and features',
    elsewhere: ['cluster metadata'],
    load: async () => (await import('./commands/cluster-info.ts')).clusterInfoCommand,
  },
  {
    words: ['cluster', 'upgrade'],
    summary: 'raise metadata.version or another feature level',
    script: 'node',
    load: async () => (await import('./commands/cluster-levels.ts')).clusterUpgradeCommand,
  },
  {
    words: ['cluster', 'downgrade'],
    summary: 'lower a feature level, if that loses no metadata',
    script: 'node',
    load: async () => (await import('./commands/cluster-levels.ts')).clusterDowngradeCommand,
  },
  {
    words: ['broker', 'start'],
    summary: 'run a node from a properties file',
    elsewhere: ['start', 'server'],
    script: 'node',
    load: async () => (await import('./commands/broker-start.ts')).brokerStartCommand,
  },
  {
    words: ['container', 'start'],
    summary: "run a node from a container's variables and mounted files",
    script: 'node',
    load: async () => (await import('./commands/container-start.ts')).containerStartCommand,
  },
  {
    words: ['broker', 'fill'],
    summary: 'reassign a fair share of the partitions to new brokers',
    load: async () => (await import('./commands/broker-reassign.ts')).brokerFillCommand,
  },
  {
    words: ['broker', 'empty'],
    summary: 'reassign all partitions of a broker, to decommission it',
    elsewhere: ['broker drain', 'broker decommission'],
    load: async () => (await import('./commands/broker-reassign.ts')).brokerEmptyCommand,
  },
  {
    words: ['broker', 'demote'],
    summary: 'move all leadership off a broker, without copying data',
    load: async () => (await import('./commands/balance.ts')).brokerDemoteCommand,
  },
  {
    words: ['broker', 'unregister'],
    summary: 'unregister a broker that is empty and stopped',
    elsewhere: ['cluster unregister', 'broker remove'],
    load: async () => (await import('./commands/broker-unregister.ts')).brokerUnregisterCommand,
  },
  {
    words: ['controller', 'add'],
    summary: 'add a voter to the KRaft quorum',
    elsewhere: ['add-controller', 'cluster add-controller'],
    load: async () => (await import('./commands/controller.ts')).controllerAddCommand,
  },
  {
    words: ['controller', 'remove'],
    summary: 'remove a voter from the KRaft quorum',
    elsewhere: ['remove-controller', 'cluster remove-controller'],
    load: async () => (await import('./commands/controller.ts')).controllerRemoveCommand,
  },
  {
    words: ['bridge'],
    summary: 'run the HTTP Bridge, to produce and consume over HTTP',
    elsewhere: ['kafka-bridge', 'rest-proxy'],
    script: 'bridge',
    load: async () => (await import('./commands/bridge.ts')).bridgeCommand,
  },
  {
    words: ['exporter'],
    summary: 'run the Prometheus exporter for topic offsets and consumer lag',
    elsewhere: ['kafka_exporter', 'kafka-exporter'],
    script: 'exporter',
    load: async () => (await import('./commands/exporter.ts')).exporterCommand,
  },
  {
    words: ['balancer'],
    summary: "run the balancer, with Cruise Control's REST API and self-healing",
    elsewhere: ['cruise-control'],
    script: 'balancer',
    load: async () => (await import('./commands/balancer.ts')).balancerCommand,
  },
  {
    words: ['connect', 'start'],
    summary: 'run a Kafka Connect worker',
    elsewhere: ['connect-distributed', 'connect-standalone'],
    script: 'connect',
    load: async () => (await import('./commands/connect-start.ts')).connectStartCommand,
  },
  {
    words: ['connect', 'run'],
    summary: 'run one Kafka Connect connector from a file',
    script: 'connect',
    load: async () => (await import('./commands/connect-run.ts')).connectRunCommand,
  },
  {
    words: ['mirror'],
    summary: 'copy topics and group offsets to another cluster (MirrorMaker 2)',
    elsewhere: [
      'connect-mirror-maker',
      'connect-mirror-maker.sh',
      'kafka-mirror-maker',
      'mirror-maker',
      'mm2',
    ],
    script: 'connect',
    load: async () => (await import('./commands/mirror.ts')).mirrorCommand,
  },
  {
    words: ['mirror', 'status'],
    summary: "show a mirror's lag, and which consumer groups can fail over",
    script: 'connect',
    load: async () => (await import('./commands/mirror-status.ts')).mirrorStatusCommand,
  },
  {
    words: ['mirror', 'failover'],
    summary: "commit consumer groups' translated offsets on a mirror's target",
    script: 'connect',
    load: async () => (await import('./commands/mirror-failover.ts')).mirrorFailoverCommand,
  },
  {
    words: ['operator', 'install'],
    summary: 'print or apply the manifests that install the Kubernetes operator',
    script: 'operator',
    load: async () => (await import('./commands/operator-install.ts')).operatorInstallCommand,
  },
  {
    words: ['operator', 'chart'],
    summary: 'write a Helm chart that installs the Kubernetes operator',
    script: 'operator',
    load: async () => (await import('./commands/operator-chart.ts')).operatorChartCommand,
  },
  {
    words: ['operator', 'render'],
    summary: 'print the Kubernetes objects for Strimzi manifests, offline',
    script: 'operator',
    load: async () => (await import('./commands/operator-render.ts')).operatorRenderCommand,
  },
  {
    words: ['operator', 'run'],
    summary: 'run the Cluster Operator',
    script: 'operator',
    load: async () => (await import('./commands/operator-run.ts')).operatorRunCommand,
  },
  {
    words: ['operator', 'topics'],
    summary: 'run the Topic Operator',
    script: 'operator',
    load: async () => (await import('./commands/operator-topics.ts')).operatorTopicsCommand,
  },
  {
    words: ['operator', 'users'],
    summary: 'run the User Operator',
    script: 'operator',
    load: async () => (await import('./commands/operator-users.ts')).operatorUsersCommand,
  },
  {
    words: ['operator', 'init-node'],
    summary: "look up the rack and external address for a node's pod",
    script: 'operator',
    load: async () => (await import('./commands/operator-init-node.ts')).operatorInitNodeCommand,
  },
  {
    words: ['operator', 'start-node'],
    summary: 'start the node in a pod that the operator created',
    script: 'node',
    load: async () => (await import('./commands/operator-start-node.ts')).operatorStartNodeCommand,
  },
  {
    words: ['storage', 'format'],
    summary: 'format the log directories of a new node',
    script: 'node',
    load: async () => (await import('./commands/storage.ts')).storageFormatCommand,
  },
  {
    words: ['storage', 'info'],
    summary: "show the state of a node's log directories",
    script: 'node',
    load: async () => (await import('./commands/storage.ts')).storageInfoCommand,
  },
  {
    words: ['storage', 'random-uuid'],
    summary: 'print a random cluster ID',
    script: 'node',
    load: async () => (await import('./commands/storage.ts')).storageRandomUuidCommand,
  },
  {
    words: ['dump'],
    summary: 'print the contents of segments, indexes and other log files',
    script: 'node',
    load: async () => (await import('./commands/dump.ts')).dumpCommand,
  },
  {
    words: ['log', 'verify'],
    summary: 'check the log files of a stopped node for corruption',
    script: 'node',
    load: async () => (await import('./commands/log-verify.ts')).logVerifyCommand,
  },
  {
    words: ['log', 'repair'],
    summary: 'remove unreadable batches from corrupt partitions',
    script: 'node',
    load: async () => (await import('./commands/log-repair.ts')).logRepairCommand,
  },
  {
    words: ['completion'],
    summary: 'print a shell completion script',
    load: async () => (await import('./commands/completion.ts')).completionCommand,
  },
  {
    words: ['version'],
    summary: 'print the versions of Samsa, the Kafka protocol and Node.js',
    load: async () => (await import('./commands/version.ts')).versionCommand,
  },
]

/**
 * Finds the command that the leading arguments name, and returns it with the remaining arguments; undefined if
 * there is none.
 */
export function findCommand(
  argv: readonly string[],
): { readonly entry: CommandEntry; readonly rest: readonly string[] } | undefined {
  const entry = commands.findLast(({ words }) => words.every((word, index) => argv[index] === word))
  return entry && { entry, rest: argv.slice(entry.words.length) }
}

/** The subcommands under a first word, such as all `topic …` commands. */
export function commandGroup(word: string): readonly CommandEntry[] {
  return commands.filter(({ words }) => words.length > 1 && words[0] === word)
}
