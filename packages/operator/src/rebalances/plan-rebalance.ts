/** Translates the spec of a KafkaRebalance into a request to the balancer. No I/O. */
import { logDirectory, mountPathOf } from '../model/volumes.ts'
import {
  AUTO_REBALANCE_FINALIZER,
  type KafkaRebalance,
  type RebalanceSpec,
} from '../resources/rebalance.ts'
import type { Warning } from '../runtime/conditions.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { BalancerRequest } from './balancer-api.ts'
import { hasFinalizer } from './rebalance-state.ts'

type Mode = NonNullable<RebalanceSpec['mode']>
type FieldValue = string | number | boolean | readonly (string | number)[] | undefined

const endpoints = {
  full: 'rebalance',
  'add-brokers': 'add_broker',
  'remove-brokers': 'remove_broker',
  'remove-disks': 'remove_disks',
} as const

const betweenBrokers: readonly Mode[] = ['full', 'add-brokers', 'remove-brokers']

/** Each field's request parameter, and the modes in which the field applies. */
const fields: Readonly<Record<string, readonly [string, readonly Mode[]]>> = {
  brokers: ['brokerid', ['add-brokers', 'remove-brokers']],
  moveReplicasOffVolumes: ['brokerid_and_logdirs', ['remove-disks']],
  goals: ['goals', betweenBrokers],
  skipHardGoalCheck: ['skip_hard_goal_check', betweenBrokers],
  rebalanceDisk: ['rebalance_disk', ['full']],
  excludedTopics: ['excluded_topics', betweenBrokers],
  concurrentPartitionMovementsPerBroker: [
    'concurrent_partition_movements_per_broker',
    betweenBrokers,
  ],
  concurrentIntraBrokerPartitionMovements: [
    'concurrent_intra_broker_partition_movements',
    ['full'],
  ],
  concurrentLeaderMovements: ['concurrent_leader_movements', betweenBrokers],
  replicationThrottle: ['replication_throttle', betweenBrokers],
  replicaMovementStrategies: ['replica_movement_strategies', betweenBrokers],
}

/** Throws `InvalidResourceError`. */
export function planRebalance(rebalance: KafkaRebalance): BalancerRequest {
  const { spec = {} } = rebalance
  const { mode = 'full' } = spec
  const given = listGivenFields(spec).filter(([name]) => fields[name]![1].includes(mode))
  const has = (field: string): boolean => given.some(([name]) => name === field)
  const required = mode === 'remove-disks' ? 'moveReplicasOffVolumes' : 'brokers'
  if (mode !== 'full' && !has(required)) {
    throw new InvalidResourceError(`The mode ${mode} needs spec.${required}. List at least one.`)
  }
  if (has('rebalanceDisk') && has('goals')) {
    throw new InvalidResourceError(
      'spec.goals cannot be combined with spec.rebalanceDisk, which has its own goals. Remove one of them.',
    )
  }
  const parameters = given.map(([name, text]) => [fields[name]![0], text] as const)
  // The balancer remembers emptied brokers for weeks, but node pools reuse IDs. Only a user's next removal must spare
  // them: the brokers that the operator is removing are cordoned.
  const sparesEmptied =
    mode === 'remove-brokers' && !hasFinalizer(rebalance, AUTO_REBALANCE_FINALIZER)
  const common = { verbose: 'true', exclude_recently_removed_brokers: String(sparesEmptied) }
  return {
    endpoint: endpoints[mode],
    parameters: {
      ...(mode !== 'remove-disks' && common),
      ...Object.fromEntries(parameters),
    },
  }
}

export function warnOfIgnoredFields(spec: RebalanceSpec = {}): Warning[] {
  const { mode = 'full' } = spec
  const ignored = listGivenFields(spec).filter(([name]) => !fields[name]![1].includes(mode))
  if (ignored.length === 0) return []
  const paths = ignored.map(([name]) => `spec.${name}`).join(', ')
  const message = `These fields have no effect in the mode ${mode}: ${paths}.`
  return [{ reason: 'IgnoredFields', message }]
}

/** Lists the fields with their values as text. As in Strimzi, 0, false and an empty list count as not set. */
function listGivenFields(spec: RebalanceSpec): (readonly [name: string, text: string])[] {
  const directories = spec.moveReplicasOffVolumes?.flatMap(({ brokerId = 0, volumeIds = [] }) =>
    volumeIds.map(
      (id) => `${brokerId}-${logDirectory({ mountPath: mountPathOf(`data-${id}`) }, brokerId)}`,
    ),
  )
  const values = { ...spec, moveReplicasOffVolumes: directories } as Record<string, FieldValue>
  return Object.keys(fields)
    .map((name) => [name, values[name] ? [values[name]].flat().join(',') : ''] as const)
    .filter(([, text]) => text !== '')
}
