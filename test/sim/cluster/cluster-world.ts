import { type LogFields, type Logger, type LogLevel, silentLogger } from '@samsa/base'
import { Admin, ClientError } from '@samsa/client'
import { type Prng, Simulation, type SimulationSettings } from '@samsa/testkit'
import type { Operation } from '@samsa/testkit/history'
import { ClientLife, type ClientPlace, ClusterClient, type Work } from './cluster-client.ts'
import { ClusterNode, configOf, nameOf } from './cluster-node.ts'
import { ClusterView } from './cluster-view.ts'

export interface ClusterWorldOptions {
  readonly seed: number
  readonly nodes: number
  /** Nothing happens but what operators do, and no client may notice that. */
  readonly isCalm?: boolean
  /** Partitions move between the nodes all the while. */
  readonly hasMoves?: boolean
  readonly settings?: Partial<SimulationSettings>
  /** Further lines of each node's configuration. */
  readonly properties?: readonly string[]
  /** Those of one node. */
  readonly ownProperties?: (id: number) => readonly string[]
  /** Told what happens, for whoever looks into a seed. */
  readonly say?: ((line: string) => void) | undefined
}

const LOOK_AGAIN_MS = 100
/** A broker whose connection to the controller has gone silent forwards nothing until that times out. */
const FORWARDED_MS_MAX = 90_000

/** Whole nodes on simulated hosts, clients around them, and all that those were told. */
export class ClusterWorld {
  readonly simulation: Simulation
  readonly random: Prng
  readonly nodes: readonly ClusterNode[]
  readonly history: Operation[]
  readonly view: ClusterView
  /** Of somebody whom no fault reaches. */
  readonly operator: ClientLife
  readonly admin: Admin
  /** How often each fault struck, and each rare thing was seen. */
  readonly seen: Map<string, number>
  readonly isCalm: boolean
  readonly hasMoves: boolean
  /** Called with each operation as it is recorded. */
  onOperation: ((operation: Operation) => void) | undefined
  readonly #say: ((line: string) => void) | undefined

  constructor({
    hasMoves = false,
    isCalm = false,
    nodes,
    ownProperties = () => [],
    properties = [],
    say,
    seed,
    settings = {},
  }: ClusterWorldOptions) {
    this.simulation = new Simulation({ seed, settings })
    this.random = this.simulation.random('faults')
    this.history = []
    this.seen = new Map()
    this.isCalm = isCalm
    this.hasMoves = hasMoves
    this.onOperation = undefined
    this.#say = say
    this.nodes = Array.from({ length: nodes }, (_, index) => {
      const host = this.simulation.host(nameOf(index + 1))
      const config = configOf(index + 1, nodes, [...properties, ...ownProperties(index + 1)])
      return new ClusterNode(index + 1, host, config, this.#loggerOf(host.name), (node, error) =>
        this.fail(new Error(`${node.name}: ${error.message}`, { cause: error })),
      )
    })
    this.operator = new ClientLife('operator', this.#placeOf('operator'))
    this.admin = new Admin(this.operator.options)
    this.view = new ClusterView(this.simulation.host('operator'))
  }

  client(name: string, work: Work): ClusterClient {
    return new ClusterClient(this.#placeOf(name), work)
  }

  after(ms: number, run: () => void): void {
    this.simulation.after(ms, run)
  }

  fail(error: Error): void {
    this.simulation.fail(error)
  }

  saw(what: string): void {
    this.seen.set(what, (this.seen.get(what) ?? 0) + 1)
  }

  tell(what: string): void {
    this.#say?.(`${(this.simulation.nowMs / 1000).toFixed(3).padStart(8)} ${what}`)
  }

  /** Waits for `missing` to name nothing any more; throws what it named last when that takes longer. */
  async eventually(
    what: string,
    withinMs: number,
    missing: () => string | undefined | Promise<string | undefined>,
  ): Promise<void> {
    const endMs = this.simulation.nowMs + withinMs
    for (;;) {
      const left = await missing()
      if (left === undefined) return
      if (this.simulation.nowMs >= endMs) throw new Error(`${what}: not in ${withinMs} ms; ${left}`)
      await this.operator.pass(LOOK_AGAIN_MS)
    }
  }

  /** All nodes serve, and say of all partitions that they have a leader and all replicas in sync. */
  async whole(when: string, withinMs: number): Promise<void> {
    await this.eventually(`the cluster is whole ${when}`, withinMs, async () => {
      for (const node of this.nodes) {
        const missing = node.running === undefined ? `${node.name} does not serve` : undefined
        const found = missing ?? (await this.view.whatIsMissing(node))
        if (found !== undefined) return found
      }
      return undefined
    })
  }

  /** The node that leads the metadata quorum; undefined where nobody says so. */
  async activeController(): Promise<ClusterNode | undefined> {
    let leaderId = -1
    await this.eventually('the quorum is described', FORWARDED_MS_MAX, async () => {
      try {
        ;({ leaderId } = await this.admin.describeQuorum())
        return undefined
      } catch (error) {
        if (!(error instanceof ClientError) || error.code !== 'CLIENT_TIMED_OUT') throw error
        this.saw('DescribeQuorum times out in a whole cluster')
        return error.message
      }
    })
    return this.nodes.find(({ id }) => id === leaderId)
  }

  /** Ends the operator's connections. */
  close(): void {
    this.view.close()
    this.admin.close()
  }

  #placeOf(name: string): ClientPlace {
    return {
      host: this.simulation.host(name),
      random: this.simulation.random(`client/${name}`),
      brokers: this.nodes.map((node) => node.name),
      nowMs: () => this.simulation.nowMs,
      record: (operation) => {
        this.history.push(operation)
        this.onOperation?.(operation)
      },
      fail: (error) => this.fail(new Error(`${name}: ${error.message}`, { cause: error })),
    }
  }

  #loggerOf(node: string): Logger {
    if (this.#say === undefined) return silentLogger
    return toldBy((level, message, fields) =>
      this.tell(`${node} ${level}: ${message} ${JSON.stringify(fields ?? {})}`),
    )
  }
}

function toldBy(log: (level: LogLevel, message: string, fields?: LogFields) => void): Logger {
  const logger: Logger = {
    isEnabled: (level) => level !== 'debug' && level !== 'trace',
    log(level, message, fields) {
      if (logger.isEnabled(level)) log(level, message, fields)
    },
    child: () => logger,
    atLevel: () => logger,
  }
  return logger
}
