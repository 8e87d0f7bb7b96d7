import { type Address, assert, createMetrics, type Logger, silentLogger } from '@samsa/base'
import { Admin, ClientError, Producer } from '@samsa/client'
import {
  CLUSTER,
  diesByChance,
  interceptedApi,
  type Kind,
  type KubeApi,
  MemoryApi,
  MortalOperator,
  podKind,
  type Stage,
} from '@samsa/operator/test-support'
import { keepGuardsInstalled, Simulation } from '@samsa/testkit'
import { checkHistory, describe, type Operation } from '@samsa/testkit/history'
import { ClusterClient, type ClientWorkload } from '../cluster/cluster-client.ts'
import { BATCH_BYTES_MAX, PARTITIONS, producerWorkload, TOPIC } from '../cluster/producing.ts'
import { auditWorkload, tailingWorkload } from '../cluster/reading.ts'
import { simulatedTools } from '../support/simulated-node.ts'
import { SimulationBridge } from './simulation-bridge.ts'
import { PodBalancer } from './pod-balancer.ts'
import { PodNodes } from './pod-nodes.ts'
import { PodTopicOperator } from './pod-topic-operator.ts'
import { SlowWorkers } from './slow-workers.ts'

const NAMESPACE = 'kafka'
const PROBE_MS = 500
const WAIT_MS_MAX = 180_000
const RUN_MS_MAX = 3_600_000
const PAUSE_MS_MAX = 2000
const SHOWN_MAX = 5
const LIMITS = { connectMsMax: 2000, requestMsMax: 5000, operationMsMax: 5000 } as const

/**
 * A simulated test environment: an in-memory Kubernetes API server, real Samsa nodes, and an operator that is
 * killed at API calls chosen by the seed.
 */
export class OperatorWorld {
  readonly stage: Stage
  readonly nodes: PodNodes
  readonly balancer: PodBalancer
  readonly operator: MortalOperator
  readonly workers: SlowWorkers
  readonly topicOperator: PodTopicOperator
  readonly api: MemoryApi
  /** Runs before an operator deletes an object. */
  beforeDeletion: (kind: Kind, name: string) => Promise<void> = async () => {}
  /** Receives the operators' log lines. */
  onLog: Logger['log'] = () => {}
  readonly #simulation: Simulation
  readonly #bridge: SimulationBridge

