import { propertyText } from '@samsa/base'
import { loadStaticConfig } from './static/load-static-config.ts'
import type { StaticConfig } from './static/static-config.ts'

export interface LoneNodeOptions {
  readonly logDir: string
  /** Where clients reach it; 127.0.0.1 by default. */
  readonly host?: string
  /** 0, the default, for a free one. */
  readonly port?: number
  /** `key=value` each, any key of Kafka's server.properties. */
  readonly overrides?: readonly string[]
}

/** For development and tests: kafkajs and kafka-go do not retry the first Metadata response for a new topic. */
export const WAIT_FOR_AUTO_CREATED_TOPICS = 'samsa.auto.create.topics.wait.ms=3000'

/** The `server.properties` of a node that is all there is of its cluster. */
export function loneNodeProperties(options: Omit<LoneNodeOptions, 'overrides'>): string {
  const { logDir, host = '127.0.0.1', port = 0 } = options
  return [
    'process.roles=broker,controller',
    'node.id=1',
    `listeners=PLAINTEXT://${host}:${port},CONTROLLER://${host}:0`,
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=localhost:9093',
    `log.dirs=${propertyText(logDir)}`,
    // One copy of everything; Kafka's defaults ask for three.
    'offsets.topic.replication.factor=1',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'group.initial.rebalance.delay.ms=0',
  ].join('\n')
}

/** The same, for tests; throws the `ConfigError` of a wrong override. */
export function loneNodeConfig(options: LoneNodeOptions): StaticConfig {
  const { overrides = [] } = options
  const loaded = loadStaticConfig({ propertiesText: loneNodeProperties(options), overrides })
  if (!loaded.ok) throw loaded.failure[0] ?? new Error('the configuration was refused')
  return loaded.value
}
