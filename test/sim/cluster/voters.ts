import type { Uuid } from '@samsa/base'
import {
  addRaftVoterApi,
  addRaftVoterRequest,
  addRaftVoterRequestListener,
  type DescribeQuorumResponseTopicPartition as Quorum,
  errorName,
  removeRaftVoterApi,
  removeRaftVoterRequest,
} from '@samsa/protocol'
import type { Prng } from '@samsa/testkit'
import { ClusterView } from './cluster-view.ts'
import type { OperatedCluster } from './operated-cluster.ts'
import { directoryIdOf, type OperatedNode } from './operated-node.ts'

/** The smallest number of KRaft voters that can tolerate the loss of one voter. */
export const VOTERS_MIN = 3
const PAUSE_MS_MAX = 4000
const AGAIN_MS = 200
const CHANGE_MS_MAX = 2000
/** Timeout of a voter change. It is long because faults may keep the joining node down. */
const CHANGED_MS_MAX = 120_000

/**
 * Errors after which a voter change is retried. DUPLICATE_VOTER and VOTER_NOT_FOUND may mean that an earlier
 * attempt succeeded.
 */
const retriableErrors: ReadonlySet<string> = new Set([
  'REQUEST_TIMED_OUT',
  'NOT_LEADER_OR_FOLLOWER',
  'DUPLICATE_VOTER',
  'VOTER_NOT_FOUND',
])

interface Voter {
  readonly replicaId: number
  readonly replicaDirectoryId: Uuid
}

interface Change extends Voter {
  /** The node to add; absent if the change removes a voter. */
  readonly joining?: OperatedNode
}

const isNode = (voter: Voter, node: OperatedNode): boolean =>
  voter.replicaId === node.id && voter.replicaDirectoryId === directoryIdOf(node)

const has = ({ currentVoters }: Quorum, voter: Voter): boolean =>
  currentVoters.some(
    (one) =>
      one.replicaId === voter.replicaId && one.replicaDirectoryId === voter.replicaDirectoryId,
  )

/** Keeps adding and removing voters regardless of faults, and replaces voters that lost their disks. */
export class VoterChanges {
  /** The node that the test is draining. It is removed from the KRaft voters and not added again. */
  leaving: OperatedNode | undefined
  /** Called when an AddRaftVoter request for a node is sent. */
  onJoining: ((node: OperatedNode) => void) | undefined
  readonly #cluster: OperatedCluster
  readonly #random: Prng
  /**
   * Separate connections to the nodes for voter changes, because such a request blocks its connection until it
   * completes.
   */
  readonly #view: ClusterView
  /**
   * IDs of the voters for which an add or remove request got no response. Such a request may still be executed at
   * any time.
   */
  readonly #unresolvedIds: Set<number>

  constructor(cluster: OperatedCluster, random: Prng) {
    this.leaving = undefined
    this.onJoining = undefined
    this.#cluster = cluster
    this.#random = random
    this.#view = new ClusterView(cluster.operator.options, CHANGE_MS_MAX + 500)
    this.#unresolvedIds = new Set()
  }

  async run(isOver: () => boolean): Promise<void> {
    const { nodes, operator } = this.#cluster
    while (!isOver()) {
      const quorum = await this.#view.quorum(nodes)
      const change = quorum && this.#choose(quorum)
      if (change !== undefined) await this.#applyChange(change)
      const isUrgent = quorum === undefined || this.#problemOf(quorum) !== undefined
      await operator.sleep(isUrgent ? AGAIN_MS : this.#random.integer(PAUSE_MS_MAX))
    }
    this.#view.close()
  }

  /**
   * Checks that the KRaft quorum could survive the loss of a node, and that the node being drained is no longer a
   * voter. Returns the problem, or undefined.
   */
  async findProblem(): Promise<string | undefined> {
    const quorum = await this.#cluster.view.quorum(this.#cluster.nodes)
    return quorum === undefined ? 'the quorum has no leader' : this.#problemOf(quorum)
  }

  #problemOf(quorum: Quorum): string | undefined {
    const unwanted = this.#unwantedOf(quorum)
    if (unwanted !== undefined) return `${unwanted.replicaId} is still a voter`
    const count = quorum.currentVoters.length
    return count < VOTERS_MIN ? `there are only ${count} voters` : undefined
  }

