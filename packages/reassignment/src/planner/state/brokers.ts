import type { ClusterModel, ModelBroker } from '../../model/index.ts'
import type { Scope } from './scope.ts'

/** What a broker may host and lead in one proposal. The optimizer refers to brokers by their index in the model. */
export interface BrokerRole {
  readonly model: ModelBroker
  /** The broker's rack as an index from 0. A broker without a rack gets an index of its own. */
  readonly rack: number
  /** Whether the broker is online and not being removed. Goals ignore all other brokers. */
  readonly isStaying: boolean
  /** Whether the broker should carry a share of the load, so that it counts for the mean and has a minimum load. */
  readonly isSharing: boolean
  /** Whether the broker may get a replica that must be placed, such as one from a broker that is being removed. */
  readonly canReceive: boolean
  /** Whether the broker may get a replica that moves only to satisfy a balancing goal. */
  readonly isDestination: boolean
  readonly canLead: boolean
}

export function assignRoles(model: ClusterModel, scope: Scope): BrokerRole[] {
  const racks = new Map<string | number, number>()
  return model.brokers.map((broker) => {
    const { id, directories } = broker
    const rack = racks.get(broker.rack ?? id) ?? racks.size
    racks.set(broker.rack ?? id, rack)
    const isStaying = broker.isOnline && !scope.leaving.has(id)
    const isAllowed = isStaying && !scope.excludedForReplicas.has(id)
    const hasRoom =
      directories.length === 0 || directories.some((one) => one.isOnline && !one.isCordoned)
    const canReceive = isAllowed && hasRoom
    return {
      model: broker,
      rack,
      isStaying,
      // A broker with no replicas and only cordoned log directories can carry no load. Leave it out of the mean load,
      // or the mean would be lower than the other brokers can achieve.
      isSharing:
        isAllowed && (hasRoom || model.partitions.some((one) => one.replicas.includes(id))),
      canReceive,
      isDestination: canReceive && !scope.damaged.has(id) && (scope.joining?.has(id) ?? true),
      canLead: isStaying && !scope.excludedForLeadership.has(id),
    }
  })
}
