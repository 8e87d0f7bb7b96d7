import type { Address, Doors, Random, Uuid } from '@samsa/base'
import { NodeCompute, NodeNet } from '@samsa/base/node'
import { formatNode, type Interceptor, type RunningNode, startNode } from '@samsa/broker'
import { fetchApi, type FetchRequest } from '@samsa/protocol'
import { checkedConfig } from '../config.ts'
import { isOfNode } from './faults/client-ids.ts'
import type { Places } from './places.ts'
import { randomOf, type Settings } from './settings.ts'
import type { Storage } from './storage.ts'

/** Caps the fetch wait, because closing a consumer waits for its last fetch: 5 s with kafkajs's default. */
const FETCH_WAIT_MS_MAX = 100

export interface NodeLivesOptions {
  readonly id: number
  readonly settings: Settings
  readonly places: Places
  readonly storage: Storage
}

/** A node that can be restarted any number of times with the same files and port. */
export class NodeLives {
  readonly id: number
  readonly #options: NodeLivesOptions
  readonly #random: Random
  #clusterId: string | undefined
  #isStarting: boolean
  #running: RunningNode | undefined
  /** Serialises starts and stops. */
  #changing: Promise<unknown>

  constructor(options: NodeLivesOptions) {
    const { id, settings } = options
    this.id = id
    this.#options = options
    this.#random = randomOf(settings.options.seed, id)
    this.#clusterId = undefined
    this.#isStarting = false
    this.#running = undefined
    this.#changing = Promise.resolve()
  }

  /** The address for the internal client, which needs no authentication. */
  get address(): Address {
    return this.#options.places.plainAddressOf(this.id)
  }

  /** The address for the test's clients. */
  get clientAddress(): Address {
    return this.#options.places.addressOf(this.id)
  }

  /** Undefined while the node is stopped. */
  get running(): RunningNode | undefined {
    return this.#running
  }

  get isStarting(): boolean {
    return this.#isStarting
  }

  /** The node's log directory, if the test set the `directory` option. */
  get keptFolder(): string | undefined {
    const { settings, storage } = this.#options
    return settings.options.directory === undefined ? undefined : storage.directory
  }

  /** Generates the ID for a new cluster. */
  drawClusterId(): Uuid {
    return this.#random.uuid()
  }

  /**
   * Starts the node unless it is running. New storage is formatted with `clusterId`. A stop in progress finishes
   * first.
   */
  begin(signal: AbortSignal, clusterId?: string): Promise<void> {
    return this.#next(async () => {
      if (this.#running !== undefined) return
      this.#clusterId = clusterId ?? this.#clusterId
      this.#isStarting = true
      try {
        this.#running = await this.#start(signal)
      } finally {
        this.#isStarting = false
      }
    })
  }

  /** Stops the node with `end` if it is running. A start in progress finishes first. */
  end(end: (running: RunningNode) => Promise<void>): Promise<void> {
    return this.#next(async () => {
      const running = this.#running
      if (running === undefined) return
      this.#running = undefined
      this.#options.settings.faults.drop(this.id)
      await end(running)
      this.#options.storage.close()
    })
  }

  #next(change: () => Promise<void>): Promise<void> {
    const changed = this.#changing.then(change, change)
    this.#changing = changed.catch(() => {})
    return changed
  }

  async #start(signal: AbortSignal): Promise<RunningNode> {
    const { places, settings, storage } = this.#options
    const { clock, logger, options, tools } = settings
    const doors: Doors = {
      clock,
      random: this.#random,
      disk: storage.open(),
      net: new NodeNet({ holdsProcess: false }),
      // No worker threads: compute tasks run on the event loop.
      compute: new NodeCompute(),
    }
    try {
      const properties = places.propertiesOf(this.id, storage.directory)
      const config = checkedConfig(properties, options.configs ?? {})
      const formatted = await doors.disk.status(`${storage.directory}/meta.properties`)
      if (formatted === undefined)
        await formatNode({ config, doors, tools, clusterId: this.#clusterId })
      const intercept = this.#interceptor()
      const node = await startNode({ config, doors, tools, logger, intercept, signal })
      places.keep(this.id, node.addresses)
      return node
    } catch (error) {
      storage.close()
      throw error
    }
  }

  #interceptor(): Interceptor {
    const strike = this.#options.settings.faults.interceptorOf(this.id)
    return (request, admit) => {
      const isOfClient = !isOfNode(request.clientId)
      if (request.api === fetchApi && isOfClient) shortenWait(request.body as FetchRequest)
      return strike(request, admit)
    }
  }
}

/** `maxWaitMs` is only an upper bound, so responding earlier is valid. */
function shortenWait(request: FetchRequest): void {
  request.maxWaitMs = Math.min(request.maxWaitMs, FETCH_WAIT_MS_MAX)
}
