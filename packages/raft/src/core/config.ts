import type { NodeId } from '@samsa/base'
import type { ReplicaKey } from './replica-key.ts'
import type { VoterEndpoint } from './voter-set.ts'

/** Whom a request goes to. Members found by configuration alone have ids from −2 downwards. */
export interface Peer {
  readonly id: NodeId
  readonly host: string
  readonly port: number
}

/** What a replica is and how patient; the same for its whole life. Times in milliseconds. */
export interface RaftConfig {
  readonly self: ReplicaKey
  /** Where this replica is reached by others. */
  readonly endpoints: readonly VoterEndpoint[]
  /** Listener on which others are dialled; the first endpoint where a replica has none of that name. */
  readonly listenerName: string
  /** Highest `kraft.version` that this release can run; the lowest is 0. */
  readonly kraftVersionMax: number
  /** `controller.quorum.bootstrap.servers`: asked who leads while no voter is known, or none of them says. */
  readonly bootstrap: readonly Peer[]
  /** The others of `controller.quorum.voters`, by address alone: without `bootstrap` they are asked in its place. */
  readonly staticPeers?: readonly Peer[]
  /** The node has run before and has no metadata log. It votes for no empty log, which would start an empty cluster. */
  readonly hasLostLog?: boolean
  /** `controller.quorum.auto.join.enable`, on a controller. */
  readonly isJoining: boolean
  /** `controller.quorum.election.timeout.ms`; each wait is one to two of them. */
  readonly electionTimeoutMs: number
  /** `controller.quorum.election.backoff.max.ms`. */
  readonly electionBackoffMsMax: number
  /** `controller.quorum.fetch.timeout.ms`: so long a follower believes in a silent leader. */
  readonly fetchTimeoutMs: number
  /** `controller.quorum.request.timeout.ms`. */
  readonly requestTimeoutMs: number
  /** `controller.quorum.retry.backoff.ms`, doubled by every further failure. */
  readonly retryBackoffMs: number
}

/** How patient a replica is unless it is told otherwise: Kafka's defaults of `controller.quorum.*`. */
export const defaultTimeouts: Pick<
  RaftConfig,
  | 'electionBackoffMsMax'
  | 'electionTimeoutMs'
  | 'fetchTimeoutMs'
  | 'requestTimeoutMs'
  | 'retryBackoffMs'
> = {
  electionTimeoutMs: 1000,
  electionBackoffMsMax: 1000,
  fetchTimeoutMs: 2000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
}

/** Longest pause between two tries to reach a replica. */
export const RETRY_BACKOFF_MS_MAX = 500
/** How long a leader holds a fetch back that finds nothing new. */
export const FETCH_WAIT_MS_MAX = 500
/** Of a fetch and of a piece of a snapshot; the largest batch fits. */
export const FETCH_BYTES_MAX = 8_388_608
