import type { ClusterModel, ModelBroker } from '../../model/index.ts'
import type { Scope } from './scope.ts'

/** A broker's part in one optimization. The optimizer refers to brokers by their index in the model. */
export interface BrokerRole {
  readonly model: ModelBroker
  /** Racks are numbered from 0. */
  readonly rack: number
  /** Online and not leaving. Goals ignore all other brokers. */
  readonly isStaying: boolean
  /** Expected to carry a share of the load, so it counts for means and has lower limits. */
  readonly isSharing: boolean
  /** May get a replica that the operation requires to move. */
  readonly canReceive: boolean
  /** May get a replica that a goal moves. */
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
      // A cordoned broker that is already empty would lower every mean to a value that the others cannot reach.
      isSharing:
        isAllowed && (hasRoom || model.partitions.some((one) => one.replicas.includes(id))),
      canReceive,
      isDestination: canReceive && !scope.damaged.has(id) && (scope.joining?.has(id) ?? true),
      canLead: isStaying && !scope.excludedForLeadership.has(id),
    }
  })
}
