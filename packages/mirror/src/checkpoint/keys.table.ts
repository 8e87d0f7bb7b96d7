import { flowKeys, topicKeys } from '../flow/keys.table.ts'

/** The config keys that only the checkpoint connector has. */
export const ownCheckpointKeys = {
  groups: {
    type: 'list',
    default: ['.*'],
    about: 'Regular expressions for the groups whose offsets are translated.',
  },
  'groups.exclude': {
    type: 'list',
    default: ['console-consumer-.*', 'connect-.*', '__.*'],
    aliases: ['groups.blacklist'],
    about: 'Regular expressions for groups to leave out. They win over `groups`.',
  },
  'refresh.groups.enabled': {
    type: 'boolean',
    default: true,
    about: 'Whether to keep looking for new groups.',
  },
  'refresh.groups.interval.seconds': {
    type: 'long',
    default: 600,
    about: 'How often to look for them.',
  },
  'emit.checkpoints.enabled': {
    type: 'boolean',
    default: true,
    about: 'Whether to write checkpoints. The connector cannot run without them.',
  },
  'emit.checkpoints.interval.seconds': {
    type: 'long',
    default: 60,
    about: 'How often to write the checkpoints that have changed. Each sync writes them too.',
  },
  'sync.group.offsets.enabled': {
    type: 'boolean',
    default: false,
    about: 'Whether to commit translated offsets for groups that have no members on the target.',
  },
  'sync.group.offsets.interval.seconds': {
    type: 'long',
    default: 60,
    about: 'How often to commit them.',
  },
  'checkpoints.topic.replication.factor': {
    type: 'int',
    default: 3,
    min: -1,
    about: 'The replication factor of the checkpoints topic.',
  },
} as const

const taskKeys = {
  'task.assigned.groups': {
    type: 'list',
    default: [],
    about: "A task's groups. The connector sets it.",
  },
  'samsa.task.assigned.groups': {
    type: 'list',
    default: [],
    about:
      "A task's groups whose IDs a list cannot hold, each as `=` and its percent-encoding. The connector sets it.",
  },
  'task.index': { type: 'int', default: 0, about: "A task's number. The connector sets it." },
} as const

export const checkpointKeys: typeof flowKeys &
  typeof topicKeys &
  typeof ownCheckpointKeys &
  typeof taskKeys = { ...flowKeys, ...topicKeys, ...ownCheckpointKeys, ...taskKeys }
