import type { Clock, Logger, NodeId, Uuid, Wheel } from '@samsa/base'
import type { ControllerChannel } from '@samsa/metadata'
import { alterPartitionApi, type AlterPartitionResponse, ErrorCode } from '@samsa/protocol'
import type { InSyncProposal, Leading } from '../partition/role/role.ts'
import { alterPartitionOf, answersIn, type ProposedChange } from './alter-partition.ts'
import type { ProposalAnswer } from './proposals.ts'

/** After an answer that is none for any partition. */
const AGAIN_MS = 50
/** Both ends go through a request and its answer in one turn each. */
const REQUEST_PARTITIONS_MAX = 1000

/** A partition that this node leads, or did. */
export interface ProposingPartition {
  readonly topicId: Uuid
  readonly partition: number
  /** With its proposal, if there still is one. */
  readonly leading: Leading | undefined
  /** True when it has to be asked for again; a proposal that has ended meanwhile is nobody's. */
  onProposalAnswer(proposal: InSyncProposal, answer: ProposalAnswer): boolean
}

export interface InSyncChangesOptions {
  readonly nodeId: NodeId
  readonly controller: ControllerChannel
  /** Of this node, as it is registered now. */
  brokerEpoch(): number
  readonly clock: Pick<Clock, 'endOfTurn' | 'monotonicMs'>
  readonly wheel: Wheel
  readonly logger: Logger
}

/**
 * Asks the active controller for other replicas in sync (KIP-497): one request at a time, with all that is due
 * by then, up to a limit. What has no answer is asked for again until metadata ends it.
 */
export class InSyncChanges {
  readonly #options: InSyncChangesOptions
  readonly #due: Set<ProposingPartition>
  /** A request is under way or about to be made. */
  #isBusy: boolean
  /** Told once, until there is an answer again. */
  #isFailing: boolean

  constructor(options: InSyncChangesOptions) {
    this.#options = options
    this.#due = new Set()
    this.#isBusy = false
    this.#isFailing = false
  }

  /** It has a new proposal. */
  propose(partition: ProposingPartition): void {
    this.#due.add(partition)
    if (this.#isBusy) return
    this.#isBusy = true
    // A fetch tells of many partitions.
    this.#options.clock.endOfTurn(() => this.#send())
  }

  #send(): void {
    const sent: [ProposingPartition, ProposedChange][] = []
    for (const partition of this.#due) {
      if (sent.length === REQUEST_PARTITIONS_MAX) break
      this.#due.delete(partition)
      const { partition: index, leading: role, topicId } = partition
      const proposal = role?.proposal
      if (role === undefined || proposal === undefined) continue
      sent.push([partition, { topicId, partition: index, role, proposal }])
    }
    if (sent.length === 0) {
      this.#isBusy = false
      return
    }
    const { controller, nodeId } = this.#options
    const changes = sent.map(([, change]) => change)
    const request = alterPartitionOf(nodeId, this.#options.brokerEpoch(), changes)
    controller.ask(alterPartitionApi, request).whenSettled(
      (response) => this.#answered(sent, response),
      (error) => {
        this.#noteFailure({ error })
        this.#repeat(sent)
      },
    )
  }

  #answered(
    sent: readonly [ProposingPartition, ProposedChange][],
    response: AlterPartitionResponse | undefined,
  ): void {
    if (response === undefined || response.errorCode !== ErrorCode.NONE) {
      this.#noteFailure({ errorCode: response?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT })
      return this.#repeat(sent)
    }
    this.#isFailing = false
    const answerTo = answersIn(response)
    const repeated = sent.filter(([partition, { topicId, partition: index, proposal }]) => {
      const answer = answerTo(topicId, index)
      return answer === undefined || partition.onProposalAnswer(proposal, answer)
    })
    if (repeated.length > 0) this.#repeat(repeated)
    else this.#send()
  }

  #repeat(sent: readonly [ProposingPartition, ProposedChange][]): void {
    const { clock, wheel } = this.#options
    for (const [partition] of sent) this.#due.add(partition)
    if (!wheel.isClosed) wheel.schedule(clock.monotonicMs() + AGAIN_MS, () => this.#send())
  }

  #noteFailure(fields: { error: Error } | { errorCode: number }): void {
    if (this.#isFailing) return
    this.#isFailing = true
    const message = 'the controller does not change replicas in sync; it is asked again'
    this.#options.logger.log('warn', message, fields)
  }
}
