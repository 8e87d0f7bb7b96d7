import {
  ErrorCode,
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
} from '@samsa/protocol'
import type { Prng } from '@samsa/testkit'
import { type MoveLimits, Moves, type Place, placesOf } from './moves.ts'
import type { OffsetWatch } from './offset-watch.ts'
import type { OperatedCluster } from './operated-cluster.ts'
import type { OperatedNode } from './operated-node.ts'
import { TOPIC } from './producing.ts'
import { VoterChanges } from './voters.ts'

const SETTLED_MS_MAX = 120_000
/** So long a fault waits for somebody to have the role that it is meant for. */
const ROLE_MS_MAX = 4000
const ROLE_AGAIN_MS = 50
/** A successor's id is so much higher. */
const ID_STEP = 10

export const roles = [
  'the quorum leader',
  "a partition's leader",
  "a move's target",
  'a joining voter',
  'the coordinator',
  'any node',
] as const

export type Role = (typeof roles)[number]

/** All that an operator does to a cluster of four nodes or more while faults strike it. */
export class Operations<Node extends OperatedNode> {
  readonly #cluster: OperatedCluster<Node>
  readonly #random: Prng
  readonly #moves: Moves
  readonly #voters: VoterChanges
  readonly #running: Promise<unknown>
  #isOver: boolean

  /** Partitions and voters move from now on. */
  constructor(
    cluster: OperatedCluster<Node>,
    randomOf: (name: string) => Prng,
    limits: MoveLimits,
  ) {
    this.#cluster = cluster
    this.#random = randomOf('operations')
    this.#moves = new Moves(cluster, randomOf('moves'), limits)
    this.#voters = new VoterChanges(cluster, randomOf('voters'))
    this.#isOver = false
    const isOver = (): boolean => this.#isOver
    this.#running = Promise.all([this.#moves.run(isOver), this.#voters.run(isOver)])
    this.#running.catch((error: unknown) => cluster.fail(error as Error))
  }

  /** Any node may be lost: all serve, three or more vote, and only what a move adds is not in sync. */
  async whole(when: string): Promise<void> {
    const cluster = this.#cluster
    await cluster.eventually(`the cluster is whole ${when}`, SETTLED_MS_MAX, async () => {
      const down = cluster.nodes.find(({ isServing }) => !isServing)
      if (down !== undefined) return `${down.name} does not serve`
      const moves = await cluster.view.moves(cluster.nodes)
      if (moves === undefined) return 'no controller is active'
      const adding = moves.flatMap((it) => it.addingReplicas.map((id) => `${it.partition}:${id}`))
      return (await cluster.whatIsMissing(new Set(adding))) ?? this.#voters.whatIsMissing()
    })
  }

