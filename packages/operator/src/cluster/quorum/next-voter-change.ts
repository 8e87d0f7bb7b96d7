/**
 * Which voter comes or goes next. It is decided anew in every pass, from what the quorum's leader says.
 *
 * 1. A voter whose node has come back with another directory goes first. The node is then added like a new one.
 * 2. A controller is added once its pod is ready and it has caught up.
 * 3. A voter goes only while there are more voters than wanted controllers, so its successor has come before.
 * 4. Of those that go, the ones that are behind go first, and the leader last.
 * 5. After each change, a majority of the voters has caught up.
 */
import type { QuorumDescription, QuorumReplica } from '@samsa/client'
import { caughtUpOf } from './caught-up.ts'

export interface VotersView {
  readonly quorum: QuorumDescription
  /** The ids of the controllers that the cluster is to have. */
  readonly wanted: readonly number[]
  /** Nodes that are ready, and run as controllers. */
  readonly running: ReadonlySet<number>
  /** Brokers that stay for their partitions. They keep their votes meanwhile, since they may never get empty. */
  readonly occupied: ReadonlySet<number>
  readonly lagMsMax: number
}

export interface VoterStep {
  readonly kind: 'add' | 'remove'
  readonly replica: QuorumReplica
}

export type VoterChange =
  | { readonly kind: 'none' }
  | VoterStep
  | { readonly kind: 'wait'; readonly message: string }

export function nextVoterChange(view: VotersView): VoterChange {
  const { quorum, wanted, running, occupied, lagMsMax } = view
  const { voters, observers, leaderId } = quorum
  const hasCaughtUp = caughtUpOf(quorum, lagMsMax)
  // The leader also lists a node's former directories for a while: the one that has fetched last is the present one.
  const presentOf = (id: number): QuorumReplica | undefined =>
    [...voters, ...observers]
      .filter(({ replicaId }) => replicaId === id)
      .toSorted((one, other) => other.lastFetchTimestamp - one.lastFetchTimestamp)[0]
  const lost = voters.find((voter) => presentOf(voter.replicaId) !== voter)
  if (lost !== undefined) return removalOf(lost, view)

  const missing = wanted.filter((id) => voters.every(({ replicaId }) => replicaId !== id))
  const joining = missing
    .filter((id) => running.has(id))
    .flatMap((id) => presentOf(id) ?? [])
    .find(hasCaughtUp)
  if (joining !== undefined) return { kind: 'add', replica: joining }

  const rankOf = (voter: QuorumReplica): number =>
    voter.replicaId === leaderId ? 2 : Number(hasCaughtUp(voter))
  const [leaving] = voters
    .filter(({ replicaId }) => !wanted.includes(replicaId) && !occupied.has(replicaId))
    .toSorted((one, other) => rankOf(one) - rankOf(other) || other.replicaId - one.replicaId)
  if (leaving !== undefined && voters.length > wanted.length) return removalOf(leaving, view)
  if (missing.length === 0) return { kind: 'none' }
  const message = `These controllers get their votes once they have caught up: ${missing.join(', ')}.`
  return { kind: 'wait', message }
}

function removalOf(replica: QuorumReplica, { quorum, lagMsMax }: VotersView): VoterChange {
  const hasCaughtUp = caughtUpOf(quorum, lagMsMax)
  const others = quorum.voters.filter((voter) => voter !== replica)
  const behind = others.filter((voter) => !hasCaughtUp(voter)).map(({ replicaId }) => replicaId)
  if (behind.length * 2 < others.length) return { kind: 'remove', replica }
  const message =
    `Controller ${replica.replicaId} keeps its vote: without it the quorum would have no majority, ` +
    `since these voters have not caught up: ${behind.join(', ')}.`
  return { kind: 'wait', message }
}
