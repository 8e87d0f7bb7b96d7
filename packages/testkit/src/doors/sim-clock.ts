import { assert, type Clock, type Timer } from '@samsa/base'

import { Phase, type SimEvent } from './event-queue.ts'
import type { Prng } from './prng.ts'
import type { SimProcess } from './sim-process.ts'
import type { SimWorld } from './sim-world.ts'

const DELAY_MS_MAX = 2 ** 31 - 1
const PREEMPTION_US = 3000

class SimTimer implements Timer {
  event: SimEvent | undefined = undefined

  cancel(): void {
    if (this.event !== undefined) this.event.run = undefined
    this.event = undefined
  }
}

/** The virtual clock of one simulated process. Its monotonic time starts near 0 when the process starts. */
export class SimClock implements Clock {
  readonly #process: SimProcess
  readonly #simulation: SimWorld
  readonly #random: Prng
  readonly #startUs: number

  constructor(process: SimProcess) {
    this.#process = process
    this.#simulation = process.simulation
    this.#random = process.simulation.random(`clock/${process.host.name}/${process.incarnation}`)
    this.#startUs = process.simulation.nowUs
  }

  wallMs(): number {
    this.#simulation.spendUs(1)
    const { settings, nowMs } = this.#simulation
    const wallMs = Math.floor(settings.startWallMs + nowMs + this.#process.host.wallOffsetMs)
    this.#process.record('clock.wallMs', wallMs >>> 0)
    return wallMs
  }

  monotonicMs(): number {
    this.#simulation.spendUs(1)
    const us = this.#simulation.nowUs - this.#startUs
    this.#process.record('clock.monotonicMs', us >>> 0)
    return us / 1000
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    assert(delayMs >= 0 && delayMs <= DELAY_MS_MAX, `timer delay of ${delayMs} ms is out of range`)
    const latenessUs = this.#random.integer(this.#simulation.settings.timerLatenessUsMax + 1)
    const delayUs = Math.ceil(delayMs * 1000) + latenessUs
    this.#process.record('clock.setTimer', delayUs >>> 0)
    const timer = new SimTimer()
    timer.event = this.#simulation.schedule(delayUs, Phase.timer, this.#process, () => {
      timer.event = undefined
      this.#process.record('clock.timer', delayUs >>> 0)
      callback()
    })
    const { preemptionChance } = this.#simulation.settings
    if (this.#random.chance(preemptionChance)) this.#simulation.spendUs(PREEMPTION_US)
    return timer
  }

  endOfTurn(callback: () => void): void {
    this.#process.record('clock.endOfTurn', 0)
    this.#simulation.schedule(0, Phase.afterIo, this.#process, callback)
  }

  afterIo(callback: () => void): void {
    this.#process.record('clock.afterIo', 0)
    this.#simulation.schedule(0, Phase.afterIo, this.#process, callback)
  }
}
