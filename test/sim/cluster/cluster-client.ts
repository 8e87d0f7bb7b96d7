import type { Address, Doors } from '@samsa/base'
import type { ProducerOptions } from '@samsa/client'
import type { Operation } from '@samsa/testkit/history'
import type { Prng, SimHost } from '@samsa/testkit'
import { simulatedTools } from '../support/simulated-node.ts'

/** What a test client needs from the cluster and from the test run. */
export interface LifePlace {
  readonly random: Prng
  /** Bootstrap servers. */
  readonly bootstrap: readonly Address[]
  /** The current time on a clock that all clients and nodes of the run share. */
  readonly nowMs: () => number
  readonly record: (operation: Operation) => void
}

/** The environment of a test client in a simulation. */
export interface ClientPlace extends LifePlace {
  readonly host: SimHost
  /** Ends the run with an error that no client should ever get. */
  fail(error: Error): void
}

/** One incarnation of a test client. It ends when its host is killed. */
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

/** A client's workload: runs until `isOver` is set, then closes its resources. */
export type Work = (life: ClientLife) => Promise<void>

/** A test client that can crash and restart as a new incarnation. */
export class ClusterClient {
  readonly #place: ClientPlace
  readonly #work: Work
  #life: ClientLife
  #lives: number
  #working: Promise<void>
  /** Resolves when the crashed client has restarted; undefined while it is running. */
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

  /** Kills the client and restarts it after `downMs`. */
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

  /** Stops the workload and resolves when it has finished. The client must not be crashed after this call. */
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
