import type { UnsupportedKey } from '@samsa/connect/api'

/** The config keys that the source, checkpoint and heartbeat connectors share. */
export const flowKeys = {
  enabled: {
    type: 'boolean',
    default: true,
    about: 'Whether the flow is on. The heartbeat connector runs either way.',
  },
  'source.cluster.alias': { type: 'string', about: 'The name of the cluster that is copied.' },
  'target.cluster.alias': {
    type: 'string',
    default: 'target',
    about: 'The name of the cluster that gets the copy.',
  },
  'replication.policy.class': {
    type: 'string',
    default: 'org.apache.kafka.connect.mirror.DefaultReplicationPolicy',
    oneOf: [
      'org.apache.kafka.connect.mirror.DefaultReplicationPolicy',
      'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
      'io.strimzi.kafka.connect.mirror.IdentityReplicationPolicy',
    ],
    about: "Whether a remote topic's name starts with the source's alias, or stays the same.",
  },
  'replication.policy.separator': {
    type: 'string',
    default: '.',
    about: "The text between the alias and the topic's name.",
  },
  'replication.policy.internal.topic.separator.enabled': {
    type: 'boolean',
    default: true,
    about: 'Whether the names of internal topics use that separator too.',
  },
  'admin.timeout.ms': {
    type: 'long',
    default: 60_000,
    min: 1,
    about: 'The timeout of admin requests.',
  },
} as const

export const unsupportedFlowKeys: readonly UnsupportedKey[] = [
  { key: 'forwarding.admin.class', unless: ['org.apache.kafka.clients.admin.ForwardingAdmin'] },
  {
    key: 'topic.filter.class',
    unless: ['org.apache.kafka.connect.mirror.DefaultTopicFilter'],
    advice: 'Use topics and topics.exclude.',
  },
  {
    key: 'group.filter.class',
    unless: ['org.apache.kafka.connect.mirror.DefaultGroupFilter'],
    advice: 'Use groups and groups.exclude.',
  },
  {
    key: 'config.property.filter.class',
    unless: ['org.apache.kafka.connect.mirror.DefaultConfigPropertyFilter'],
    advice: 'Use config.properties.exclude.',
  },
]

/** The config keys that the source and checkpoint connectors share. */
export const topicKeys = {
  topics: { type: 'list', default: ['.*'], about: 'Regular expressions for the topics to copy.' },
  'topics.exclude': {
    type: 'list',
    default: ['mm2.*\\.internal', '.*\\.replica', '__.*'],
    aliases: ['topics.blacklist'],
    about: 'Regular expressions for topics to leave out. They win over `topics`.',
  },
  'offset-syncs.topic.location': {
    type: 'string',
    default: 'source',
    oneOf: ['source', 'target'],
    about: "The cluster that has Apache's offset syncs topic.",
  },
  'emit.offset-syncs.enabled': {
    type: 'boolean',
    default: true,
    about: 'Whether to record where records were copied to. Offset translation needs it.',
  },
} as const
