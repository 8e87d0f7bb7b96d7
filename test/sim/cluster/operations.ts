import {
  ErrorCode,
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
} from '@samsa/protocol'
import type { Prng } from '@samsa/testkit'
import {
  type ReassignmentLimits,
  RandomReassigner,
  type ReplicaAssignment,
  listAssignments,
} from './reassignments.ts'
import type { OffsetWatch } from './offset-watch.ts'
import type { OperatedCluster } from './operated-cluster.ts'
import type { OperatedNode } from './operated-node.ts'
import { TOPIC } from './producing.ts'
import { VoterChanges } from './voters.ts'

const SETTLED_MS_MAX = 120_000
/** How long the fault injector waits for some node to have the role that a fault targets, such as quorum leader. */
const ROLE_MS_MAX = 4000
const ROLE_AGAIN_MS = 50
/** When a replacement node gets a new ID, that ID is the old node's ID plus this number. */
const ID_STEP = 10

export const faultTargets = [
  'the quorum leader',
  "a partition's leader",
  'a reassignment target',
  'a joining voter',
  'the coordinator',
  'any node',
] as const

export type FaultTarget = (typeof faultTargets)[number]

/** The administrative operations that run on a cluster of four or more nodes while faults are injected. */
export class ClusterOperations<Node extends OperatedNode> {
  readonly #cluster: OperatedCluster<Node>
  readonly #random: Prng
  readonly #reassigner: RandomReassigner
  readonly #voters: VoterChanges
  readonly #running: Promise<unknown>
  #isOver: boolean

  /** Starts making random partition reassignments and KRaft voter changes in the background. */
  constructor(
    cluster: OperatedCluster<Node>,
    randomOf: (name: string) => Prng,
    limits: ReassignmentLimits,
  ) {
    this.#cluster = cluster
    this.#random = randomOf('operations')
    this.#reassigner = new RandomReassigner(cluster, randomOf('moves'), limits)
    this.#voters = new VoterChanges(cluster, randomOf('voters'))
    this.#isOver = false
    const isOver = (): boolean => this.#isOver
    this.#running = Promise.all([this.#reassigner.run(isOver), this.#voters.run(isOver)])
    this.#running.catch((error: unknown) => cluster.fail(error as Error))
  }

  /**
   * Waits until the cluster can lose any node: all nodes are serving, at least three are voters, and only replicas
   * that a reassignment is adding are outside the ISR.
   */
  async awaitHealthy(when: string): Promise<void> {
    const cluster = this.#cluster
    await cluster.eventually(`the cluster is healthy ${when}`, SETTLED_MS_MAX, async () => {
      const down = cluster.nodes.find(({ isServing }) => !isServing)
      if (down !== undefined) return `${down.name} is not serving`
      const reassignments = await cluster.view.reassignments(cluster.nodes)
      if (reassignments === undefined) return 'no controller is active'
      const adding = reassignments.flatMap((it) =>
        it.addingReplicas.map((id) => `${it.partition}:${id}`),
      )
      return (await cluster.findProblem(new Set(adding))) ?? this.#voters.findProblem()
    })
  }

