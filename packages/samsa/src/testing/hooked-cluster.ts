/**
 * The test cluster behind `faultTest`. That function is in a script of its own, with its own copies of the ground
 * packages, so only plain values and promises cross this interface.
 */
import { type Admission, CLOSE_CONNECTION, Completion, NO_RESPONSE } from '@samsa/base'
import { NodeClock } from '@samsa/base/node'
import type { Interceptor } from '@samsa/broker'
import type { BatchTools } from '@samsa/protocol'
import type * as api from '../../types/testing.d.ts'
import { Faults } from './faults/faults.ts'
import { resolveSettings } from './settings.ts'
import { startWithSettings } from './start-kafka.ts'

export interface HookedRequest {
  readonly nodeId: number
  readonly apiName: string
  readonly version: number
  readonly clientId: string | null
  readonly connection: { readonly isOpen: boolean }
  readonly body: unknown
}

/** A response, no response (as for acks=0), or the closing of the connection. */
export type Reply = object | 'none' | 'close'

/**
 * Decides the reply to a request, or returns undefined to leave the request alone. `handle` passes the request to
 * the broker; its promise may never settle if the node is killed. The connection's later requests wait until the hook
 * has called `handle` or has replied.
 */
export type RequestHook = (
  request: HookedRequest,
  handle: () => Promise<Reply>,
) => Promise<Reply> | undefined

export interface HookedCluster {
  readonly kafka: api.TestKafka
  readonly tools: BatchTools
  /** Moves the nodes' wall clock forward. Sessions and other timers use the monotonic clock, and are not affected. */
  advanceWallClock(ms: number): void
}

class AdjustableClock extends NodeClock {
  aheadMs: number = 0

  override wallMs(): number {
    return super.wallMs() + this.aheadMs
  }
}

class HookedFaults extends Faults {
  readonly #hook: RequestHook
  /** How often each node has stopped. A request that was held across a stop must not reach the stopped broker. */
  readonly #stops = new Map<number, number>()
  /**
   * For each connection, resolves when its latest request has reached the broker, or with false if that request was
   * lost. The broker itself lets a Produce start before the previous one has taken effect.
   */
  readonly #held = new WeakMap<object, Promise<boolean>>()

  constructor(clock: NodeClock, nodeIds: readonly number[], hook: RequestHook) {
    super(clock, nodeIds)
    this.#hook = hook
  }

  override drop(nodeId: number): void {
    this.#stops.set(nodeId, (this.#stops.get(nodeId) ?? 0) + 1)
  }

  override interceptorOf(nodeId: number): Interceptor {
    return ({ api: { name }, version, clientId, connection, body }, admit) => {
      const stops = this.#stops.get(nodeId)
      const effect = new Completion<void>()
      const response = new Completion<unknown>()
      const held = this.#held.get(connection)
      const turn = Promise.withResolvers<boolean>()
      let isAdmitted = false
      const handle = async (): Promise<Reply> => {
        if (this.#stops.get(nodeId) !== stops) return 'close'
        const admission = admit()
        isAdmitted = true
        turn.resolve(true)
        return toReply(admission, effect)
      }
      const runHook = (): Promise<Reply> | undefined =>
        this.#hook({ nodeId, apiName: name, version, clientId, connection, body }, handle)
      const replied =
        held?.then((isOpen) => (isOpen ? (runHook() ?? handle()) : 'close')) ?? runHook()
      if (replied === undefined) return admit()
      this.#held.set(connection, turn.promise)
      const respond = (reply: Reply): void => {
        turn.resolve(reply !== 'close')
        if (!isAdmitted) effect.resolve()
        response.resolve(
          reply === 'close' ? CLOSE_CONNECTION : reply === 'none' ? NO_RESPONSE : reply,
        )
      }
      replied.then(respond, () => respond('close'))
      return { effect, response }
    }
  }
}

/** Waits for the broker's response, and settles `effect` as soon as the request has taken effect. */
async function toReply(admission: Admission<unknown>, effect: Completion<void>): Promise<Reply> {
  const settle = (): void => effect.resolve()
  if (admission.effect === undefined) settle()
  else admission.effect.whenSettled(settle, settle)
  const { response } = admission
  const result: unknown =
    response instanceof Completion
      ? await new Promise((resolve) =>
          response.whenSettled(resolve, () => resolve(CLOSE_CONNECTION)),
        )
      : response
  if (result === NO_RESPONSE) return 'none'
  return result === CLOSE_CONNECTION ? 'close' : (result as object)
}

export async function startHookedCluster(
  options: api.KafkaOptions,
  hook: RequestHook,
): Promise<HookedCluster> {
  const settings = resolveSettings(options)
  const clock = new AdjustableClock({ holdsProcess: false })
  const faults = new HookedFaults(clock, settings.ids, hook)
  return {
    kafka: await startWithSettings({ ...settings, clock, faults }),
    tools: settings.tools,
    advanceWallClock: (ms) => void (clock.aheadMs += ms),
  }
}
