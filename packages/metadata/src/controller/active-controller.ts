import {
  type Admission,
  answer,
  assert,
  type Clock,
  Completion,
  type LeaderEpoch,
  type Logger,
  type Offset,
  type Random,
} from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import {
  type MetadataRecord,
  type LeaderAndEpoch,
  RaftBatchTooLargeError,
  type RaftClient,
  RaftLogFailedError,
  RaftNotLeaderError,
} from '@samsa/raft'
import type { ElectionConfigs } from '@samsa/config'
import type { MetadataImage } from '../image/image.ts'
import type { ListInterner } from '../image/interner.ts'
import type { LoadedController } from '../image/loader.ts'
import { type BrokerSession, BrokerSessions } from './broker-sessions.ts'
import type {
  Controller,
  ControllerOperation,
  ControllerSums,
  Decision,
  DecisionContext,
  PartialDecision,
} from './controller.ts'
import { DecisionLog } from './decision-log.ts'
import { Duties, type DutyRules } from './duties/duties.ts'
import type { SilenceRules } from './duties/duty-rules.ts'
import type { BrokerLife, MissingBrokers } from './duties/missing-brokers.ts'
import { type RecoveryRules, RecoveryRunner } from './duties/recovery-runner.ts'
import { SessionWatch } from './duties/session-watch.ts'
import { fenceBroker } from './operations/broker-state.ts'

export interface ActiveControllerOptions {
  readonly clock: Clock
  readonly random: Random
  readonly raft: RaftClient
  readonly interner: ListInterner
  readonly electionConfigs: ElectionConfigs
  /**
   * Brokers that keep silent are fenced; absent where no broker sends heartbeats. Whoever stops the node
   * calls `resign`: a log that has failed tells nobody, and this would go on looking.
   */
  readonly silence?: SilenceRules
  /** Finds dead brokers before their silence does. The same for the handler of heartbeats. */
  readonly missing?: MissingBrokers
  /** What else it does by itself; absent where nobody follows. Ends with `resign`, too. */
  readonly duties?: DutyRules
  /** For unclean recovery; absent if no broker reports its logs. */
  readonly recovery?: RecoveryRules
  /** What a new leader writes before anything else: `activationRecords`. */
  activation(image: MetadataImage, isInTransaction: boolean): readonly MetadataRecord[]
}

interface Waiter {
  readonly lastOffset: Offset
  readonly sinceMs: number
  committed(): void
  refused(errorCode: number): void
}

/**
 * The controller of a node. Active only while the node leads the quorum: it decides on the latest
 * image, its own uncommitted records included, appends what came of it, and answers when the node's
 * image has it.
 *
 * | state | `lead` | `submit` | `published` | `resign` |
 * | --- | --- | --- | --- | --- |
 * | inactive | active on that image | NOT_CONTROLLER | – | – |
 * | active | – | decided, appended, waits | who waits for that offset is answered | inactive; who waits is told NOT_CONTROLLER |
 *
 * A write that fails fails the node: nobody who waits is answered.
 */
export class ActiveController implements Controller, LoadedController {
  readonly sums: ControllerSums
  readonly #options: ActiveControllerOptions
  readonly #sessions: BrokerSessions
  /** Only while active, like what follows. */
  #log: DecisionLog | undefined
  #watch: SessionWatch | undefined
  #duties: Duties | undefined
  #recovery: RecoveryRunner | undefined
  #lastWriteMs: number
  /** Of the last record that was written, until the node's image has it. */
  #uncommittedOffset: Offset | undefined
  #waiters: Waiter[]

  constructor(options: ActiveControllerOptions) {
    this.sums = { records: 0, commits: 0, commitMs: 0 }
    this.#options = options
    this.#sessions = new BrokerSessions()
    this.#log = undefined
    this.#watch = undefined
    this.#duties = undefined
    this.#recovery = undefined
    this.#lastWriteMs = 0
    this.#uncommittedOffset = undefined
    this.#waiters = []
  }

