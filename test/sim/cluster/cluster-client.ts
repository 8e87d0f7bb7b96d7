import type { Address, Doors } from '@samsa/base'
import type { ProducerOptions } from '@samsa/client'
import type { Operation } from '@samsa/testkit/history'
import type { Prng, SimHost } from '@samsa/testkit'
import { simulatedTools } from '../support/simulated-node.ts'

/** What a test client needs from the cluster and from the test run. */
export interface ClientEnvironment {
  readonly random: Prng
  readonly bootstrap: readonly Address[]
  /** The current time on a clock that all clients and nodes of the run share. */
  readonly nowMs: () => number
  readonly record: (operation: Operation) => void
}

/** The environment of a test client in a simulation. */
export interface SimClientEnvironment extends ClientEnvironment {
  readonly host: SimHost
  /** Fails the simulation run. Called when a test client gets an error that no client should ever get. */
  fail(error: Error): void
}

/** One incarnation of a test client. It ends when its host is killed. */
export class ClientIncarnation {
  readonly name: string
  readonly random: Prng
  readonly options: ProducerOptions
  readonly nowMs: () => number
  readonly record: (operation: Operation) => void
  isOver: boolean

  constructor(name: string, { bootstrap, nowMs, random, record }: ClientEnvironment, doors: Doors) {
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

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.options.clock.setTimer(ms, resolve))
  }
}

/** A client's workload: runs until `isOver` is set, then closes its resources. */
export type ClientWorkload = (incarnation: ClientIncarnation) => Promise<void>

/** A test client that can crash and restart as a new incarnation. */
export class ClusterClient {
  readonly #environment: SimClientEnvironment
  readonly #work: ClientWorkload
  #incarnation: ClientIncarnation
  #incarnations: number
  #working: Promise<void>
  /** Resolves when the crashed client has restarted; undefined while it is running. */
  #restarting: Promise<void> | undefined

  constructor(environment: SimClientEnvironment, work: ClientWorkload) {
    this.#environment = environment
    this.#work = work
    this.#incarnations = 0
    this.#restarting = undefined
    this.#incarnation = this.#newIncarnation()
    this.#working = this.#begin()
  }

  get name(): string {
    return this.#environment.host.name
  }

  /** Kills the client and restarts it after `downMs`. */
  crash(downMs: number, later: (ms: number, run: () => void) => void): void {
    const { host } = this.#environment
    if (host.state !== 'running') return
    host.kill('process')
    this.#restarting = new Promise((resolve) => {
      later(downMs, () => {
        host.restart()
        this.#incarnation = this.#newIncarnation()
        this.#working = this.#begin()
        this.#restarting = undefined
        resolve()
      })
    })
  }

  /**
   * Stops the test client's workload and resolves when it has finished. Do not simulate a crash of the client after
   * this call.
   */
  async finish(): Promise<void> {
    await this.#restarting
    this.#incarnation.isOver = true
    await this.#working
  }

  #newIncarnation(): ClientIncarnation {
    return new ClientIncarnation(
      `${this.name}.${this.#incarnations++}`,
      this.#environment,
      this.#environment.host.doors,
    )
  }

  #begin(): Promise<void> {
    const { process } = this.#environment.host
    return this.#work(this.#incarnation).catch((error: unknown) => {
      if (process.isAlive) this.#environment.fail(error as Error)
    })
  }
}
