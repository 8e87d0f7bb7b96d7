import type { Kafka, KafkaSpec } from '../resources/kafka.ts'
import { annotation, label } from '../resources/labels.ts'
import type { KafkaNodePool, NodePoolSpec } from '../resources/node-pool.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { ClusterInput, PoolPlan, Warn } from './plan.ts'
import { keepsMetadata } from './volumes.ts'

export type WantedPool = Omit<PoolPlan, 'nodeIds'>

const REPLICAS_DEFAULT = 3

/**
 * Returns the cluster's node pools. For an older `Kafka` resource that has no controller pool, one is generated
 * from its spec. The caller passes the names of the pools that already have a StrimziPodSet.
 */
export function wantedPools(
  { kafka, pools }: ClusterInput,
  spec: KafkaSpec,
  running: ReadonlySet<string>,
  warn: Warn,
): WantedPool[] {
  const given = pools.map(givenPool)
  if (given.some((pool) => pool.spec.roles.includes('controller'))) return given
  const implicit = implicitPool(spec, given)
  if (implicit === undefined || (!running.has(implicit.name) && awaitsPools(kafka, given))) {
    const lack = given.length === 0 ? 'has no KafkaNodePool' : 'has no controller pool'
    const roles = given.length === 0 ? 'the roles controller and broker' : 'the role controller'
    throw new InvalidResourceError(
      `The cluster ${lack}. Add a KafkaNodePool with ${roles} and the label ` +
        `${label.cluster}=${kafka.metadata.name}.`,
      'InvalidConfigurationException',
    )
  }
  const { replicas, roles, storage } = implicit.spec
  const loss = lossOf(spec, implicit, given)
  warn({
    reason: 'KafkaNodePoolFilledIn',
    message:
      `No KafkaNodePool has the controller role, so the operator uses an implicit pool ${implicit.name}: ` +
      `replicas ${replicas}, roles ${roles.join(' and ')}, storage ${storage.type}. ${loss ?? ''}Create a ` +
      'KafkaNodePool with that name to take over its nodes.',
    ...(loss === undefined && { isNote: true }),
  })
  return [...given, implicit]
}

/** Describes how the implicit pool is less durable or available than what the manifest asks for, if it is. */
function lossOf(
  spec: KafkaSpec,
  { name, spec: pool }: WantedPool,
  given: readonly WantedPool[],
): string | undefined {
  const zookeeper = spec['zookeeper'] as Partial<NodePoolSpec> | undefined
  if ((name === 'kafka' ? spec.kafka : zookeeper)?.storage === undefined)
    return 'The manifest specifies no storage, so a node loses its data with its pod. '
  if (
    zookeeper?.storage !== undefined &&
    keepsMetadata(zookeeper.storage) &&
    !keepsMetadata(pool.storage)
  )
    return 'Topics, users and ACLs are stored there, not on the persistent storage of spec.zookeeper. '
  const tolerated = (voters: number): number => Math.floor((voters - 1) / 2)
  const brokers = given.reduce((sum, one) => sum + one.spec.replicas, pool.replicas)
  // A quorum gains nothing from outliving the last broker.
  const wanted = Math.min(tolerated(zookeeper?.replicas ?? 1), brokers - 1)
  if (tolerated(pool.replicas) >= wanted) return undefined
  return 'Its quorum tolerates fewer failures than that of spec.zookeeper would. '
}

function givenPool(resource: KafkaNodePool): WantedPool {
  const { metadata, spec } = resource
  if (spec !== undefined && spec.replicas < 0) {
    throw new InvalidResourceError(
      `KafkaNodePool ${metadata.name} has the invalid spec.replicas ${spec.replicas}. Use 0 or more.`,
    )
  }
  if (spec?.storage === undefined || !(spec.replicas >= 0) || !(spec.roles?.length > 0)) {
    throw new InvalidResourceError(
      `KafkaNodePool ${metadata.name} needs spec.replicas, spec.storage and at least one of spec.roles.`,
    )
  }
  return { name: metadata.name, resource, spec }
}

/**
 * Whether the `Kafka` resource's annotations indicate that the user will supply a controller KafkaNodePool. If so,
 * the operator does not generate one.
 */
function awaitsPools({ metadata, spec }: Kafka, given: readonly WantedPool[]): boolean {
  const isEnabled = (name: string): boolean => metadata.annotations?.[name] === 'enabled'
  if (!isEnabled(annotation.nodePools)) return false
  return given.length === 0 || isEnabled(annotation.kraft) || spec?.['zookeeper'] === undefined
}

function implicitPool(spec: KafkaSpec, given: readonly WantedPool[]): WantedPool | undefined {
  const isFree = (name: string): boolean => given.every((pool) => pool.name !== name)
  const pool = (name: string, roles: NodePoolSpec['roles'], from: Partial<NodePoolSpec>) => ({
    name,
    resource: undefined,
    spec: {
      replicas: from.replicas ?? REPLICAS_DEFAULT,
      roles,
      storage: from.storage ?? { type: 'ephemeral' as const },
    },
  })
  const hasOwnNodes = spec.kafka.storage !== undefined || spec.kafka.replicas !== undefined
  if (hasOwnNodes && isFree('kafka')) return pool('kafka', ['controller', 'broker'], spec.kafka)
  // If the manifest has broker pools and a `zookeeper` section, generate a controller pool from that section.
  const zookeeper = spec['zookeeper'] as Partial<NodePoolSpec> | undefined
  if (zookeeper === undefined || given.length === 0 || !isFree('controllers')) return undefined
  return pool('controllers', ['controller'], zookeeper)
}
