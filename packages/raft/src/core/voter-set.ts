import type { NodeId } from '@samsa/base'
import { isReplica, type ReplicaKey } from './replica-key.ts'

/** A voter's address for one listener. */
export interface VoterEndpoint {
  readonly name: string
  readonly host: string
  readonly port: number
}

export interface Voter extends ReplicaKey {
  readonly endpoints: readonly VoterEndpoint[]
  /** The `kraft.version` range that the voter supports. */
  readonly kraftVersionMin: number
  readonly kraftVersionMax: number
}

/** Generous limits on the number of listeners and the length of host and listener names. */
const ENDPOINTS_MAX = 32
const NAME_LENGTH_MAX = 255

/** Checks that endpoints received from another node are small enough to store in the log and send in responses. */
export function areValidEndpoints(endpoints: readonly VoterEndpoint[]): boolean {
  if (endpoints.length > ENDPOINTS_MAX) return false
  return endpoints.every(
    ({ host, name }) =>
      host.length > 0 && host.length <= NAME_LENGTH_MAX && name.length <= NAME_LENGTH_MAX,
  )
}

/** Whether a voter's endpoints are valid and include this listener. */
export function isReachableAt(endpoints: readonly VoterEndpoint[], listenerName: string): boolean {
  return areValidEndpoints(endpoints) && endpoints.some(({ name }) => name === listenerName)
}

/** Voters sorted by id, without duplicates. */
export type VoterSet = readonly Voter[]

export function voterOf(voters: VoterSet, id: NodeId): Voter | undefined {
  return voters.find((voter) => voter.id === id)
}

export function isVoter(voters: VoterSet, replica: ReplicaKey): boolean {
  const voter = voterOf(voters, replica.id)
  return voter !== undefined && isReplica(voter, replica)
}

export function isOnlyVoter(voters: VoterSet, replica: ReplicaKey): boolean {
  return voters.length === 1 && isVoter(voters, replica)
}

/** Returns the number of voters that form a majority. */
export function majorityOf(voters: VoterSet): number {
  return Math.floor(voters.length / 2) + 1
}

/** Adds a voter, replacing any with the same id. */
export function withVoter(voters: VoterSet, voter: Voter): VoterSet {
  return [...withoutVoter(voters, voter.id), voter].sort((a, b) => a.id - b.id)
}

export function withoutVoter(voters: VoterSet, id: NodeId): VoterSet {
  return voters.filter((voter) => voter.id !== id)
}

export function sameEndpoints(
  one: readonly VoterEndpoint[],
  other: readonly VoterEndpoint[],
): boolean {
  if (one.length !== other.length) return false
  return one.every(({ name, host, port }) =>
    other.some(
      (candidate) => candidate.name === name && candidate.host === host && candidate.port === port,
    ),
  )
}
