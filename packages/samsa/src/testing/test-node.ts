import { addressText } from '@samsa/base'
import type * as api from '../../types/testing.d.ts'
import type { Cluster } from './cluster.ts'
import type { NodeLives } from './node-lives.ts'

/** The public handle to one node of a test cluster. */
export class TestNode implements api.TestNode {
  readonly id: number
  readonly broker: string
  readonly #cluster: Cluster
  readonly #lives: NodeLives

  constructor(cluster: Cluster, lives: NodeLives) {
    this.id = lives.id
    this.broker = addressText(lives.clientAddress)
    this.#cluster = cluster
    this.#lives = lives
  }

  stop(): Promise<void> {
    return this.#cluster.stop([this.#lives])
  }

  kill(): Promise<void> {
    return this.#cluster.kill([this.#lives])
  }

  start(): Promise<void> {
    return this.#cluster.start([this.#lives])
  }
}
