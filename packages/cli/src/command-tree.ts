import type { CommandEntry } from './frame/command.ts'
import { operatorProcesses } from './operator-processes.ts'

/** Every command, in the order in which help lists them. */
export const commands: readonly CommandEntry[] = [
  {
    words: ['dev'],
    summary: 'a broker for development: one command, nothing to configure',
    load: async () => (await import('./commands/dev.ts')).devCommand,
  },
  {
    words: ['produce'],
    summary: 'write records to a topic, one for each line of stdin',
    elsewhere: ['topic produce', 'console-producer', 'kafka-console-producer'],
    load: async () => (await import('./commands/produce.ts')).produceCommand,
  },
  {
    words: ['consume'],
    summary: 'print the records of a topic from its beginning, a line each',
    elsewhere: ['topic consume', 'console-consumer', 'kafka-console-consumer'],
    load: async () => (await import('./commands/consume.ts')).consumeCommand,
  },
  {
    words: ['status'],
    summary: 'one screen: whether a cluster is well, and what is behind',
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
    summary: 'make topics',
    load: async () => (await import('./commands/topic-create.ts')).topicCreateCommand,
  },
  {
    words: ['topic', 'alter'],
    summary: 'add partitions to topics, and change their configs',
    elsewhere: ['topic add-partitions', 'topic alter-config'],
    load: async () => (await import('./commands/topic-alter.ts')).topicAlterCommand,
  },
  {
    words: ['topic', 'delete'],
    summary: 'delete topics with their records',
    elsewhere: ['topic rm', 'topic remove'],
    load: async () => (await import('./commands/topic-delete.ts')).topicDeleteCommand,
  },
  {
    words: ['partition', 'elect'],
    summary: 'elect preferred leaders, or unclean leaders for offline partitions',
    elsewhere: ['leader-election', 'kafka-leader-election'],
    load: async () => (await import('./commands/partition-elect.ts')).partitionElectCommand,
  },
  {
    words: ['group', 'list'],
    summary: 'list consumer groups with their lag',
    elsewhere: ['get group'],
    load: async () => (await import('./commands/group-list.ts')).groupListCommand,
  },
  {
    words: ['group', 'describe'],
    summary: 'show groups with their members, offsets and lag',
    elsewhere: ['lag', 'group lag', 'group show'],
    load: async () => (await import('./commands/group-describe.ts')).groupDescribeCommand,
  },
  {
    words: ['group', 'reset'],
    summary: 'move the offsets of a group',
    elsewhere: ['group seek'],
    load: async () => (await import('./commands/group-reset.ts')).groupResetCommand,
  },
  {
    words: ['group', 'delete'],
    summary: 'delete groups, or their offsets of some topics',
    elsewhere: ['group rm', 'group remove', 'group offset-delete'],
    load: async () => (await import('./commands/group-delete.ts')).groupDeleteCommand,
  },
  {
    words: ['config', 'describe'],
    summary: 'show configs of topics, brokers and groups, and where values come from',
    elsewhere: ['config get'],
    load: async () => (await import('./commands/config-describe.ts')).configDescribeCommand,
  },
  {
    words: ['config', 'alter'],
    summary: 'change configs of topics, brokers and groups',
    elsewhere: ['config set'],
    load: async () => (await import('./commands/config-alter.ts')).configAlterCommand,
  },
  {
    words: ['config', 'check'],
    summary: 'say what a node would start with, and what is wrong with it',
    load: async () => (await import('./commands/config-check.ts')).configCheckCommand,
  },
  {
    words: ['config', 'explain'],
    summary: 'say what a configuration key means, takes and does',
    load: async () => (await import('./commands/config-explain.ts')).configExplainCommand,
  },
  {
    words: ['user', 'list'],
    summary: 'list the users that log in with SCRAM',
    load: async () => (await import('./commands/user.ts')).userListCommand,
  },
  {
    words: ['user', 'set'],
    summary: "make a user, or change a user's password",
    elsewhere: ['user create', 'user add'],
    load: async () => (await import('./commands/user.ts')).userSetCommand,
  },
  {
    words: ['user', 'delete'],
    summary: 'delete a user',
    elsewhere: ['user remove'],
    load: async () => (await import('./commands/user.ts')).userDeleteCommand,
  },
  {
    words: ['acl', 'list'],
    summary: 'list who may do what',
    load: async () => (await import('./commands/acl.ts')).aclListCommand,
  },
  {
    words: ['acl', 'create'],
    summary: 'allow or deny operations to a user',
    elsewhere: ['acl add'],
    load: async () => (await import('./commands/acl.ts')).aclCreateCommand,
  },
  {
    words: ['acl', 'delete'],
    summary: 'take ACLs back',
    elsewhere: ['acl remove'],
    load: async () => (await import('./commands/acl.ts')).aclDeleteCommand,
  },
  {
    words: ['cluster', 'info'],
    summary: 'show brokers, controllers and features',
    elsewhere: ['cluster metadata'],
    load: async () => (await import('./commands/cluster-info.ts')).clusterInfoCommand,
  },
  {
    words: ['cluster', 'upgrade'],
    summary: 'raise metadata.version, or the level of another feature',
    load: async () => (await import('./commands/cluster-levels.ts')).clusterUpgradeCommand,
  },
  {
    words: ['cluster', 'downgrade'],
    summary: 'lower the level of a feature, where no metadata is lost by that',
    load: async () => (await import('./commands/cluster-levels.ts')).clusterDowngradeCommand,
  },
  {
    words: ['broker', 'start'],
    summary: 'run a node from a properties file',
    elsewhere: ['start', 'server'],
    load: async () => (await import('./commands/broker-start.ts')).brokerStartCommand,
  },
  {
    words: ['broker', 'fill'],
    summary: 'move their share of the partitions to new brokers',
    load: async () => (await import('./commands/broker-moves.ts')).brokerFillCommand,
  },
  {
    words: ['broker', 'empty'],
    summary: 'move all partitions off brokers',
    elsewhere: ['broker drain', 'broker decommission'],
    load: async () => (await import('./commands/broker-moves.ts')).brokerEmptyCommand,
  },
  {
    words: ['broker', 'unregister'],
    summary: 'forget a broker that is empty and stopped',
    elsewhere: ['cluster unregister', 'broker remove'],
    load: async () => (await import('./commands/broker-unregister.ts')).brokerUnregisterCommand,
  },
  {
    words: ['controller', 'add'],
    summary: 'give a controller a vote in the metadata quorum',
    elsewhere: ['add-controller', 'cluster add-controller'],
    load: async () => (await import('./commands/controller.ts')).controllerAddCommand,
  },
  {
    words: ['controller', 'remove'],
    summary: "take a controller's vote away",
    elsewhere: ['remove-controller', 'cluster remove-controller'],
    load: async () => (await import('./commands/controller.ts')).controllerRemoveCommand,
  },
  {
    words: ['operator', 'install'],
    summary: 'print or apply what runs the operator on Kubernetes',
    load: async () => (await import('./commands/operator-install.ts')).operatorInstallCommand,
  },
  {
    words: ['operator', 'render'],
    summary: "print the objects that Strimzi's manifests become, without a cluster",
    load: async () => (await import('./commands/operator-render.ts')).operatorRenderCommand,
  },
  ...operatorProcesses,
  {
    words: ['operator', 'start-node'],
    summary: 'start the node of a pod that the operator has made',
    load: async () => (await import('./commands/operator-start-node.ts')).operatorStartNodeCommand,
  },
  {
    words: ['storage', 'format'],
    summary: 'prepare the log directories of a new node',
    load: async () => (await import('./commands/storage.ts')).storageFormatCommand,
  },
  {
    words: ['storage', 'info'],
    summary: 'say what the log directories hold',
    load: async () => (await import('./commands/storage.ts')).storageInfoCommand,
  },
  {
    words: ['storage', 'random-uuid'],
    summary: 'print an id for a new cluster',
    load: async () => (await import('./commands/storage.ts')).storageRandomUuidCommand,
  },
  {
    words: ['dump'],
    summary: 'print what a file of a log directory holds',
    load: async () => (await import('./commands/dump.ts')).dumpCommand,
  },
  {
    words: ['log', 'verify'],
    summary: 'check the files of a stopped node, and say what is wrong with them',
    load: async () => (await import('./commands/log-verify.ts')).logVerifyCommand,
  },
  {
    words: ['log', 'repair'],
    summary: 'take out of damaged partitions what cannot be read, and keep the rest',
    load: async () => (await import('./commands/log-repair.ts')).logRepairCommand,
  },
  {
    words: ['completion'],
    summary: 'print a script that completes commands in your shell',
    load: async () => (await import('./commands/completion.ts')).completionCommand,
  },
  {
    words: ['version'],
    summary: 'print versions: Samsa, the Kafka it speaks, Node',
    load: async () => (await import('./commands/version.ts')).versionCommand,
  },
]

/** The entry whose words begin `argv`, and what is left; undefined when none does. */
export function findCommand(
  argv: readonly string[],
): { readonly entry: CommandEntry; readonly rest: readonly string[] } | undefined {
  const entry = commands.find(({ words }) => words.every((word, index) => argv[index] === word))
  return entry && { entry, rest: argv.slice(entry.words.length) }
}

/** Commands of several words that begin with this one. */
export function commandGroup(word: string): readonly CommandEntry[] {
  return commands.filter(({ words }) => words.length > 1 && words[0] === word)
}
