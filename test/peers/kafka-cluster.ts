import { randomBytes } from 'node:crypto'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { freePorts } from '../support/free-ports.ts'
import { CLOSED, sendRequest } from '../support/schema-client.ts'
import { installKafka, type JvmOptions, type KafkaRelease } from './kafka.ts'
import { configureTier, installTieredKafka } from './kafka-tier.ts'
import { PeerProcess } from './peer-process.ts'
import { runProgram } from './run-program.ts'
import { formatSettings, HOST, writeConfig } from './settings.ts'

/** A node with many thousands of partitions needs minutes to recover. */
const START_MS_MAX = 600_000

export interface KafkaClusterOptions {
  /** One by default. */
  readonly nodeCount?: number
  /** The nodes' client ports; free ones by default. Each controller listens on the port after its node's. */
  readonly ports?: readonly number[]
  /** Server properties as `KEY=VALUE`. `{node}` stands for the node ID, and an empty value removes the key. */
  readonly config?: readonly string[]
  readonly jvm?: JvmOptions
  /** Enables tiered storage, into this folder. */
  readonly tier?: string
}

export interface KafkaNode {
  readonly id: number
  readonly port: number
  /** The address of the controller listener. */
  readonly controller: string
  readonly directory: string
  readonly dataDirectory: string
}

/** A new Apache Kafka cluster of combined nodes on loopback, with a dynamic KRaft quorum. Node IDs start at 1. */
export class KafkaCluster {
  readonly nodes: readonly KafkaNode[]
  readonly #kafka: KafkaRelease
  readonly #directory: string
  readonly #options: KafkaClusterOptions
  readonly #processes = new Map<number, PeerProcess>()

  private constructor(
    kafka: KafkaRelease,
    directory: string,
    ports: readonly number[],
    options: KafkaClusterOptions,
  ) {
    this.#kafka = kafka
    this.#directory = directory
    this.#options = options
    this.nodes = ports.map((port, index) => ({
      id: index + 1,
      port,
      controller: `${HOST}:${port + 1}`,
      directory: join(directory, `node${index + 1}`),
      dataDirectory: join(directory, `node${index + 1}`, 'data'),
    }))
  }

  /** Resolves once every node lists all brokers. The cluster owns `directory`, and `remove` deletes it. */
  static async start(directory: string, options: KafkaClusterOptions = {}): Promise<KafkaCluster> {
    const kafka = await (options.tier === undefined ? installKafka() : installTieredKafka())
    const ports = options.ports ?? (await freePorts(options.nodeCount ?? 1))
    const cluster = new KafkaCluster(kafka, directory, ports, options)
    try {
      await cluster.#format()
      await cluster.#launch(cluster.nodes)
      return cluster
    } catch (error) {
      await cluster.remove()
      throw error
    }
  }

  get bootstrap(): string {
    return this.nodes.map(({ port }) => `${HOST}:${port}`).join(',')
  }

  /** The PID of each node's latest process. */
  get pids(): number[] {
    return [...this.#processes.values()].map(({ pid }) => pid)
  }

  /** Kills the node if it runs, and starts it on its data. */
  async restart(id: number): Promise<void> {
    await this.killNode(id)
    await this.#launch([this.nodes[id - 1]!])
  }

  async killNode(id: number): Promise<void> {
    await this.#processes.get(id)?.kill()
  }

  async kill(): Promise<void> {
    await Promise.all(this.#processes.values().map((node) => node.kill()))
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.values().map((node) => node.stop()))
  }

  /** Kills the nodes, and deletes their data. */
  async remove(): Promise<void> {
    await this.kill()
    await rm(this.#directory, { recursive: true, force: true })
  }

  async #format(): Promise<void> {
    const voters = this.nodes.map(({ id, controller }) => `${id}@${controller}:${createUuid()}`)
    const quorum =
      voters.length === 1 ? '--standalone' : `--initial-controllers=${voters.join(',')}`
    const args = ['format', `--cluster-id=${createUuid()}`, quorum]
    const formatNode = async (node: KafkaNode): Promise<void> => {
      await mkdir(node.directory, { recursive: true })
      const file = writeConfig(node.directory, 'server.properties', this.#buildProperties(node))
      await runProgram(...this.#kafka.tool('kafka-storage', [...args, '--config', file]))
    }
    await Promise.all(this.nodes.map(formatNode))
  }

  #buildProperties({ id, port, controller, dataDirectory }: KafkaNode): readonly string[] {
    const replicas = Math.min(3, this.nodes.length)
    const minIsr = replicas === 3 ? 2 : 1
    const listeners = `PLAINTEXT://${HOST}:${port},CONTROLLER://${controller}`
    const overrides = (this.#options.config ?? []).map((line): [string, string] => {
      const at = line.indexOf('=')
      if (at < 1) throw new Error(`server property ${line}: expected KEY=VALUE`)
      return [line.slice(0, at), line.slice(at + 1).replaceAll('{node}', String(id))]
    })
    return formatSettings({
      'process.roles': 'broker,controller',
      'node.id': id,
      listeners,
      'advertised.listeners': listeners,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': this.nodes.map((node) => node.controller).join(','),
      'log.dirs': dataDirectory,
      'num.partitions': 1,
      'default.replication.factor': replicas,
      'min.insync.replicas': minIsr,
      'offsets.topic.replication.factor': replicas,
      'transaction.state.log.replication.factor': replicas,
      'transaction.state.log.min.isr': minIsr,
      'share.coordinator.state.topic.replication.factor': replicas,
      'share.coordinator.state.topic.min.isr': minIsr,
      'group.initial.rebalance.delay.ms': 0,
      ...(this.#options.tier === undefined ? {} : configureTier(this.#options.tier, replicas)),
      ...Object.fromEntries(overrides),
    })
  }

  /** Starts the nodes, and waits until every running node lists all running brokers. */
  async #launch(nodes: readonly KafkaNode[]): Promise<void> {
    for (const { id, port, directory } of nodes) {
      const launch = {
        command: this.#kafka.tool('kafka-server-start', ['server.properties'], this.#options.jvm),
        isReady: async () => (await countBrokers(port)) >= this.#running.length,
        startMsMax: START_MS_MAX,
      }
      this.#processes.set(id, new PeerProcess(`Apache Kafka node ${id}`, directory, launch))
    }
    await Promise.all(this.#running.map((node) => node.waitUntilReady()))
  }

  get #running(): readonly PeerProcess[] {
    return [...this.#processes.values()].filter(({ isRunning }) => isRunning)
  }
}

async function countBrokers(port: number): Promise<number> {
  const response = await sendRequest({ host: HOST, port }, 'Metadata', 4, { topics: [] })
  return response === CLOSED ? 0 : (response['brokers'] as readonly unknown[]).length
}

/** Kafka's UUIDs never start with a dash, which its tools would read as an option. */
function createUuid(): string {
  return randomBytes(16).toString('base64url').replace(/^-/, 'A')
}