  private constructor(simulation: Simulation) {
    const { clock, net, random } = simulation.host('operator').doors
    const bridge = new SimulationBridge(simulation, clock)
    const api = new MemoryApi(bridge.clock)
    const logger: Logger = { ...silentLogger, log: (...line) => this.onLog(...line) }
    const observed: KubeApi = {
      ...interceptedApi(api, () => {}),
      delete: (kind, name) =>
        this.beforeDeletion(kind, name.name).then(() => api.delete(kind, name)),
    }
    const connect = (bootstrap: readonly Address[]): Admin =>
      bridge.client(new Admin({ clock, net, random, ...LIMITS, bootstrap, clientId: 'operator' }))
    const context = {
      api: observed,
      clock: bridge.clock,
      random,
      logger,
      metrics: createMetrics(),
    }
    this.#simulation = simulation
    this.#bridge = bridge
    this.api = api
    this.nodes = new PodNodes(simulation, bridge, api)
    this.balancer = new PodBalancer(simulation, bridge, api, () => this.#bootstrap())
    this.workers = new SlowWorkers(bridge.clock)
    this.topicOperator = new PodTopicOperator(context, api, () => connect(this.#bootstrap()))
    this.operator = new MortalOperator(context, NAMESPACE, connect, (method, url, ...rest) =>
      (url.includes('-connect-api.') ? this.workers : this.balancer).send(method, url, ...rest),
    )
    this.operator.killPolicy = diesByChance(simulation.seed)
    const until: Stage['until'] = (what, holds) => this.until(what, holds)
    this.stage = { api, namespace: NAMESPACE, until, valuesOf: async () => [] }
  }

  static run(seed: number, play: (world: OperatorWorld) => Promise<void>): Promise<void> {
    const world = new OperatorWorld(new Simulation({ seed }))
    const runToEnd = async (): Promise<void> => {
      await play(world)
      await world.operator.stop()
      assert(
        world.nodes.errors.length === 0,
        `nodes logged errors: ${world.nodes.errors.join('; ')}`,
      )
    }
    const removeGuards = keepGuardsInstalled()
    return world.#bridge.complete(runToEnd(), RUN_MS_MAX).finally(removeGuards)
  }

  get nowMs(): number {
    return this.#simulation.nowMs
  }

  /** Waits until the condition is true. Simulated pods start, stop and become ready only during this call. */
  async until(
    what: string,
    holds: () => Promise<boolean>,
    withinMs: number = WAIT_MS_MAX,
  ): Promise<void> {
    const simulation = this.#simulation
    const endMs = simulation.nowMs + withinMs
    do {
      if (simulation.nowMs > endMs) throw simulation.error(`timed out waiting until ${what}`)
      await this.nodes.step()
      await this.balancer.step()
      this.topicOperator.step()
      await new Promise<void>((resolve) => void this.#bridge.clock.setTimer(PROBE_MS, resolve))
    } while (!(await holds()))
  }

  /** Runs the callback with a new admin client that bootstraps from the current brokers. */
  async withAdmin<Result>(request: (admin: Admin) => Promise<Result>): Promise<Result> {
    const { clock, net, random } = this.#simulation.host('admin').doors
    const admin = new Admin({ clock, net, random, bootstrap: this.#bootstrap(), clientId: 'test' })
    return this.#bridge.out(request(admin).finally(() => admin.close()))
  }

  /** Like `withAdmin`, but soon gives up with undefined if the cluster is down. */
  async tryAdmin<Result>(request: (admin: Admin) => Promise<Result>): Promise<Result | undefined> {
    if (this.#bootstrap().length === 0) return undefined
    return this.withAdmin((admin) => {
      this.#bridge.clock.setTimer(PROBE_MS, () => admin.close())
      return request(admin)
    }).catch((error: unknown) => {
      if (error instanceof ClientError) return undefined
      throw error
    })
  }

  /** Creates a topic with these replicas, and writes one record of the given size to each partition. */
  async fillTopic(topic: string, assignment: number[][], sizeBytes: number): Promise<void> {
    await this.withAdmin((admin) => admin.createTopic({ name: topic, assignment }))
    const { doors } = this.#simulation.host('admin')
    const options = { ...doors, bootstrap: this.#bootstrap(), clientId: 'test' }
    const producer = new Producer({ ...options, tools: simulatedTools() })
    const value = new Uint8Array(sizeBytes)
    const sent = producer.sendAll(assignment.map((_, partition) => ({ topic, partition, value })))
    await this.#bridge.out(sent.finally(() => producer.abort()))
  }

  /**
   * Produces to and consumes from a new topic with three replicas while the callback runs. Returns the anomalies
   * that the history checker finds.
   */
  async anomaliesUnderLoad(act: () => Promise<void>): Promise<readonly string[]> {
    const configs = { 'max.message.bytes': String(BATCH_BYTES_MAX) }
    const topic = { name: TOPIC, partitions: PARTITIONS, replicationFactor: 3, configs }
    await this.withAdmin((admin) => admin.createTopic(topic))
    const history: Operation[] = []
    const clientOf = (name: string, work: ClientWorkload): ClusterClient => {
      const simulation = this.#simulation
      const place = {
        host: simulation.host(name),
        random: simulation.random(name),
        bootstrap: this.#bootstrap(),
        nowMs: () => simulation.nowMs,
        record: (operation: Operation) => void history.push(operation),
        fail: (error: Error) => simulation.fail(error),
      }
      return new ClusterClient(place, work)
    }
    const writing = producerWorkload(-1, () => {}, PAUSE_MS_MAX)
    const clients = [clientOf('producer', writing), clientOf('reader', tailingWorkload)]
    await act()
    for (const client of clients) await this.#bridge.out(client.finish())
    await this.#bridge.out(clientOf('auditor', auditWorkload).finish())
    const report = checkHistory(history)
    assert(report.figures.keptRecords > 0, 'no records were written')
    return describe(report, (place) => history[place], SHOWN_MAX)
  }

  #bootstrap(): Address[] {
    return this.api
      .all(podKind)
      .filter(({ metadata }) => metadata.labels?.['strimzi.io/broker-role'] === 'true')
      .map(({ metadata }) => `${metadata.name}.${CLUSTER}-kafka-brokers.${NAMESPACE}.svc`)
      .map((host) => ({ host, port: 9092 }))
  }
}