  /** The node that has the role in this moment; any node where none comes to have it. */
  async find(role: Role, watch: OffsetWatch): Promise<readonly [Node, Role]> {
    const cluster = this.#cluster
    const endMs = cluster.operator.nowMs() + ROLE_MS_MAX
    while (role !== 'any node' && cluster.operator.nowMs() < endMs) {
      const id = role === 'the coordinator' ? watch.coordinatorId : await this.#idOf(role)
      const node = cluster.nodeOf(id)
      if (node !== undefined) return [node, role]
      await cluster.operator.pass(ROLE_AGAIN_MS)
    }
    return [this.#random.pick(cluster.nodes), 'any node']
  }

  /**
   * Takes partitions and vote from a node, during `meanwhile`, too; stops and unregisters it, and fills a new
   * one on its machine, which has its id or another.
   */
  async replace(node: Node, meanwhile: () => Promise<void>): Promise<void> {
    const cluster = this.#cluster
    const holds = async (): Promise<boolean> =>
      (await placesOf(cluster)).some(({ replicas }) => replicas.includes(node.id))
    this.#moves.leaving = this.#voters.leaving = node
    await meanwhile()
    await cluster.eventually(`${node.name} is empty`, SETTLED_MS_MAX, async () =>
      (await holds()) ? 'it has replicas' : this.#voters.whatIsMissing(),
    )
    await node.stop()
    await cluster.eventually(`${node.name} is unregistered`, SETTLED_MS_MAX, () =>
      cluster.admin.unregisterBroker(node.id).then(() => undefined, String),
    )
    await cluster.eventually(`${node.name} is forgotten`, SETTLED_MS_MAX, async () => {
      const { brokers } = await cluster.admin.describeCluster({ includesFenced: true })
      return brokers.some(({ nodeId }) => nodeId === node.id) ? 'it is listed' : undefined
    })
    await node.wipe(node.id + this.#random.pick([0, ID_STEP]))
    cluster.tell(`${node.name} is unregistered, and begins anew as node ${node.id}`)
    node.start()
    await this.whole(`with a new ${node.name}`)
    this.#moves.leaving = this.#voters.leaving = undefined
    await cluster.eventually(`${node.name} is filled`, SETTLED_MS_MAX, async () =>
      (await holds()) ? undefined : 'it has no replica',
    )
    cluster.saw('a broker is emptied and unregistered, and a new one filled')
  }

  /**
   * When nothing fails any more: all partitions move once more, under the throttles as they are, and must end
   * up as ordered. Resolves with their places when nothing is copied any more.
   */
  async finish(): Promise<readonly Place[]> {
    const cluster = this.#cluster
    this.#isOver = true
    await this.#running
    await this.#passEarlierOrders()
    const plan = this.#moves.anywhere(await placesOf(cluster))
    await this.#moves.order('begun', plan)
    const textOf = (places: readonly Place[]): string => JSON.stringify(places.map(Object.values))
    await cluster.eventually(`partitions lie as in ${textOf(plan)}`, SETTLED_MS_MAX, async () => {
      const moves = await cluster.view.moves(cluster.nodes)
      if (moves?.length !== 0) return `under way are ${JSON.stringify(moves)}`
      const found = textOf(await placesOf(cluster))
      return found === textOf(plan) ? cluster.whatIsMissing() : `they lie as in ${found}`
    })
    await cluster.eventually('copies between log directories end', SETTLED_MS_MAX, () =>
      cluster.nodes
        .flatMap(({ files, name }) => files.filePaths().map((path) => `${name} has ${path}`))
        .find((found) => found.includes('-future/')),
    )
    return plan
  }

  /** A broker may still hold an order that its client has since given to another one. It forwards in order. */
  async #passEarlierOrders(): Promise<void> {
    const cluster = this.#cluster
    const request = listPartitionReassignmentsRequest({ topics: null })
    for (const { address, name } of cluster.nodes) {
      await cluster.eventually(`${name} forwards`, SETTLED_MS_MAX, async () => {
        const answer = await cluster.view.ask(address, listPartitionReassignmentsApi, request)
        return answer?.errorCode === ErrorCode.NONE ? undefined : 'no answer comes'
      })
    }
  }

  async #idOf(role: Role): Promise<number | undefined> {
    const { nodes, operator, view } = this.#cluster
    const some = (ids: readonly number[] = []): number | undefined =>
      ids.length === 0 ? undefined : this.#random.pick(ids)
    if (role === 'the quorum leader') return (await view.quorum(nodes))?.leaderId
    if (role === "a move's target") {
      return some((await view.moves(nodes))?.flatMap(({ addingReplicas }) => addingReplicas))
    }
    if (role === "a partition's leader") {
      const metadata = await view.metadataOf(this.#random.pick(nodes))
      const topic = metadata?.topics.find(({ name }) => name === TOPIC)
      return some(topic?.partitions.map(({ leaderId }) => leaderId))
    }
    const joining = await new Promise<OperatedNode | undefined>((resolve) => {
      this.#voters.onJoining = resolve
      void operator.pass(ROLE_MS_MAX).then(() => resolve(undefined))
    })
    // Before, while or after the leader writes the change.
    await operator.pass(this.#random.integer(15))
    return joining?.id
  }
}
