import { Buffer } from 'node:buffer'
import { messageOf, SerialQueue, type Timer } from '@samsa/base'
import { allOf, Producer } from '@samsa/client'
import type { Properties } from '../api/index.ts'
import { taskTransactionalIdOf } from '../common/index.ts'
import { configEntries, isSameConfig, type StoredConnector } from '../storage/config-state.ts'
import type { LogEntry } from '../storage/log.ts'
import { RequestError, WrongWorkerError } from './request-error.ts'
import { connectorOf, withAdminOf, type Worker } from './worker.ts'

const KEY_BYTES = 32
const KEY_CHECK_MS_MAX = 60_000
const RETRY_MS = 1000

export function hasTasks(
  { appliedConfig, config, tasks }: StoredConnector,
  planned: readonly Properties[],
): boolean {
  if (tasks.length !== planned.length) return false
  return (
    tasks.length === 0 ||
    (isSameConfig(config, appliedConfig) &&
      planned.every((task, at) => isSameConfig(task, tasks[at])))
  )
}

/** Writes the config topic and fences zombie tasks. Throws `WrongWorkerError` unless this worker is the leader. */
export class Leader {
  readonly #worker: Worker
  readonly #alwaysSigns: boolean
  readonly #queue = new SerialQueue()
  /** The fencing rounds in progress, by task generation. */
  readonly #rounds = new Map<number, Promise<void>>()
  /** With exactly-once support, a transactional producer that fences those of earlier leaders. */
  #producer: Producer | undefined
  #keyTimer: Timer | undefined
  #isClosed = false

  constructor(worker: Worker, alwaysSigns: boolean) {
    this.#worker = worker
    this.#alwaysSigns = alwaysSigns
  }

  get requiresSignatures(): boolean {
    return this.#alwaysSigns || this.#worker.group.isSessioned
  }

  ensureLeader(): void {
    const { isLeader, leaderUrl } = this.#worker.group
    if (!isLeader || this.#isClosed) throw new WrongWorkerError(leaderUrl)
  }

  /**
   * Reads the config topic to its end, then appends the records that the callback returns. Calls run one at a time, so
   * each callback sees the result of all earlier changes.
   */
  change(decide: () => readonly LogEntry[]): Promise<void> {
    return this.#queue.run(async () => {
      const { cluster, configLog, context } = this.#worker
      this.ensureLeader()
      try {
        if (
          cluster !== undefined &&
          cluster.exactlyOnce !== 'disabled' &&
          this.#producer === undefined
        ) {
          const transactionalId = `connect-cluster-${cluster.groupId}`
          this.#producer = new Producer({
            ...context.kafka.producer,
            acks: -1,
            isIdempotent: true,
            transactionalId,
          })
          await this.#producer.initTransactions()
        }
        await configLog.readToEnd()
        this.ensureLeader()
        const entries = decide()
        if (entries.length > 0) await configLog.write(entries, this.#producer)
      } catch (error) {
        if (!(error instanceof RequestError)) this.#dropProducer()
        throw error
      }
    })
  }

  putTasks(name: string, tasks: readonly Properties[]): Promise<void> {
    return this.change(() => {
      const connector = connectorOf(this.#worker, name)
      const isStopped = this.#worker.config.targetStateOf(name) === 'STOPPED'
      return isStopped || hasTasks(connector, tasks) ? [] : configEntries.tasks(name, tasks)
    })
  }

  /** Fences the producers of a source's earlier tasks, and records that its current tasks may start (KIP-618). */
  async fence(name: string): Promise<void> {
    const { cluster, config, configLog } = this.#worker
    this.ensureLeader()
    await configLog.readToEnd()
    const connector = connectorOf(this.#worker, name)
    if (!connector.needsFencing || cluster === undefined) return
    // A connector's tasks all request zombie fencing at about the same time, so the requests share one round of it. A
    // second round would fence the producers of new tasks that started after the first round.
    const key = connector.generation
    const round =
      this.#rounds.get(key) ??
      this.#fence(name, connector, config.taskCounts.get(name) ?? 0, cluster.groupId).finally(() =>
        this.#rounds.delete(key),
      )
    this.#rounds.set(key, round)
    await round
  }

  onGroupChange(): void {
    const { cluster, group } = this.#worker
    if (!group.isLeader) this.#dropProducer()
    else if (cluster !== undefined && this.requiresSignatures) this.#checkKeyAfter(0)
  }

  close(): void {
    this.#isClosed = true
    this.#keyTimer?.cancel()
    this.#dropProducer()
  }

  async #fence(
    name: string,
    connector: StoredConnector,
    oldCount: number,
    groupId: string,
  ): Promise<void> {
    const count = connector.tasks.length
    // If the connector had one task and still has one, the leader need not fence. The new task has the same
    // transactional ID, so its InitProducerId request fences the old task.
    if (oldCount > 0 && !(oldCount === 1 && count === 1)) {
      const ids = Array.from({ length: oldCount }, (_, task) =>
        taskTransactionalIdOf(groupId, name, task),
      )
      allOf(await withAdminOf(this.#worker, connector.config, (admin) => admin.fenceProducers(ids)))
    }
    await this.change(() => {
      if (connectorOf(this.#worker, name).generation === connector.generation)
        return [configEntries.taskCount(name, count)]
      throw new RequestError(
        409,
        `Connector ${name} got new task configs while its old tasks were fenced`,
      )
    })
  }

  #checkKeyAfter(delayMs: number): void {
    this.#keyTimer?.cancel()
    if (!this.#isClosed)
      this.#keyTimer = this.#worker.context.doors.clock.setTimer(
        delayMs,
        () => void this.#rotateKey(),
      )
  }

  async #rotateKey(): Promise<void> {
    const { config, context, group, logger } = this.#worker
    const { clock, random } = context.doors
    const ttlMs = context.settings.number('inter.worker.key.ttl.ms') || Infinity
    const leftMs = (): number =>
      config.sessionKey === undefined ? 0 : config.sessionKey.createdMs + ttlMs - clock.wallMs()
    if (!group.isLeader) return
    try {
      const key = {
        key: Buffer.from(random.bytes(KEY_BYTES)).toString('base64'),
        algorithm: 'HmacSHA256',
        createdMs: clock.wallMs(),
      }
      if (leftMs() <= 0)
        await this.change(() => (leftMs() > 0 ? [] : [configEntries.sessionKey(key)]))
    } catch (error) {
      if (!this.#isClosed) logger.log('warn', `Cannot write a session key: ${messageOf(error)}`)
    }
    this.#checkKeyAfter(Math.ceil(Math.max(RETRY_MS, Math.min(leftMs(), KEY_CHECK_MS_MAX))))
  }

  #dropProducer(): void {
    this.#producer?.abort()
    this.#producer = undefined
  }
}
