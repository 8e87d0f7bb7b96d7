import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import type { ClusterPlan, NodePlan, Warn } from './plan.ts'
import { nodeIdIn, type Remembered } from './remembered-pools.ts'
import { userConfigOf } from './user-config.ts'
import { dataVolumesOf, isPersistent, keepsMetadata } from './volumes.ts'

/** `isFixed`: the plan was made to keep the controllers that the cluster has. */
export function checkQuorum(
  { nodes }: ClusterPlan,
  before: Remembered,
  isFixed: boolean,
  warn: Warn,
): void {
  const controllers = nodes.filter(({ isController }) => isController)
  checkChange(controllers, before, isFixed)
  checkRole('controller', controllers, warn)
  if (controllers.length % 2 === 1) return
  warn({
    reason: 'KafkaKRaftControllerNodeCount',
    message: `${controllers.length} controllers survive no more failures than ${controllers.length - 1}: have 3 or 5.`,
  })
}

/** A voter that has lost its disk gets its vote back from a majority, so controllers without disks stay static. */
function checkChange(
  controllers: readonly NodePlan[],
  { pools, voters }: Remembered,
  isFixed: boolean,
): void {
  const pods = controllers.map(({ podName }) => podName)
  if (voters.size === 0 || voters.symmetricDifference(new Set(pods)).size === 0) return
  const ids = [...voters].map(nodeIdIn)
  const former = [...pools.values()].filter(({ nodeIds }) => nodeIds.some((id) => ids.includes(id)))
  const isEphemeral = [...former, ...controllers.map(({ pool }) => pool.spec)].some(
    ({ storage }) => storage !== undefined && !keepsMetadata(storage),
  )
  if (!isEphemeral && !isFixed) return
  const when = isEphemeral ? 'where one has ephemeral storage' : 'before the cluster is running'
  throw new RefusedResourceError(
    `The controllers cannot change ${when}. They are ${[...voters].join(', ')}, and would be ` +
      `${pods.join(', ') || 'none'}. Undo the change; for more brokers, add a pool with the role broker alone. ` +
      'For a new, empty cluster, delete the Kafka and its PersistentVolumeClaims, and apply it again.',
  )
}

const NEEDING_BROKERS = [
  'default.replication.factor',
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'transaction.state.log.min.isr',
]
const WARNED_IF_UNSET = [
  ['KafkaDefaultReplicationFactor', 'default.replication.factor'],
  ['KafkaMinInsyncReplicas', 'min.insync.replicas'],
] as const

/** `awaitsNodes`: the plan leaves out nodes that are to come. */
export function checkReplication(
  { nodes, spec }: ClusterPlan,
  awaitsNodes: boolean,
  warn: Warn,
): void {
  const brokers = nodes.filter(({ isBroker }) => isBroker)
  checkRole('broker', brokers, warn)
  const config = userConfigOf(spec.kafka)
  const excessive = NEEDING_BROKERS.find((key) => Number(config.get(key)) > brokers.length)
  if (excessive !== undefined && !awaitsNodes) {
    throw new RefusedResourceError(
      `spec.kafka.config has ${excessive}=${config.get(excessive)}, more than the number of brokers ` +
        `(${brokers.length}): lower it, or add brokers.`,
    )
  }
  for (const [reason, key] of WARNED_IF_UNSET) {
    if (brokers.length === 1 || config.has(key)) continue
    warn({
      reason,
      message: `${key} is 1, so records can be lost with one broker: set it in spec.kafka.config.`,
    })
  }
}

function checkRole(role: string, nodes: readonly NodePlan[], warn: Warn): void {
  const [first, second] = nodes
  if (first === undefined) {
    throw new RefusedResourceError(
      `The cluster has no ${role}: add a KafkaNodePool with that role and at least one replica.`,
    )
  }
  if (second !== undefined || dataVolumesOf(first.pool.spec.storage).some(isPersistent)) return
  warn({
    reason: 'KafkaStorage',
    message: `The only ${role} has ephemeral storage, and loses all it has when its pod is replaced: use a persistent-claim to keep it.`,
  })
}
