import type { EventOwner, Phase, SimEvent } from './event-queue.ts'
import type { Prng } from './prng.ts'
import type { SimulationSettings } from './simulation-options.ts'
import type { Trace } from './trace.ts'

/** What a simulation provides to its hosts, disks and network: virtual time, randomness and the I/O trace. */
export interface SimWorld {
  readonly settings: SimulationSettings
  readonly trace: Trace
  /** Virtual time since the simulation began. */
  readonly nowMs: number
  readonly nowUs: number
  /** Returns an independent random number stream with the given name. */
  random(name: string): Prng
  /** Advances virtual time without running other events, to simulate time spent in the current one. */
  spendUs(us: number): void
  /**
   * Schedules a callback after a delay in virtual time. It never runs synchronously, and is dropped if the
   * simulated process that owns it dies.
   */
  schedule(delayUs: number, phase: Phase, owner: EventOwner | undefined, run: () => void): SimEvent
}