  /**
   * Picks the target of a fault: the node that has the given role, such as group coordinator, or a random node if
   * none has that role in time.
   */
  async find(role: FaultTarget, watch: OffsetWatch): Promise<readonly [Node, FaultTarget]> {
    const cluster = this.#cluster
    const endMs = cluster.operator.nowMs() + ROLE_MS_MAX
    while (role !== 'any node' && cluster.operator.nowMs() < endMs) {
      const id = role === 'the coordinator' ? watch.coordinatorId : await this.#idOf(role)
      const node = cluster.nodeOf(id)
      if (node !== undefined) return [node, role]
      await cluster.operator.sleep(ROLE_AGAIN_MS)
    }
    return [this.#random.pick(cluster.nodes), 'any node']
  }

  /**
   * Replaces a node. Moves its replicas away and removes it from the KRaft voters while the callback runs, then
   * stops and unregisters it. Starts a new node on the same host, with the same or a new ID, and assigns it
   * replicas.
   */
  async replace(node: Node, meanwhile: () => Promise<void>): Promise<void> {
    const cluster = this.#cluster
    const holds = async (): Promise<boolean> =>
      (await listAssignments(cluster)).some(({ replicas }) => replicas.includes(node.id))
    this.#reassigner.leaving = this.#voters.leaving = node
    await meanwhile()
    await cluster.eventually(`${node.name} is drained`, SETTLED_MS_MAX, async () =>
      (await holds()) ? 'it still has replicas' : this.#voters.findProblem(),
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
    cluster.trace(`${node.name} is unregistered, and restarts empty as node ${node.id}`)
    node.start()
    await this.awaitHealthy(`with a new ${node.name}`)
    this.#reassigner.leaving = this.#voters.leaving = undefined
    await cluster.eventually(`${node.name} is assigned a replica`, SETTLED_MS_MAX, async () =>
      (await holds()) ? undefined : 'it has none',
    )
    cluster.countEvent('a broker is drained, unregistered and replaced')
  }

  /**
   * Ends the test's admin operations; call it after the last fault. Reassigns all partitions once more under the
   * current throttles and checks the result. Resolves with the assignments once all copying has finished.
   */
  async finish(): Promise<readonly ReplicaAssignment[]> {
    const cluster = this.#cluster
    this.#isOver = true
    await this.#running
    await this.#flushForwardedRequests()
    const plan = this.#reassigner.pickReplicas(await listAssignments(cluster))
    await this.#reassigner.reassign('started', plan)
    const textOf = (assignments: readonly ReplicaAssignment[]): string =>
      JSON.stringify(assignments.map(Object.values))
    await cluster.eventually(`the assignments are ${textOf(plan)}`, SETTLED_MS_MAX, async () => {
      const reassignments = await cluster.view.reassignments(cluster.nodes)
      if (reassignments?.length !== 0)
        return `reassignments in progress: ${JSON.stringify(reassignments)}`
      const found = textOf(await listAssignments(cluster))
      return found === textOf(plan) ? cluster.findProblem() : `the current assignments are ${found}`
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
   * Waits until the brokers have no requests left to forward to the controller, because a queued request may be one
   * that the client has since retried elsewhere. Brokers forward in order, so sending one request through each
   * broker is enough.
   */
  async #flushForwardedRequests(): Promise<void> {
    const cluster = this.#cluster
    const request = listPartitionReassignmentsRequest({ topics: null })
    for (const { address, name } of cluster.nodes) {
      await cluster.eventually(`${name} forwards a request`, SETTLED_MS_MAX, async () => {
        const response = await cluster.view.send(address, listPartitionReassignmentsApi, request)
        return response?.errorCode === ErrorCode.NONE ? undefined : 'no successful response'
      })
    }
  }

  async #idOf(role: FaultTarget): Promise<number | undefined> {
    const { nodes, operator, view } = this.#cluster
    const some = (ids: readonly number[] = []): number | undefined =>
      ids.length === 0 ? undefined : this.#random.pick(ids)
    if (role === 'the quorum leader') return (await view.quorum(nodes))?.leaderId
    if (role === 'a reassignment target') {
      return some(
        (await view.reassignments(nodes))?.flatMap(({ addingReplicas }) => addingReplicas),
      )
    }
    if (role === "a partition's leader") {
      const metadata = await view.metadataOf(this.#random.pick(nodes))
      const topic = metadata?.topics.find(({ name }) => name === TOPIC)
      return some(topic?.partitions.map(({ leaderId }) => leaderId))
    }
    const joining = await new Promise<OperatedNode | undefined>((resolve) => {
      this.#voters.onJoining = resolve
      void operator.sleep(ROLE_MS_MAX).then(() => resolve(undefined))
    })
    // Vary the timing, so that the fault comes before, while or after the leader writes the voter change.
    await operator.sleep(this.#random.integer(15))
    return joining?.id
  }
}
