import { type NodeId, type Uuid, ZERO_UUID } from '@samsa/base'

/** Identifies a replica of the metadata log by node id and log directory id (KIP-853). */
export interface ReplicaKey {
  readonly id: NodeId
  /** The id of the replica's metadata log directory; all zeros if unknown, as for static voters. */
  readonly directoryId: Uuid
}

/**
 * Whether a replica matches a known node ID and directory ID. If the known directory ID is all zeros, only the node
 * IDs are compared.
 */
export function isReplica(known: ReplicaKey, replica: ReplicaKey): boolean {
  if (known.id !== replica.id) return false
  return known.directoryId === ZERO_UUID || known.directoryId === replica.directoryId
}
