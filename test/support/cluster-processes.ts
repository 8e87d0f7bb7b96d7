import { randomBytes } from 'node:crypto'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ClusterNode, clusterNodeProperties } from '@samsa/broker'
import { freePorts } from '@samsa/broker/server'
import { SamsaServer } from './samsa-server.ts'

const HOST = 'localhost'

/** Three nodes, each broker and controller in a process of its own, on free ports and in one folder. */
export class ClusterProcesses {
  readonly folder: string
  readonly #nodes: readonly ClusterNode[]
  readonly #extra: readonly string[]
  readonly #clusterId: string
  readonly #running: Map<number, SamsaServer>

  private constructor(folder: string, nodes: readonly ClusterNode[], extra: readonly string[]) {
    this.folder = folder
    this.#nodes = nodes
    this.#extra = extra
    this.#clusterId = randomBytes(16).toString('base64url')
    this.#running = new Map()
  }

  /** Each node has these lines in its `server.properties`, too. */
  static async start(extra: readonly string[] = []): Promise<ClusterProcesses> {
    const folder = await mkdtemp(join(tmpdir(), 'samsa-cluster-'))
    const ports = await freePorts(HOST, 6)
    const nodes = [1, 2, 3].map((id) => ({
      id,
      logDir: join(folder, `node-${id}`, 'data'),
      host: HOST,
      port: ports[id - 1]!,
      controllerPort: ports[id + 2]!,
    }))
    const cluster = new ClusterProcesses(folder, nodes, extra)
    await Promise.all(cluster.ids.map((id) => cluster.start(id)))
    return cluster
  }

  get ids(): readonly number[] {
    return this.#nodes.map(({ id }) => id)
  }

  get bootstrap(): string {
    return this.#nodes.map(({ host, port }) => `${host}:${port}`).join(',')
  }

  /** Of the nodes that run, by their ids. */
  get pids(): readonly number[] {
    return this.ids.flatMap((id) => this.#running.get(id)?.pid ?? [])
  }

  /** Resolves once the node serves clients. */
  async start(id: number): Promise<void> {
    const node = this.#nodes.find((one) => one.id === id)!
    const folder = join(this.folder, `node-${id}`)
    await mkdir(folder, { recursive: true })
    const server = await SamsaServer.start({
      folder,
      program: 'bundle',
      properties: [clusterNodeProperties(node, this.#nodes), ...this.#extra],
      words: ['--format', `--cluster-id=${this.#clusterId}`],
    })
    this.#running.set(id, server)
  }

  async kill(id: number): Promise<void> {
    await this.#running.get(id)?.kill()
    this.#running.delete(id)
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running.values()].map((server) => server.stop()))
    this.#running.clear()
  }

  async remove(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true })
  }
}
