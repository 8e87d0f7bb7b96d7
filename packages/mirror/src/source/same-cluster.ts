import type { Admin } from '@samsa/client'
import {
  builtInContextOf,
  ConfigError,
  type ConnectorContext,
  type Properties,
} from '@samsa/connect/api'
import type { Flow } from '../flow/flow.ts'
import { hasRouter } from '../copy/copy-task.ts'
import { openAdmin } from '../flow/waiting.ts'
import type { Sides } from './sides.ts'

const WORKER_PROBE_MS_MAX = 5000

/** Whether topics keep their names on the target, as with the identity policy or an empty alias and separator. */
export function keepsNames({ policy }: Flow, properties: Properties): boolean {
  return policy.remoteTopic('topic') === 'topic' && !hasRouter(properties)
}

/**
 * Returns whether source and target are one cluster. Throws `ConfigError` if topics would then be copied onto
 * themselves. Equal cluster IDs are not enough, because a Docker image may have a fixed one: the clusters must also
 * share a broker address or a topic ID.
 */
export async function checkSameCluster({
  flow,
  properties,
  source,
  target,
}: Pick<Sides, 'flow' | 'properties' | 'source' | 'target'>): Promise<boolean> {
  const [one, other] = await Promise.all([source.describeCluster(), target.describeCluster()])
  if (one.clusterId !== other.clusterId) return false
  const sharesBroker = one.brokers.some(({ host, port }) =>
    other.brokers.some((broker) => broker.host === host && broker.port === port),
  )
  if (!sharesBroker && !(await sharesTopic(source, target))) return false
  if (!keepsNames(flow, properties)) return true
  throw new ConfigError(
    'target.cluster.bootstrap.servers',
    `${flow.source.alias} and ${flow.target.alias} are the same cluster (${one.clusterId}), and the replication policy keeps the names of topics, so each topic would be copied onto itself for ever. Correct the bootstrap servers, or use DefaultReplicationPolicy.`,
  )
}

async function sharesTopic(source: Admin, target: Admin): Promise<boolean> {
  const [one, other] = await Promise.all([source.listTopics(), target.listTopics()])
  const known = new Set(one.map(({ name, topicId }) => `${name} ${topicId}`))
  return other.some(({ name, topicId }) => known.has(`${name} ${topicId}`))
}

/** Resolves with a warning if the Connect worker produces the mirrored records to a cluster other than the target. */
export async function checkWorkerCluster(
  context: ConnectorContext<unknown>,
  { flow, target }: Pick<Sides, 'flow' | 'target'>,
): Promise<readonly string[]> {
  const { producer } = await builtInContextOf(context).kafkaOptions()
  const clients = {
    ...flow.target.clients,
    admin: { ...producer, operationMsMax: WORKER_PROBE_MS_MAX },
  }
  const ended = new AbortController()
  const worker = openAdmin(
    { ...flow.target, clients },
    AbortSignal.any([context.signal, ended.signal]),
  )
  try {
    const [own, wanted] = await Promise.all([worker.describeCluster(), target.describeCluster()])
    if (own.clusterId === wanted.clusterId) return []
    return [
      `the worker writes to cluster ${own.clusterId}, but ${flow.target.alias} is cluster ${wanted.clusterId}. Run the connector on a worker of the target, or set producer.override.bootstrap.servers.`,
    ]
  } finally {
    ended.abort()
  }
}