  leaderChanged(
    { epoch, leaderId }: LeaderAndEpoch,
    image: MetadataImage,
    isInTransaction: boolean,
  ): void {
    // The same node may lead again, in a later epoch: what it had not committed is gone all the same.
    this.resign()
    if (leaderId === this.#options.raft.nodeId) this.lead(image, epoch, isInTransaction)
  }

  /**
   * This node leads the quorum in `epoch`; `image` has everything that was committed before, but what
   * a transaction holds that was left open.
   */
  lead(image: MetadataImage, epoch: LeaderEpoch, isInTransaction: boolean): void {
    assert(this.#log === undefined, 'a controller that leads resigns before it leads again')
    const { raft, interner } = this.#options
    this.#log = new DecisionLog({ raft, interner, epoch, image, isInTransaction })
    this.#lastWriteMs = this.#options.clock.monotonicMs()
    this.#beginSessions(image)
    const records = this.#options.activation(image, isInTransaction)
    if (records.length > 0) {
      const nothing = (): void => {}
      this.submit({ name: 'activate', decide: () => ({ records, response: undefined }) }, nothing)
    }
    this.#options.missing?.follow(image.cluster)
    this.#options.missing?.lead((life) => this.#fenceDead(life))
    this.#recovery = this.#newRecoveryRunner()
    this.#duties = this.#newDuties()
    this.#duties?.follow(image)
  }

  /** Another node leads: what is not committed counts no more, here. */
  resign(): void {
    const waiters = this.#waiters
    this.#log = undefined
    this.#watch?.close()
    this.#duties?.end()
    this.#options.missing?.resign()
    this.#sessions.clear()
    this.#uncommittedOffset = undefined
    this.#waiters = []
    for (const waiter of waiters) waiter.refused(ErrorCode.NOT_CONTROLLER)
  }

  /** Latest state, uncommitted records included; undefined while inactive. */
  get image(): MetadataImage | undefined {
    return this.#log?.image
  }

  submit<Response>(
    operation: ControllerOperation<Response>,
    refuse: (errorCode: number) => Response,
  ): Admission<Response> {
    const log = this.#log
    if (log === undefined) return answer(refuse(ErrorCode.NOT_CONTROLLER))
    const decision = operation.decide(log.image, this.#context())
    let lastOffset: Offset | undefined
    try {
      if (decision.records.length > 0) lastOffset = this.#write(log, decision)
    } catch (error) {
      // The quorum knows before the loader's queue has come to it.
      if (error instanceof RaftNotLeaderError) return answer(refuse(ErrorCode.NOT_CONTROLLER))
      if (error instanceof RaftBatchTooLargeError) return answer(refuse(ErrorCode.POLICY_VIOLATION))
      throw error
    }
    this.#heard(decision, lastOffset)
    if (decision.rest !== undefined) return this.#submitLater(decision.rest, refuse)
    // The answer also waits for what the decision has read, and for what its earlier parts have written.
    const awaited = this.#uncommittedOffset
    if (awaited === undefined) return answer(decision.response)
    return this.#answerAt(awaited, decision.response, refuse)
  }

  /** The node's image has everything up to its offset. */
  published(image: MetadataImage): void {
    const { missing, raft } = this.#options
    // Nobody else can become the active controller.
    if (missing !== undefined && raft.voters().includes(raft.nodeId)) missing.follow(image.cluster)
    const log = this.#log
    if (log === undefined) return
    // Records of a later leader may stand where ours did.
    if (image.leaderEpoch > log.epoch) return this.resign()
    if (image.offset >= (this.#uncommittedOffset ?? Infinity)) this.#uncommittedOffset = undefined
    while (this.#waiters.length > 0 && this.#waiters[0]!.lastOffset <= image.offset) {
      const waiter = this.#waiters.shift()!
      this.sums.commits++
      this.sums.commitMs += this.#options.clock.monotonicMs() - waiter.sinceMs
      waiter.committed()
    }
    this.#duties?.follow(image)
  }

  #context(): DecisionContext {
    const { clock, random, raft, electionConfigs } = this.#options
    return {
      nowMs: clock.wallMs(),
      monotonicMs: clock.monotonicMs(),
      nextOffset: raft.nextOffset(),
      sessions: this.#sessions,
      electionConfigs,
      voters: raft.voters(),
      randomInteger: (below) => random.integer(below),
      randomUuid: () => random.uuid(),
    }
  }

  #write(log: DecisionLog, decision: Decision<unknown> | PartialDecision<unknown>): Offset {
    const lastOffset = log.write(decision)
    this.#uncommittedOffset = lastOffset
    this.sums.records += decision.records.length
    this.#lastWriteMs = this.#options.clock.monotonicMs()
    return lastOffset
  }

  #heard(
    { heartbeat, rest }: Decision<unknown> | PartialDecision<unknown>,
    writtenOffset: Offset | undefined,
  ): void {
    if (heartbeat === undefined) return
    const { clock, raft } = this.#options
    const endOffset = raft.nextOffset() - 1
    this.#sessions.heard(heartbeat, { endOffset, writtenOffset }, clock.monotonicMs())
    if (rest !== undefined) return
    this.#sessions.recordLeaderlessLogs(heartbeat, clock.monotonicMs())
    const { brokerId, leaderlessLogs } = heartbeat
    if (leaderlessLogs.length > 0) this.#recovery?.onReport(brokerId, leaderlessLogs)
  }

  /** Whatever else has arrived comes first. */
  #submitLater<Response>(
    rest: ControllerOperation<Response>,
    refuse: (errorCode: number) => Response,
  ): Admission<Response> {
    const { admission, settle, fail } = unsettled<Response>()
    this.#options.clock.afterIo(() => {
      try {
        const { response } = this.submit(rest, refuse)
        if (response instanceof Completion) response.whenSettled(settle, fail)
        else settle(response)
      } catch (error) {
        fail(error as Error)
      }
    })
    return admission
  }

  #answerAt<Response>(
    lastOffset: Offset,
    decided: Response,
    refuse: (errorCode: number) => Response,
  ): Admission<Response> {
    const { admission, settle } = unsettled<Response>()
    this.#waiters.push({
      lastOffset,
      sinceMs: this.#options.clock.monotonicMs(),
      committed: () => settle(decided),
      refused: (errorCode) => settle(refuse(errorCode)),
    })
    return admission
  }

  #beginSessions({ cluster }: MetadataImage): void {
    const { clock, raft, silence } = this.#options
    const sessions = this.#sessions
    sessions.begin(cluster, raft.nodeId, clock.monotonicMs())
    if (silence === undefined) return
    const { sessionTimeoutMs: timeoutMs, logger } = silence
    const ended = (session: BrokerSession): void => this.#fenceSilent(session, logger)
    this.#watch = new SessionWatch({ clock, sessions, timeoutMs, ended })
  }

  #fenceSilent({ brokerId, brokerEpoch, heardMs }: BrokerSession, logger: Logger): void {
    if (!this.#isServing({ brokerId, brokerEpoch })) return
    const silentMs = Math.round(this.#options.clock.monotonicMs() - heardMs)
    logger.log('warn', 'a broker has kept silent and is fenced', { brokerId, silentMs })
    this.#submitOwn(fenceBroker(brokerId, brokerEpoch))
  }

  /** Its session is over as well, so that a new process can register at once. */
  #fenceDead(life: BrokerLife): void {
    const { brokerId, brokerEpoch } = life
    const session = this.#sessions.get(brokerId, brokerEpoch)
    if (session !== undefined) this.#sessions.end(session)
    if (!this.#isServing(life)) return
    this.#submitOwn(fenceBroker(brokerId, brokerEpoch))
  }

  #isServing({ brokerId, brokerEpoch }: BrokerLife): boolean {
    const broker = this.image?.cluster.brokers.get(brokerId)
    return broker?.epoch === brokerEpoch && !broker.isFenced
  }

  #newRecoveryRunner(): RecoveryRunner | undefined {
    const { clock, recovery: rules } = this.#options
    if (rules === undefined) return undefined
    return new RecoveryRunner({
      clock,
      rules,
      run: (operation, done) => this.#submitOwn(operation, done),
    })
  }

  #newDuties(): Duties | undefined {
    const { clock, duties: rules, raft } = this.#options
    if (rules === undefined) return undefined
    return new Duties({
      clock,
      rules,
      lastWriteMs: () => this.#lastWriteMs,
      hasFollowers: () => raft.voters().length > 1,
      run: (operation, done) => this.#submitOwn(operation, done),
    })
  }

  /** What nobody has asked for. Where the log has failed the node has been told, and stops. */
  #submitOwn<Response>(
    operation: ControllerOperation<Response>,
    done: (response: Response | undefined) => void = () => {},
  ): void {
    const fail = (error: Error): void => {
      if (!(error instanceof RaftLogFailedError)) throw error
    }
    try {
      const { response } = this.submit<Response | undefined>(operation, () => undefined)
      if (response instanceof Completion) response.whenSettled(done, fail)
      else done(response)
    } catch (error) {
      fail(error as Error)
    }
  }
}

/** An answer that is still to come: it has taken effect when it is settled. */
function unsettled<Response>(): {
  readonly admission: Admission<Response>
  readonly settle: (response: Response) => void
  readonly fail: (error: Error) => void
} {
  const effect = new Completion<void>()
  const response = new Completion<Response>()
  return {
    admission: { effect, response },
    settle(value) {
      effect.resolve()
      response.resolve(value)
    },
    fail(error) {
      effect.resolve()
      response.reject(error)
    },
  }
}
