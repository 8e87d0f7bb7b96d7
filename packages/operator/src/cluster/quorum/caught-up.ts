import type { QuorumDescription, QuorumReplica } from '@samsa/client'
import type { Kafka } from '../../resources/kafka.ts'

const FETCH_TIMEOUT_MS_DEFAULT = 2000

/** Returns how long a metadata log replica may stay behind the KRaft leader before it counts as lagging. */
export function voterLagMsMaxOf({ spec }: Pick<Kafka, 'spec'>): number {
  const timeout = spec?.kafka?.config?.['controller.quorum.fetch.timeout.ms']
  return Number(timeout) || FETCH_TIMEOUT_MS_DEFAULT
}

/**
 * Returns a predicate for whether a metadata log replica is caught up. Uses the KRaft leader's own timestamp as the
 * current time, to avoid clock skew.
 */
export function caughtUpOf(
  { voters }: QuorumDescription,
  lagMsMax: number,
): (replica: QuorumReplica) => boolean {
  const newestMs = Math.max(...voters.map((voter) => voter.lastCaughtUpTimestamp))
  return ({ lastCaughtUpTimestamp: ms }) => ms >= 0 && newestMs - ms < lagMsMax
}
