import { type Admission, Completion } from '@samsa/base'
import type { SharedServices } from '../handlers/services.ts'

/** Longest time a request or response is delayed while the logs of new partitions are opened. */
export const OPENING_WAIT_MS_MAX = 5000

export interface OpeningWait<Response> {
  readonly services: Pick<SharedServices, 'clock' | 'replicas'>
  /** The request's timeout, counted from now. */
  readonly timeoutMs: number
  /** Returns the topics for which the response reports new partitions. */
  readonly createdTopics: (response: Response) => readonly string[]
}

/**
 * Delays the response to a topic or partition creation until the new partitions that this node leads are open. The
 * client's first requests to them are then served without delay.
 *
 * The creation is already committed, so the response is sent unchanged even if a log cannot be opened, if
 * the topic is deleted, or if the timeout expires. As in Apache Kafka, the connection's next request waits too.
 */
export function respondOnceOpen<Response>(
  admission: Admission<Response>,
  { services, timeoutMs, createdTopics }: OpeningWait<Response>,
): Admission<Response> {
  if (!(admission.response instanceof Completion)) return admission
  const { clock, replicas } = services
  const deadlineMs = clock.monotonicMs() + Math.min(timeoutMs, OPENING_WAIT_MS_MAX)
  const effect = new Completion<void>()
  const response = new Completion<Response>()
  const fail = (error: Error): void => {
    effect.reject(error)
    response.reject(error)
  }
  const decided = (decision: Response): void => {
    const settle = (): void => {
      effect.resolve()
      response.resolve(decision)
    }
    const opened = replicas.whenOpened(createdTopics(decision), deadlineMs)
    if (opened === undefined) settle()
    else opened.whenSettled(settle, fail)
  }
  admission.response.whenSettled(decided, fail)
  return { effect, response }
}
