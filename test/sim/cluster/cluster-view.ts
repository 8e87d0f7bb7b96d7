import type { Address, Doors } from '@samsa/base'
import { ClientConnection, ClientError } from '@samsa/client'
import {
  type Api,
  describeQuorumApi,
  type DescribeQuorumResponseTopicPartition,
  ErrorCode,
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
  metadataApi,
  metadataRequest,
  type MetadataResponse,
} from '@samsa/protocol'
import { quorumQuestion } from '../support/quorum-question.ts'
import type { OperatedNode } from './operated-node.ts'

/** Who led a partition in an epoch, and who said so. */
interface Claim {
  readonly leaderId: number
  readonly by: string
}

/** A move that is under way. */
export interface Move {
  /** As `topic-0`. */
  readonly partition: string
  readonly addingReplicas: readonly number[]
}

/** What nodes say of the cluster when they are asked one by one. */
export class ClusterView {
  readonly #doors: Pick<Doors, 'clock' | 'net'>
  readonly #requestMsMax: number
  readonly #leaders: Map<string, Claim>
  readonly #connections: Map<Address, ClientConnection>
  /** The controller that answered last. */
  #active: OperatedNode | undefined

  constructor(doors: Pick<Doors, 'clock' | 'net'>, requestMsMax = 1000) {
    this.#doors = doors
    this.#requestMsMax = requestMsMax
    this.#leaders = new Map()
    this.#connections = new Map()
    this.#active = undefined
  }

  /** Different leaders, of all partitions and epochs that were seen. */
  get leaderships(): number {
    return this.#leaders.size
  }

  /**
   * Whether this node knows a leader of each partition and all replicas in sync, other than those in `adding`;
   * why not, else undefined. Throws where a partition has two leaders in one epoch.
   */
  async whatIsMissing(
    node: OperatedNode,
    adding?: ReadonlySet<string>,
  ): Promise<string | undefined> {
    const metadata = await this.metadataOf(node)
    if (metadata === undefined) return `${node.name} does not answer`
    for (const { errorCode, name, partitions } of metadata.topics) {
      if (errorCode !== ErrorCode.NONE) return `${node.name}: ${name} has error ${errorCode}`
      for (const { isrNodes, leaderEpoch, leaderId, partitionIndex, replicaNodes } of partitions) {
        const partition = `${name}-${partitionIndex}`
        if (leaderId < 0) return `${node.name}: ${partition} has no leader`
        this.#see(`${partition} in epoch ${leaderEpoch}`, { leaderId, by: node.name })
        if (!isrNodes.every((id) => replicaNodes.includes(id))) {
          throw new Error(
            `${partition} lies on ${replicaNodes.join()}, and ${isrNodes.join()} are in sync`,
          )
        }
        const behind = replicaNodes.filter((id) => !isrNodes.includes(id))
        if (behind.some((id) => adding?.has(`${partition}:${id}`) !== true)) {
          return `${node.name}: of ${partition} on ${replicaNodes.join()} only ${isrNodes.join()} are in sync`
        }
      }
    }
    return undefined
  }

  /** Whether `node` says that the cluster has `other` as a broker that serves; undefined without an answer. */
  async hasServing(node: OperatedNode, other: OperatedNode): Promise<boolean | undefined> {
    const metadata = await this.metadataOf(node)
    return metadata?.brokers.some(({ nodeId }) => nodeId === other.id)
  }

  /** Undefined where the node gives none. */
  metadataOf({ address }: OperatedNode): Promise<MetadataResponse | undefined> {
    const request = metadataRequest({ topics: null, allowAutoTopicCreation: false })
    return this.ask(address, metadataApi, request, 12)
  }

  /** As the one of `nodes` says that leads the quorum; undefined where none does. */
  quorum(
    nodes: readonly OperatedNode[],
  ): Promise<DescribeQuorumResponseTopicPartition | undefined> {
    return this.#askActive(nodes, async (address) => {
      const response = await this.ask(address, describeQuorumApi, quorumQuestion)
      const told = response?.topics[0]?.partitions[0]
      return told?.errorCode === ErrorCode.NONE ? told : undefined
    })
  }

  /** As the one of `nodes` says that is the active controller; undefined where none is. */
  moves(nodes: readonly OperatedNode[]): Promise<readonly Move[] | undefined> {
    return this.#askActive(nodes, async (address) => {
      const request = listPartitionReassignmentsRequest({ topics: null })
      const response = await this.ask(address, listPartitionReassignmentsApi, request)
      if (response?.errorCode !== ErrorCode.NONE) return undefined
      return response.topics.flatMap(({ name, partitions }) =>
        partitions.map(({ addingReplicas, partitionIndex }) => ({
          partition: `${name}-${partitionIndex}`,
          addingReplicas,
        })),
      )
    })
  }

  /** Sent once; undefined where no answer comes. */
  async ask<Request, Response>(
    address: Address,
    api: Api<Request, Response>,
    request: Request,
    versionMax?: number,
  ): Promise<Response | undefined> {
    try {
      const connection = await this.#connectionTo(address)
      return await connection.send(api, connection.versionOf(api, versionMax), request)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#connections.get(address)?.close()
      this.#connections.delete(address)
      return undefined
    }
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close()
  }

  async #askActive<Answer>(
    nodes: readonly OperatedNode[],
    ask: (address: Address) => Promise<Answer | undefined>,
  ): Promise<Answer | undefined> {
    for (const node of new Set([this.#active ?? nodes[0]!, ...nodes])) {
      const answer = await ask(node.controllerAddress)
      if (answer === undefined) continue
      this.#active = node
      return answer
    }
    return undefined
  }

  #see(what: string, claim: Claim): void {
    const known = this.#leaders.get(what)
    if (known === undefined) this.#leaders.set(what, claim)
    else if (known.leaderId !== claim.leaderId) {
      const claims = [known, claim].map(({ by, leaderId }) => `${leaderId}, says ${by}`)
      throw new Error(`${what} is led by ${claims.join('; by ')}`)
    }
  }

  async #connectionTo(address: Address): Promise<ClientConnection> {
    const known = this.#connections.get(address)
    if (known !== undefined) return known
    const { clock, net } = this.#doors
    const limits = { requestMsMax: this.#requestMsMax, responseBytesMax: 16 * 1024 * 1024 }
    const made = await ClientConnection.open(address, { net, clock, clientId: 'view', ...limits })
    this.#connections.set(address, made)
    return made
  }
}
