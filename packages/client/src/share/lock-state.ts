/**
 * The state machine of one record's lock, from the record's delivery until the application is done with it.
 *
 * A lock is *interrupted* if its leader or share session is lost. It is then *reclaimed*: the partition's new leader
 * renews it, and that leader's log is compared with the record, because after a truncation an acknowledgement would end
 * another record. The application sees none of this. For it, a lock is held until it is lost.
 */
import type { ClientError } from '../errors.ts'
import type { ShareRecord } from './acquired-records.ts'

export type LockState =
  | 'held'
  | 'renewing'
  | 'unrenewable'
  | 'acknowledging'
  | 'interrupted'
  | 'reclaiming'
  | 'verifying'
  | 'lost'
  | 'ended'

export type LockEvent =
  /** A request is sent. */
  | 'renew'
  | 'acknowledge'
  /** The request has succeeded, has failed for now, or has failed because the group allows no renewals. */
  | 'confirm'
  | 'retry'
  | 'forbid'
  | 'interrupt'
  | 'lose'
  /** This consumer has acquired the same record again. */
  | 'redeliver'
  | 'end'

const ALWAYS = { redeliver: 'held', end: 'ended' } as const
const NOT_LOST = { ...ALWAYS, lose: 'lost' } as const
const HELD = { ...NOT_LOST, acknowledge: 'acknowledging', interrupt: 'interrupted' } as const

/** The next state after each event. A state ignores the events that it does not list. */
const TRANSITIONS: Record<LockState, Partial<Record<LockEvent, LockState>>> = {
  held: { ...HELD, renew: 'renewing' },
  renewing: { ...HELD, confirm: 'held', retry: 'held', forbid: 'unrenewable' },
  /** The lock lasts until it expires. */
  unrenewable: HELD,
  acknowledging: { ...NOT_LOST, confirm: 'ended', interrupt: 'interrupted' },
  /** Waits until the partition has a leader with no request in flight. */
  interrupted: { ...NOT_LOST, renew: 'reclaiming', retry: 'interrupted' },
  reclaiming: { ...NOT_LOST, confirm: 'verifying', retry: 'interrupted' },
  verifying: { ...NOT_LOST, confirm: 'held', retry: 'interrupted' },
  /** Another member may have the record, or this one may get it again. */
  lost: ALWAYS,
  ended: {},
}

/** What the application sees of a lock. */
export interface Lock {
  /** The latest delivery of the record. */
  readonly record: ShareRecord
  readonly isLost: boolean
  /** The error of the last renewal or acknowledgement, if that has failed. */
  readonly error: ClientError | undefined
}

export class KeptLock implements Lock {
  record: ShareRecord
  error: ClientError | undefined = undefined
  /** When the lock ends, or would have ended with its leader, on the monotonic clock. */
  endMs: number
  /** The leader and the earliest time of an attempt to reclaim the lock. */
  nodeId = -1
  retryAtMs = 0
  #state: LockState = 'held'
  #version = 0
  #changed: PromiseWithResolvers<void> | undefined = undefined

  constructor(record: ShareRecord, endMs: number) {
    this.record = record
    this.endMs = endMs
  }

  get state(): LockState {
    return this.#state
  }

  /** Counts the transitions. A response applies only if there was none since its request. */
  get version(): number {
    return this.#version
  }

  get isLost(): boolean {
    return this.#state === 'lost' || this.#state === 'ended'
  }

  get isBeingReclaimed(): boolean {
    const state = this.#state
    return state === 'interrupted' || state === 'reclaiming' || state === 'verifying'
  }

  /** Resolves after the next transition. */
  get changed(): Promise<void> {
    return (this.#changed ??= Promise.withResolvers()).promise
  }

  /** The only way to change the state. Returns false if the state ignores the event. */
  apply(event: LockEvent): boolean {
    const next = TRANSITIONS[this.#state][event]
    if (next === undefined) return false
    this.#state = next
    this.#version++
    this.#changed?.resolve()
    this.#changed = undefined
    return true
  }
}
