import type { Address, Doors } from '@samsa/base'
import type { ProducerOptions } from '@samsa/client'
import type { Operation } from '@samsa/testkit/history'
import type { Prng, SimHost } from '@samsa/testkit'
import { simulatedTools } from '../support/simulated-node.ts'

/** What a client needs of the cluster and of the run that it takes part in. */
export interface LifePlace {
  readonly random: Prng
  /** Addresses to ask first. */
  readonly bootstrap: readonly Address[]
  /** Of the world, whoever looks at it. */
  readonly nowMs: () => number
  readonly record: (operation: Operation) => void
}

/** The same in a simulation. */
export interface ClientPlace extends LifePlace {
  readonly host: SimHost
  /** What no client may meet: the run is over. */
  fail(error: Error): void
}

/** One life of a client: dies with its host. */
export class ClientLife {
  readonly name: string
  readonly random: Prng
  readonly options: ProducerOptions
  readonly nowMs: () => number
  readonly record: (operation: Operation) => void
  isOver: boolean

  constructor(name: string, { bootstrap, nowMs, random, record }: LifePlace, doors: Doors) {
    const { clock, net, random: chance } = doors
    this.name = name
    this.random = random
    this.nowMs = nowMs
    this.record = record
    this.isOver = false
    this.options = {
      ...{ net, clock, random: chance, tools: simulatedTools(), clientId: name },
      bootstrap,
      connectMsMax: 2000,
      requestMsMax: 4000,
      operationMsMax: 20_000,
      metadataMsMax: 5000,
    }
  }

  pass(ms: number): Promise<void> {
    return new Promise((resolve) => void this.options.clock.setTimer(ms, resolve))
  }
}

/** Works until its life is over, then puts its things in order. */
export type Work = (life: ClientLife) => Promise<void>

/** A client that crashes and comes back as another one. */
export class ClusterClient {
  readonly #place: ClientPlace
  readonly #work: Work
  #life: ClientLife
  #lives: number
  #working: Promise<void>
  /** While it is down. */
  #returning: Promise<void> | undefined

  constructor(place: ClientPlace, work: Work) {
    this.#place = place
    this.#work = work
    this.#lives = 0
    this.#returning = undefined
    this.#life = this.#newLife()
    this.#working = this.#begin()
  }

  get name(): string {
    return this.#place.host.name
  }

  /** It is killed, and back after `downMs`. */
  crash(downMs: number, later: (ms: number, run: () => void) => void): void {
    const { host } = this.#place
    if (host.state !== 'running') return
    host.kill('process')
    this.#returning = new Promise((resolve) => {
      later(downMs, () => {
        host.restart()
        this.#life = this.#newLife()
        this.#working = this.#begin()
        this.#returning = undefined
        resolve()
      })
    })
  }

  /** Resolves when its last work is done. It must not crash any more. */
  async finish(): Promise<void> {
    await this.#returning
    this.#life.isOver = true
    await this.#working
  }

  #newLife(): ClientLife {
    return new ClientLife(`${this.name}.${this.#lives++}`, this.#place, this.#place.host.doors)
  }

  #begin(): Promise<void> {
    const { process } = this.#place.host
    return this.#work(this.#life).catch((error: unknown) => {
      if (process.isAlive) this.#place.fail(error as Error)
    })
  }
}
