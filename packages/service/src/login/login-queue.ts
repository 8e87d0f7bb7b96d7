import type { Clock } from '@samsa/base'
import { LoginError } from './login-error.ts'

const RUNNING_MAX = 8
const WAITING_MAX = 2048
const WAITING_PER_ADDRESS_MAX = 256
const WAIT_MS_MAX = 10_000
/** A failed login blocks one of the concurrent login slots this long, which limits bad passwords to 32 a second. */
const FAILURE_PAUSE_MS = 250

/** Limits concurrent Kafka logins with credentials that are not cached. Serves client addresses round-robin. */
export class LoginQueue {
  readonly #clock: Clock
  readonly #waiting = new Map<string, (() => void)[]>()
  #waitingCount = 0
  #running = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Runs a Kafka login once a slot is free. Rejects with `LoginError` if the queue is full or too slow. */
  async run(address: string, logIn: () => Promise<void>): Promise<void> {
    const startMs = this.#clock.monotonicMs()
    if (this.#running < RUNNING_MAX) this.#running++
    else await this.#wait(address)
    if (this.#clock.monotonicMs() - startMs > WAIT_MS_MAX) {
      this.#startNext()
      throw overloaded()
    }
    try {
      await logIn()
    } catch (error) {
      this.#clock.setTimer(FAILURE_PAUSE_MS, () => this.#startNext())
      throw error
    }
    this.#startNext()
  }

  #wait(address: string): Promise<void> {
    const queue = this.#waiting.get(address) ?? []
    if (queue.length >= WAITING_PER_ADDRESS_MAX || this.#waitingCount >= WAITING_MAX)
      throw overloaded()
    this.#waiting.set(address, queue)
    this.#waitingCount++
    return new Promise((resolve) => queue.push(resolve))
  }

  #startNext(): void {
    const [first] = this.#waiting
    if (first === undefined) return void this.#running--
    const [address, queue] = first
    this.#waitingCount--
    queue.shift()!()
    this.#waiting.delete(address)
    if (queue.length > 0) this.#waiting.set(address, queue)
  }
}

function overloaded(): LoginError {
  return new LoginError('unavailable', 'Too many logins are waiting for Kafka. Retry later.')
}
