import type { TopicPartition } from '@samsa/base'
import {
  ClientError,
  type ConsumedRecord,
  Consumer,
  type ConsumerOptions,
  type GroupMetadata,
  type GroupProtocol,
  type RebalanceListener,
} from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { ClientIncarnation } from '../cluster-client.ts'

export const SESSION_MS = 6000
export const HEARTBEAT_MS = 1000
export const REBALANCE_MS = 2000
const POLL_MS = 500

export const memberEvents = {
  frozen: 'a group member is frozen beyond its session',
  pattern: 'a member subscribes to a pattern with the consumer protocol',
  disabled: 'group.version 0 rejects a member',
  instanceTaken: "a static member waits for its predecessor's session to end",
} as const

export type Subscription = readonly string[] | RegExp

/** The state that all consumer group members share in one simulation run. */
export interface GroupRun {
  /**
   * The group protocol that new members use. Existing members restart with it one by one, as in a rolling
   * deployment.
   */
  protocol: GroupProtocol
  /** Set when the faults have ended. Members then stay in their groups and keep their subscriptions. */
  isSettling: boolean
  /** The names of the simulated clients that use static group membership. */
  readonly staticMembers: ReadonlySet<string>
  /** Each simulated client's most recent group member, by client name. */
  readonly members: Map<string, GroupMember>
  freeze(client: string, ms: number): void
  countEvent(what: string): void
  trace(what: string): void
}

/**
 * Returns the metadata string for an offset commit. It holds the member's epoch and ID, so that a check of
 * `__consumer_offsets` can identify the sender.
 */
export function signatureOf({ generationId, memberId }: GroupMetadata): string {
  return `${generationId} ${memberId}`
}

/**
 * A simulated consumer in a group. It sets `isDue` when it must be restarted, for example to change its group
 * protocol.
 */
export class GroupMember {
  readonly consumer: Consumer
  readonly protocol: GroupProtocol
  subscription: Subscription = []
  isDue = false
  readonly #incarnation: ClientIncarnation
  readonly #run: GroupRun
  readonly #client: string

  constructor(
    incarnation: ClientIncarnation,
    run: GroupRun,
    client: string,
    options: Partial<ConsumerOptions>,
  ) {
    this.#incarnation = incarnation
    this.#run = run
    this.#client = client
    this.protocol = run.protocol
    const remoteAssignor = incarnation.random.pick(['uniform', 'range'])
    this.consumer = new Consumer({
      ...incarnation.options,
      ...{ sessionTimeoutMs: SESSION_MS, heartbeatIntervalMs: HEARTBEAT_MS },
      ...{ rebalanceTimeoutMs: REBALANCE_MS, groupRequestMsMax: 8000, offsetReset: 'earliest' },
      groupProtocol: this.protocol,
      ...(this.protocol === 'consumer' && { remoteAssignor }),
      ...(run.staticMembers.has(client) && { groupInstanceId: client }),
      ...options,
    })
    run.members.set(client, this)
    run.trace(`${client} starts with the ${this.protocol} protocol`)
  }

  get isStaticClassic(): boolean {
    return this.protocol === 'classic' && this.#run.staticMembers.has(this.#client)
  }

  subscribe(subscription: Subscription, listener: RebalanceListener): void {
    const run = this.#run
    if (subscription instanceof RegExp && this.protocol === 'consumer')
      run.countEvent(memberEvents.pattern)
    this.subscription = subscription
    const traced =
      (callback: keyof RebalanceListener) => (partitions: readonly TopicPartition[]) => {
        const names = partitions.map(({ partition, topic }) => `${topic}-${partition}`)
        const signature = signatureOf(this.consumer.groupMetadata())
        run.trace(`${this.#client} ${callback} ${names.join()} in epoch ${signature}`)
        return listener[callback]?.(partitions)
      }
    this.consumer.subscribe(subscription, {
      onAssigned: traced('onAssigned'),
      onRevoked: traced('onRevoked'),
      onLost: traced('onLost'),
    })
  }

  /**
   * Polls once. Occasionally freezes the simulated client, so that it processes the records after its session has
   * timed out.
   */
  async poll(): Promise<readonly ConsumedRecord[]> {
    const [run, { random }] = [this.#run, this.#incarnation]
    if (this.protocol !== run.protocol && random.chance(0.3)) this.isDue = true
    try {
      const records = await this.consumer.poll(POLL_MS)
      if (!run.isSettling && random.chance(0.005)) {
        run.countEvent(memberEvents.frozen)
        run.trace(`${this.#client} is frozen`)
        run.freeze(this.#client, SESSION_MS + random.integer(2000))
      }
      return records
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#onError(error)
      await this.#incarnation.sleep(random.between(100, POLL_MS))
      return []
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#run.members.delete(this.#client)
    return this.consumer.close()
  }

  #onError({ errorCode, message }: ClientError): void {
    const run = this.#run
    run.trace(`${this.#client} cannot poll: ${message}`)
    if (errorCode === ErrorCode.UNSUPPORTED_VERSION) run.countEvent(memberEvents.disabled)
    if (errorCode === ErrorCode.UNRELEASED_INSTANCE_ID) run.countEvent(memberEvents.instanceTaken)
    // Restart a fenced static member: a delayed join from the same client's previous consumer may have taken its
    // instance ID.
    if (errorCode === ErrorCode.FENCED_INSTANCE_ID) this.isDue = true
  }
}
