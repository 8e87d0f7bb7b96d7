import type { QuorumDescription, QuorumReplica } from '@samsa/client'
import type { ClusterPlan } from '../../model/plan.ts'
import { userConfigOf } from '../../model/user-config.ts'

const FETCH_TIMEOUT_MS_DEFAULT = 2000

/** A replica of the metadata log that has not had the leader's whole log for so long is behind. */
export function voterLagMsMaxOf({ spec }: ClusterPlan): number {
  const timeout = userConfigOf(spec.kafka).get('controller.quorum.fetch.timeout.ms')
  return Number(timeout) || FETCH_TIMEOUT_MS_DEFAULT
}

/** By the leader's clock, which is in what it says of itself. */
export function caughtUpOf(
  { voters }: QuorumDescription,
  lagMsMax: number,
): (replica: QuorumReplica) => boolean {
  const newestMs = Math.max(...voters.map((voter) => voter.lastCaughtUpTimestamp))
  return ({ lastCaughtUpTimestamp: ms }) => ms >= 0 && newestMs - ms < lagMsMax
}
