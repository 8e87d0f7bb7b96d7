import type { Admission, NodeId, Uuid } from '@samsa/base'
import type { MetadataRecord, VoterEndpoint } from '@samsa/raft'
import type { ElectionConfigs } from '@samsa/config'
import type { MetadataImage } from '../image/image.ts'
import type { BrokerSessionsReader, Heartbeat } from './broker-sessions.ts'

export type { MetadataRecord } from '@samsa/raft'

/** What every part of a decision yields. Nothing has changed yet: only replaying the records changes state. */
interface Decided {
  readonly records: readonly MetadataRecord[]
  /**
   * False where the records may commit in several batches, so that a crash may leave the first ones
   * alone; all at once by default.
   */
  readonly isAtomic?: boolean
  /** `kraft.version` becomes 1 before the records are written, with this node at these addresses. */
  readonly finalizedVoter?: readonly VoterEndpoint[] | undefined
  /** A broker is alive: its session goes on. */
  readonly heartbeat?: Heartbeat | undefined
}

/** All that there was to decide, or the last part of it. */
export interface Decision<Response> extends Decided {
  readonly response: Response
  readonly rest?: undefined
}

/**
 * As much as one turn of the event loop should bear. The rest is decided in a later one, on the image of
 * then: others may have changed it.
 */
export interface PartialDecision<Response> extends Decided {
  readonly rest: ControllerOperation<Response>
  readonly response?: undefined
}

/**
 * One request to the controller, pure: `(image, request) → records + response`. The image is the
 * latest one, uncommitted records included.
 */
export interface ControllerOperation<Response> {
  /** For logs and metrics: `createTopics`. */
  readonly name: string
  decide(
    image: MetadataImage,
    context: DecisionContext,
  ): Decision<Response> | PartialDecision<Response>
}

export interface DecisionContext {
  readonly nowMs: number
  /** The same on the clock of the sessions. */
  readonly monotonicMs: number
  /** Offset that the first record of this decision gets. */
  readonly nextOffset: number
  /** Who is alive. Only of the active controller, and not in the metadata. */
  readonly sessions: BrokerSessionsReader
  readonly electionConfigs: ElectionConfigs
  /** The node ids of the quorum's voters. */
  readonly voters: readonly NodeId[]
  randomInteger(below: number): number
  randomUuid(): Uuid
}

/** Sums since this node began, of what it has written as active controller. */
export interface ControllerSums {
  records: number
  /** Decisions that are committed, and how long that took them together. */
  commits: number
  commitMs: number
}

export interface Controller {
  readonly sums: Readonly<ControllerSums>
  /**
   * Operations run in order. `effect` and `response` settle when the records are committed and in the
   * node's image (without records: when what came before is committed, or at once). A node that is
   * not the active controller, or is no more when the records would be committed, answers what `refuse`
   * makes of NOT_CONTROLLER: in the latter case they may have been committed all the same.
   */
  submit<Response>(
    operation: ControllerOperation<Response>,
    refuse: (errorCode: number) => Response,
  ): Admission<Response>
}
