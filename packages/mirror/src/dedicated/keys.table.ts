import { flowKeys, topicKeys } from '../flow/keys.table.ts'

export const REST_KEY = 'dedicated.mode.enable.internal.rest'

/** The simple class names of MirrorMaker's connectors, which dedicated mode also uses as connector names. */
export const connectorNames = [
  'MirrorSourceConnector',
  'MirrorHeartbeatConnector',
  'MirrorCheckpointConnector',
] as const

/**
 * The `mm2.properties` keys that are passed to all connectors without needing a flow prefix such as `A->B.`. The same
 * applies to `ssl.*`, `sasl.*` and the keys in the connectors' own config definitions.
 */
export const sharedConnectorKeys: readonly string[] = [
  ...Object.keys(flowKeys),
  ...Object.keys(topicKeys),
  ...['key', 'value', 'header'].flatMap((part) => [
    `${part}.converter`,
    `${part}.converter.plugin.version`,
  ]),
  'checkpoints.topic.replication.factor',
  'config.action.reload',
  'config.property.filter.class',
  'connector.plugin.version',
  'errors.log.enable',
  'errors.log.include.messages',
  'errors.retry.delay.max.ms',
  'errors.retry.timeout',
  'errors.tolerance',
  'forwarding.admin.class',
  'group.filter.class',
  'heartbeats.topic.replication.factor',
  'metric.names.formats',
  'metric.reporters',
  'predicates',
  'security.protocol',
  'tasks.max',
  'tasks.max.enforce',
  'topic.filter.class',
  'transforms',
]

/** An `mm2.properties` key that starts with one of these, without a cluster alias, is passed to all workers. */
export const sharedWorkerPrefixes: readonly string[] = [
  'offset.storage',
  'config.storage',
  'status.storage',
  'key.converter',
  'value.converter',
  'header.converter',
  'task',
  'worker',
  'config.providers',
]

/** Matches the `mm2.properties` keys that configure the mirror's HTTP listeners. */
export const PORT_KEY: RegExp =
  /^(listeners($|\.https\.)|rest\.advertised\.|samsa\.http\.(address|allowed\.hosts)$)/

/** Matches the properties that all clients of a cluster inherit. */
export const CONNECTION_KEY: RegExp = /^(bootstrap\.servers$|security\.protocol$|ssl\.|sasl\.)/

/** Matches the connector keys that take effect in `mm2.properties` only after a flow's prefix, such as `A->B.`. */
export const FLOW_ONLY_KEY: RegExp =
  /^((source|target)\.(cluster|admin|producer|consumer)\.|(transforms|predicates|topic\.creation|transaction\.boundary|(key|value|header)\.converter)(\.|$)|exactly\.once\.support$|offsets\.storage\.topic$|samsa\.source\.cluster\.id$)/
