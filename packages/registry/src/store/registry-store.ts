import { type Address, addressText, backoffMs, LogThrottle, messageOf, sleep } from '@samsa/base'
import { Admin } from '@samsa/client'
import { type ServiceContext, SettingsError } from '@samsa/service'
import { Election, type Role } from './election.ts'
import { SchemasLog } from './schemas-log.ts'
import { prepareTopic } from './schemas-topic.ts'
import { SchemasWriter } from './schemas-writer.ts'
import type { StoreSettings } from './store-settings.ts'

const LOG_INTERVAL_MS = 30_000

/** An instance's part in the shared state: it reads the schemas topic, and writes to it while it is elected. */
export class RegistryStore {
  readonly log: SchemasLog
  readonly writer: SchemasWriter
  readonly election: Election
  readonly admin: Admin
  readonly #context: ServiceContext
  readonly #settings: StoreSettings
  readonly #closed = new AbortController()

  constructor(context: ServiceContext, settings: StoreSettings) {
    this.#context = context
    this.#settings = settings
    this.admin = new Admin({ ...context.kafka.admin, operationMsMax: settings.timeoutMs })
    this.log = new SchemasLog(context, settings, this.admin)
    this.writer = new SchemasWriter(context, settings, this.log)
    this.election = new Election(context, settings, (role) => this.#onRole(role))
  }

  /**
   * Resolves once the topic is loaded or the store is closed. Calls `onRetry` after each failure that may pass, and
   * rejects with `SettingsError` if the topic is unfit.
   */
  async open(address: Address, onRetry: () => void): Promise<void> {
    const topicId = await this.#retry(onRetry, async () => {
      await this.admin.connect()
      return prepareTopic(this.#context, this.admin, this.#settings)
    })
    if (topicId === undefined) return
    // The election does not wait for the load, which may itself wait for a new writer to end an open transaction.
    this.writer.address = addressText(address)
    void this.election.run(this.admin, address, () => ({
      topicId,
      isDamaged: this.log.damage !== undefined,
    }))
    await this.#retry(onRetry, () => this.log.load(topicId))
  }

  async close(): Promise<void> {
    this.#closed.abort()
    this.writer.close()
    this.log.close()
    this.admin.close()
    await this.election.close()
  }

  async #retry<Value>(
    onRetry: () => void,
    attempt: () => Promise<Value>,
  ): Promise<Value | undefined> {
    const { doors, logger } = this.#context
    const { signal } = this.#closed
    const throttle = new LogThrottle(doors.clock, LOG_INTERVAL_MS)
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        return await attempt()
      } catch (error) {
        if (error instanceof SettingsError) throw error
        const reason = (this.log.loadProblem = messageOf(error))
        if (!signal.aborted && throttle.take())
          logger.log('warn', 'cannot load the schemas topic yet', { reason })
        onRetry()
        await sleep(doors.clock, backoffMs(failures, 50, 1000, doors.random), signal)
      }
    }
    return undefined
  }

  #onRole(role: Role): void {
    if (this.#closed.signal.aborted) return
    const { logger } = this.#context
    if (role.kind === 'writer') {
      logger.log('info', 'this instance is the writer')
      return this.writer.activate()
    }
    this.writer.deactivate()
    if (role.kind === 'none') logger.log('warn', 'no writer is known', { reason: role.reason })
    else logger.log('info', 'forwarding writes', { writer: addressText(role.writer) })
  }
}
