import type { Address, Clock } from '@samsa/base'
import { ClientError, type PartitionDescription, type TopicDescription } from '@samsa/client'
import { testUuid } from '@samsa/testkit/by-hand'
import type { KubeApi } from '../../src/kube/api.ts'
import { configMapKind, podKind } from '../../src/kube/kinds.ts'
import { isPodReady, keyOf, type ObjectName } from '../../src/kube/objects.ts'
import { selectorOf } from '../../src/kube/selector.ts'
import { podHost, ports } from '../../src/model/names.ts'
import { podSetKind } from '../../src/resources/kinds.ts'
import { label } from '../../src/resources/labels.ts'
import type { AdminOf } from '../../src/runtime/context.ts'

export type SimulatedAdmin = AdminOf<'describeCluster' | 'describeQuorum' | 'listTopics'>

interface SimulatedNode {
  readonly id: number
  readonly podName: string
  readonly host: string
  readonly isBroker: boolean
  readonly isController: boolean
  readonly isUp: boolean
}

/** For each partition its brokers. */
type Replicas = readonly (readonly number[])[]

/** What pods do not tell of a cluster. */
interface Memory {
  leaderId: number
  leaderEpoch: number
  readonly topics: Map<string, Replicas>
  readonly fenced: Set<number>
}

/** The nodes of a cluster, of which one broker answers. */
interface View {
  readonly cluster: ObjectName
  readonly nodes: readonly SimulatedNode[]
  readonly asked: SimulatedNode
  readonly memory: Memory
}

/**
 * Every cluster whose pod sets `api` has. A node is up while its pod is ready, and in sync while it is up. Nobody
 * answers unless a majority of the controllers is up; their leader stays until it is seen to be down.
 */
export class SimulatedKafka {
  /** Clients that were made and not closed. */
  openClients = 0
  readonly #api: KubeApi
  readonly #clock: Clock
  readonly #memories = new Map<string, Memory>()

  constructor(api: KubeApi, clock: Clock) {
    this.#api = api
    this.#clock = clock
  }

  setTopic(cluster: ObjectName, topic: string, replicas: Replicas): void {
    this.#memoryOf(cluster).topics.set(topic, replicas)
  }

  /** The brokers that the cluster leaves out although their pods are ready: add and delete. */
  fencedOf(cluster: ObjectName): Set<number> {
    return this.#memoryOf(cluster).fenced
  }

  readonly connect = (bootstrap: readonly Address[]): SimulatedAdmin => {
    let isOpen = true
    this.openClients++
    return {
      describeCluster: async () => this.#describeCluster(await this.#reach(bootstrap)),
      describeQuorum: async () => this.#describeQuorum(await this.#reach(bootstrap)),
      listTopics: async () => topicsOf(await this.#reach(bootstrap)),
      close: () => {
        if (isOpen) this.openClients--
        isOpen = false
      },
    }
  }

  async #reach(bootstrap: readonly Address[]): Promise<View> {
    const [, name = '', namespace = ''] =
      /\.(.+)-kafka-brokers\.([^.]+)\.svc$/.exec(bootstrap[0]?.host ?? '') ?? []
    const nodes = await this.#nodesOf(name, namespace)
    const asked = nodes.find(
      ({ host, isBroker, isUp }) =>
        isBroker &&
        isUp &&
        bootstrap.some((it) => it.host === host && it.port === ports.replication),
    )
    const voters = nodes.filter(({ isController }) => isController)
    const up = voters.filter(({ isUp }) => isUp)
    if (asked === undefined || up.length * 2 <= voters.length) {
      throw new ClientError('CLIENT_TIMED_OUT', 'No broker has answered.')
    }
    const memory = this.#memoryOf({ name, namespace })
    if (!up.some(({ id }) => id === memory.leaderId)) {
      memory.leaderId = up[0]!.id
      memory.leaderEpoch++
    }
    return { cluster: { name, namespace }, nodes, asked, memory }
  }

  /** A node has the roles with which its pod was made. */
  async #nodesOf(cluster: string, namespace: string): Promise<SimulatedNode[]> {
    const scope = { namespace, labels: selectorOf({ [label.cluster]: cluster }) }
    const sets = (await this.#api.list(podSetKind, scope)).items
    const live = (await this.#api.list(podKind, scope)).items
    const pods = [...sets.flatMap(({ spec }) => spec.pods), ...live]
    return [...new Map(pods.map((pod) => [pod.metadata.name, pod]))]
      .map(([podName, pod]) => ({
        id: Number(podName.slice(podName.lastIndexOf('-') + 1)),
        podName,
        host: podHost(cluster, namespace, podName),
        isBroker: pod.metadata.labels?.[label.brokerRole] === 'true',
        isController: pod.metadata.labels?.[label.controllerRole] === 'true',
        isUp: isPodReady(pod),
      }))
      .filter(({ isBroker, isController }) => isBroker || isController)
      .sort((one, other) => one.id - other.id)
  }

  async #describeCluster(view: View): ReturnType<SimulatedAdmin['describeCluster']> {
    const { cluster, asked } = view
    const config = await this.#api.get(configMapKind, { ...cluster, name: asked.podName })
    return {
      clusterId: config?.data?.['cluster.id'] ?? '',
      controllerId: asked.id,
      brokers: brokersOf(view).map(({ id, host }) => ({
        nodeId: id,
        host,
        port: ports.replication,
      })),
    }
  }

  #describeQuorum({ nodes, memory }: View): Awaited<ReturnType<SimulatedAdmin['describeQuorum']>> {
    const highWatermark = 100
    const replicasOf = (members: readonly SimulatedNode[]) =>
      members.map(({ id, isUp }) => ({
        replicaId: id,
        logEndOffset: isUp ? highWatermark : -1,
        lastFetchTimestamp: isUp ? this.#clock.wallMs() : -1,
        lastCaughtUpTimestamp: isUp ? this.#clock.wallMs() : -1,
      }))
    return {
      leaderId: memory.leaderId,
      leaderEpoch: memory.leaderEpoch,
      highWatermark,
      voters: replicasOf(nodes.filter(({ isController }) => isController)),
      observers: replicasOf(nodes.filter(({ isController, isUp }) => !isController && isUp)),
    }
  }

  #memoryOf(cluster: ObjectName): Memory {
    const fresh = { leaderId: -1, leaderEpoch: 0, topics: new Map(), fenced: new Set<number>() }
    const memory = this.#memories.get(keyOf(cluster)) ?? fresh
    this.#memories.set(keyOf(cluster), memory)
    return memory
  }
}

function brokersOf({ nodes, memory }: View): SimulatedNode[] {
  return nodes.filter(({ id, isBroker, isUp }) => isBroker && isUp && !memory.fenced.has(id))
}

function topicsOf(view: View): TopicDescription[] {
  const up = new Set(brokersOf(view).map(({ id }) => id))
  const partitionOf = (replicas: readonly number[], partition: number): PartitionDescription => ({
    partition,
    leaderId: replicas.find((id) => up.has(id)) ?? -1,
    leaderEpoch: 0,
    replicas,
    inSyncReplicas: replicas.filter((id) => up.has(id)),
    offlineReplicas: replicas.filter((id) => !up.has(id)),
  })
  return [...view.memory.topics].map(([name, replicas], at) => ({
    name,
    topicId: testUuid(at + 1),
    isInternal: name.startsWith('__'),
    partitions: replicas.map(partitionOf),
  }))
}
