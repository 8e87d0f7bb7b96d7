import type { NodeId, Uuid } from '@samsa/base'
import type { VoterEndpoint } from '@samsa/raft'

/** A voter of a quorum that is being formatted (KIP-853). */
export interface InitialVoter {
  readonly id: NodeId
  readonly endpoints: readonly VoterEndpoint[]
  /** Id of the voter's metadata directory; undefined for the node being formatted, which generates its own. */
  readonly directoryId: Uuid | undefined
}