  #unwantedOf({ currentVoters }: Quorum): Voter | undefined {
    const staying = this.#cluster.nodes.filter((node) => node !== this.leaving)
    return currentVoters.find((voter) => !staying.some((node) => isNode(voter, node)))
  }

  #choose(quorum: Quorum): Change | undefined {
    const { currentVoters: voters, leaderId } = quorum
    const random = this.#random
    const spare = this.#cluster.nodes.filter(
      (node) =>
        node !== this.leaving &&
        directoryIdOf(node) !== undefined &&
        !voters.some(({ replicaId }) => replicaId === node.id),
    )
    const unwanted = this.#unwantedOf(quorum)
    const mayShrink = voters.length > VOTERS_MIN
    if (spare.length > 0 && (!mayShrink || (unwanted === undefined && random.chance(0.5)))) {
      const joining = random.pick(spare)
      return { replicaId: joining.id, replicaDirectoryId: directoryIdOf(joining)!, joining }
    }
    if (unwanted !== undefined || !mayShrink) return unwanted
    const leader = voters.find(({ replicaId }) => replicaId === leaderId)
    return (random.chance(0.4) ? leader : undefined) ?? random.pick(voters)
  }

  /**
   * Applies a voter change and waits for it to complete. Changes must not overlap, because two removals that both
   * take effect might leave too few voters.
   */
  async #applyChange(change: Change): Promise<void> {
    const cluster = this.#cluster
    const { joining, replicaId } = change
    const what = joining === undefined ? 'removed' : 'added'
    cluster.trace(`requesting that voter ${replicaId} be ${what}`)
    let responseError = ''
    await cluster.eventually(`voter ${replicaId} is ${what}`, CHANGED_MS_MAX, async () => {
      if (joining !== undefined && (joining === this.leaving || !isNode(change, joining))) {
        return undefined
      }
      if (responseError !== 'NONE' || this.#unresolvedIds.has(replicaId))
        responseError = await this.#sendChange(change)
      const quorum = await this.#view.quorum(cluster.nodes)
      if (quorum === undefined || has(quorum, change) !== (joining !== undefined)) {
        await cluster.operator.sleep(AGAIN_MS)
        return `the last response was ${responseError}`
      }
      cluster.trace(`voter ${replicaId} is ${what}`)
      cluster.countEvent(`a voter is ${what}`)
      return undefined
    })
  }

  /** Sends a request to add or remove a voter through a random broker, and returns the name of the error code. */
  async #sendChange({ joining, replicaDirectoryId, replicaId }: Change): Promise<string> {
    const { address } = this.#random.pick(this.#cluster.nodes)
    const voter = { clusterId: null, voterId: replicaId, voterDirectoryId: replicaDirectoryId }
    const add = (node: OperatedNode) => {
      const listener = addRaftVoterRequestListener({
        name: 'CONTROLLER',
        ...node.controllerAddress,
      })
      const request = { ...voter, timeoutMs: CHANGE_MS_MAX, listeners: [listener] }
      this.onJoining?.(node)
      return this.#view.send(address, addRaftVoterApi, addRaftVoterRequest(request))
    }
    const response = await (joining === undefined
      ? this.#view.send(address, removeRaftVoterApi, removeRaftVoterRequest(voter))
      : add(joining))
    if (response === undefined) {
      this.#unresolvedIds.add(replicaId)
      return 'none'
    }
    const responseError = errorName(response.errorCode)
    if (responseError === 'NONE' || retriableErrors.has(responseError)) return responseError
    throw new Error(
      `changing voter ${replicaId} failed with ${responseError}: ${response.errorMessage}`,
    )
  }
}
