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
/** How long a fault waits for a node to take on the role that it targets. */
const ROLE_MS_MAX = 4000
const ROLE_AGAIN_MS = 50
/** A replacement node with a new ID gets the old ID plus this. */
const ID_STEP = 10

export const roles = [
  'the quorum leader',
  "a partition's leader",
  'a reassignment target',
  'a joining voter',
  'the coordinator',
  'any node',
] as const

export type Role = (typeof roles)[number]

/** The administrative operations that run on a cluster of four or more nodes while faults are injected. */
export class Operations<Node extends OperatedNode> {
  readonly #cluster: OperatedCluster<Node>
  readonly #random: Prng
  readonly #moves: Moves
  readonly #voters: VoterChanges
  readonly #running: Promise<unknown>
  #isOver: boolean

  /** Starts the reassignments and voter changes. */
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

  /**
   * Waits until the cluster can lose any node: all nodes are serving, at least three are voters, and only replicas
   * that a reassignment is adding are outside the ISR.
   */
  async whole(when: string): Promise<void> {
    const cluster = this.#cluster
    await cluster.eventually(`the cluster is healthy ${when}`, SETTLED_MS_MAX, async () => {
      const down = cluster.nodes.find(({ isServing }) => !isServing)
      if (down !== undefined) return `${down.name} is not serving`
      const moves = await cluster.view.moves(cluster.nodes)
      if (moves === undefined) return 'no controller is active'
      const adding = moves.flatMap((it) => it.addingReplicas.map((id) => `${it.partition}:${id}`))
      return (await cluster.whatIsMissing(new Set(adding))) ?? this.#voters.whatIsMissing()
    })
  }

  /** Returns the node that currently has the role, or a random node if none takes it on in time. */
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
   * Drains a node and removes it from the voters while `meanwhile` runs. Then stops and unregisters it, starts a
   * new node with the same or a new ID on its host, and assigns replicas to that.
   */
  async replace(node: Node, meanwhile: () => Promise<void>): Promise<void> {
    const cluster = this.#cluster
    const holds = async (): Promise<boolean> =>
      (await placesOf(cluster)).some(({ replicas }) => replicas.includes(node.id))
    this.#moves.leaving = this.#voters.leaving = node
    await meanwhile()
    await cluster.eventually(`${node.name} is drained`, SETTLED_MS_MAX, async () =>
      (await holds()) ? 'it still has replicas' : this.#voters.whatIsMissing(),
    )
    await node.stop()
    await cluster.eventually(`${node.name} is unregistered`, SETTLED_MS_MAX, () =>
      cluster.admin.unregisterBroker(node.id).then(() => undefined, String),
    )
    await cluster.eventually(
      `DescribeCluster no longer lists ${node.name}`,
      SETTLED_MS_MAX,
      async () => {
        const { brokers } = await cluster.admin.describeCluster({ includesFenced: true })
        return brokers.some(({ nodeId }) => nodeId === node.id) ? 'it is still listed' : undefined
      },
    )
    await node.wipe(node.id + this.#random.pick([0, ID_STEP]))
    cluster.tell(`${node.name} is unregistered, and restarts empty as node ${node.id}`)
    node.start()
    await this.whole(`with a new ${node.name}`)
    this.#moves.leaving = this.#voters.leaving = undefined
    await cluster.eventually(`${node.name} is assigned a replica`, SETTLED_MS_MAX, async () =>
      (await holds()) ? undefined : 'it has none',
    )
    cluster.saw('a broker is drained, unregistered and replaced')
  }

  /**
   * Call after the last fault. Reassigns all partitions once more under the current throttles, and checks that they
   * end up as requested. Resolves with the assignments once all copying has finished.
   */
  async finish(): Promise<readonly Place[]> {
    const cluster = this.#cluster
    this.#isOver = true
    await this.#running
    await this.#passEarlierOrders()
    const plan = this.#moves.anywhere(await placesOf(cluster))
    await this.#moves.order('started', plan)
    const textOf = (places: readonly Place[]): string => JSON.stringify(places.map(Object.values))
    await cluster.eventually(`the assignments are ${textOf(plan)}`, SETTLED_MS_MAX, async () => {
      const moves = await cluster.view.moves(cluster.nodes)
      if (moves?.length !== 0) return `reassignments in progress: ${JSON.stringify(moves)}`
      const found = textOf(await placesOf(cluster))
      return found === textOf(plan)
        ? cluster.whatIsMissing()
        : `the current assignments are ${found}`
    })
    await cluster.eventually(
      'all moves between log directories have finished',
      SETTLED_MS_MAX,
      () =>
        cluster.nodes
          .flatMap(({ files, name }) => files.filePaths().map((path) => `${name} has ${path}`))
          .find((found) => found.includes('-future/')),
    )
    return plan
  }

  /**
   * A broker may still have queued a request that the client has since retried on another broker. Brokers forward
   * in order, so one request through each broker flushes those.
   */
  async #passEarlierOrders(): Promise<void> {
    const cluster = this.#cluster
    const request = listPartitionReassignmentsRequest({ topics: null })
    for (const { address, name } of cluster.nodes) {
      await cluster.eventually(`${name} forwards a request`, SETTLED_MS_MAX, async () => {
        const answer = await cluster.view.ask(address, listPartitionReassignmentsApi, request)
        return answer?.errorCode === ErrorCode.NONE ? undefined : 'no successful response'
      })
    }
  }

  async #idOf(role: Role): Promise<number | undefined> {
    const { nodes, operator, view } = this.#cluster
    const some = (ids: readonly number[] = []): number | undefined =>
      ids.length === 0 ? undefined : this.#random.pick(ids)
    if (role === 'the quorum leader') return (await view.quorum(nodes))?.leaderId
    if (role === 'a reassignment target') {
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
    // Vary the timing, so that the fault comes before, while or after the leader writes the voter change.
    await operator.pass(this.#random.integer(15))
    return joining?.id
  }
}
