import { ClientError, type GroupMetadata, type OffsetToCommit, Producer } from '@samsa/client'
import type { ClientIncarnation } from '../cluster-client.ts'
import { LateRequests } from './late-requests.ts'

export const TIMEOUT_MS_MAX = 3000

/** The state that all transactional producers share in one simulation run. */
export interface TransactionRun {
  /**
   * The probability that the simulated network loses a request or its response, or delivers a late copy of the
   * request.
   */
  readonly tamperingChance: number
  /** For each transactional ID, when the latest successful `initTransactions` call began. */
  readonly initializedMs: Map<string, number>
  /** For each transactional ID, when the latest committed transaction began. */
  readonly progressMs: Map<string, number>
  /** Called when a producer asks for a commit, and again when the commit has succeeded. */
  onCommitStep: ((transactionalId: string) => void) | undefined
  countEvent(what: string): void
  trace(what: string): void
}

export const sessionEvents = {
  committed: 'a transaction commits',
  aborted: 'a transaction is aborted',
  commitFailed: 'a commit fails, and the transaction is aborted',
  unknown: "a commit's outcome is unknown",
  fenced: 'a fenced producer tries to commit',
} as const

export interface SessionSettings {
  readonly transactionalId: string
  /** The upper limit for the producer's random transaction timeout. The lower limit is half of it. */
  readonly timeoutMsMax?: number
}

/**
 * A simulated transactional producer that records its transactions for the consistency checker. Methods reject with
 * `ClientError`.
 */
export class ProducerSession {
  readonly network: LateRequests
  readonly #incarnation: ClientIncarnation
  readonly #run: TransactionRun
  readonly #transactionalId: string
  readonly #client: string
  readonly #producer: Producer
  #transaction = ''
  #transactions = 0
  #records = 0
  #beganMs = 0

  constructor(incarnation: ClientIncarnation, run: TransactionRun, settings: SessionSettings) {
    const { timeoutMsMax = TIMEOUT_MS_MAX, transactionalId } = settings
    const { name, nowMs, options, random } = incarnation
    this.network = new LateRequests(incarnation, run.tamperingChance)
    this.#incarnation = incarnation
    this.#run = run
    this.#transactionalId = transactionalId
    this.#client = `${name}@${Math.round(nowMs())}`
    this.#producer = new Producer({
      ...options,
      net: this.network.net,
      transactionalId,
      transactionTimeoutMs: random.between(timeoutMsMax / 2, timeoutMsMax),
      deliveryMsMax: random.between(2000, 10_000),
      operationMsMax: random.between(2000, 10_000),
      lingerMs: 1,
    })
  }

  async init(): Promise<void> {
    const startMs = this.#incarnation.nowMs()
    await this.#producer.initTransactions()
    this.#run.initializedMs.set(this.#transactionalId, startMs)
  }

  begin(): void {
    this.#producer.beginTransaction()
    this.#transaction = `${this.#client}/${this.#transactions++}`
    this.#records = 0
    this.#beganMs = this.#incarnation.nowMs()
  }

  /**
   * Sends a record with a unique value that ends in the given suffix. Never rejects; if the send fails, the
   * transaction's commit fails.
   */
  async send(topic: string, partition: number, suffix = ''): Promise<void> {
    const { record } = this.#incarnation
    const transaction = this.#transaction
    const value = `${transaction}.${this.#records++}${suffix}`
    const written = { client: this.#client, topic, partition, value }
    record({ kind: 'send', ...written, acks: -1, transaction })
    try {
      const { offset } = await this.#producer.send({ topic, partition, value })
      record({ kind: 'acknowledged', ...written, offset })
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
    }
  }

  /** Adds consumer offsets to the transaction. Never rejects: a failure makes the transaction's commit fail. */
  async sendOffsets(offsets: readonly OffsetToCommit[], member: GroupMetadata): Promise<void> {
    const sent = { client: this.#client, group: member.groupId, transaction: this.#transaction }
    for (const each of offsets) this.#incarnation.record({ kind: 'commit', ...sent, ...each })
    await this.#producer.sendOffsetsToTransaction(offsets, member).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error
    })
  }

  /**
   * Commits the transaction. Resolves with false if it had to be aborted instead. Rejects if the producer cannot
   * continue.
   */
  async commit(): Promise<boolean> {
    const run = this.#run
    // A fenced producer's commit must have no effect, so leave it out of the test history. The consistency checker
    // then reports a violation if any of the transaction's records become visible.
    const isFenced = run.initializedMs.get(this.#transactionalId)! > this.#beganMs
    if (isFenced) run.countEvent(sessionEvents.fenced)
    else this.#record('transactionCommit')
    run.onCommitStep?.(this.#transactionalId)
    try {
      await this.#commitWithRetries()
    } catch (error) {
      if ((error as ClientError).code !== 'CLIENT_TRANSACTION_ABORTABLE') {
        if (!isFenced) run.countEvent(sessionEvents.unknown)
        throw error
      }
      run.countEvent(sessionEvents.commitFailed)
      await this.abort()
      return false
    }
    this.#record('transactionCommitted')
    run.onCommitStep?.(this.#transactionalId)
    run.countEvent(sessionEvents.committed)
    run.progressMs.set(this.#transactionalId, this.#beganMs)
    return true
  }

  async abort(): Promise<void> {
    await this.#producer.abortTransaction()
    this.#record('transactionAborted')
    this.#run.countEvent(sessionEvents.aborted)
  }

  /** Closes the connections as a crash would, and leaves an open transaction to the coordinator. */
  abandon(): void {
    this.#producer.abort()
  }

  async #commitWithRetries(): Promise<void> {
    try {
      await this.#producer.commitTransaction()
    } catch (error) {
      const isUnknown = (error as ClientError).code === 'CLIENT_TRANSACTION_OUTCOME_UNKNOWN'
      if (!isUnknown || this.#incarnation.random.chance(0.5)) throw error
      await this.#commitWithRetries()
    }
  }

  #record(kind: 'transactionCommit' | 'transactionCommitted' | 'transactionAborted'): void {
    this.#incarnation.record({ kind, client: this.#client, transaction: this.#transaction })
  }
}

/** The errors after which the simulated application starts a new producer. Any other error fails the simulation. */
const expectedErrors: ReadonlySet<string> = new Set([
  'CLIENT_TIMED_OUT',
  'CLIENT_TRANSACTION_FATAL',
  'CLIENT_TRANSACTION_OUTCOME_UNKNOWN',
])

/**
 * Runs the callback with a new transactional producer. Ignores timeouts and the other errors after which an
 * application would replace the producer.
 */
export async function withSession(
  incarnation: ClientIncarnation,
  run: TransactionRun,
  settings: SessionSettings,
  work: (session: ProducerSession) => Promise<void>,
): Promise<void> {
  const session = new ProducerSession(incarnation, run, settings)
  try {
    await session.init()
    await work(session)
  } catch (error) {
    if (!(error instanceof ClientError) || !expectedErrors.has(error.code)) throw error
    run.trace(`${settings.transactionalId} needs a new producer: ${error.message}`)
  } finally {
    session.abandon()
  }
  await incarnation.sleep(incarnation.random.between(1, 500))
}
