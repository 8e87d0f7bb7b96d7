import type { Address, Clock, Uuid } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { testUuid } from '@samsa/testkit/by-hand'
import type { ClusterAdmin } from '../../src/cluster/cluster-pass.ts'
import { claimsOfPod } from '../../src/cluster/rolling/roll-nodes.ts'
import type { KubeApi } from '../../src/kube/api.ts'
import { claimKind, configMapKind, podKind } from '../../src/kube/kinds.ts'
import { isPodReady, keyOf, type ObjectName } from '../../src/kube/objects.ts'
import { selectorOf } from '../../src/kube/selector.ts'
import { podHost, ports } from '../../src/model/names.ts'
import { nodeIdOf } from '../../src/model/remembered-pools.ts'
import { featureLevelOf } from '../../src/model/versions.ts'
import { logDirectoriesIn } from '../../src/model/volumes.ts'
import { podSetKind } from '../../src/resources/kinds.ts'
import { label } from '../../src/resources/labels.ts'
import {
  ClusterMemory,
  votersOf,
  type SimulatedNode,
  type SimulatedTopic,
  type View,
} from './cluster-memory.ts'
import { interceptedApi } from './intercepted-api.ts'
import { adminOf, inSyncMinOf, topicsOf } from './simulated-admin.ts'
import { endMoves } from './simulated-moves.ts'
import { isCopy } from '../../src/runtime/ownership.ts'

export type SimulatedAdmin = ClusterAdmin

/**
 * Simulates every cluster whose StrimziPodSets exist in `api`. A node is up and in sync while its pod is ready.
 * Requests fail unless a majority of the voters is up. The quorum leader changes only when a request finds it down.
 */
export class SimulatedKafka {
  /** The number of admin clients created and not yet closed. */
  openClients = 0
  /** One message for each restart that broke the quorum or `min.insync.replicas`. */
  readonly harms: string[] = []
  /** Names of the pods whose nodes report that they are recovering their logs. */
  readonly recovering: Set<string> = new Set()
  readonly #api: KubeApi
  readonly #clock: Clock
  readonly #memories = new Map<string, ClusterMemory>()
  /** The simulated `directory.id` of each volume, by the UID of its PVC or pod. */
  readonly #directories = new Map<string | undefined, Uuid>()

  constructor(api: KubeApi, clock: Clock) {
    this.#api = api
    this.#clock = clock
  }

  setTopic(
    cluster: ObjectName,
    topic: string,
    replicas: SimulatedTopic['replicas'],
    inSyncMin?: number,
  ): void {
    this.memoryOf(cluster).topics.set(topic, { replicas, inSyncMin })
  }

  /** Returns the mutable set of brokers that are fenced although their pods are ready. */
  fencedOf(cluster: ObjectName): Set<number> {
    return this.memoryOf(cluster).fenced
  }

  memoryOf(cluster: ObjectName): ClusterMemory {
    const memory = this.#memories.get(keyOf(cluster)) ?? new ClusterMemory()
    this.#memories.set(keyOf(cluster), memory)
    return memory
  }

  readonly connect = (bootstrap: readonly Address[]): SimulatedAdmin => {
    let isOpen = true
    this.openClients++
    return adminOf(
      () => this.#reach(bootstrap),
      () => {
        if (isOpen) this.openClients--
        isOpen = false
      },
    )
  }

  readonly isRecovering = async ({ host }: Address): Promise<boolean> =>
    this.recovering.has(host.split('.')[0]!)

  /** Wraps the Kubernetes API to record pod deletions that break the KRaft quorum or `min.insync.replicas`. */
  guarded(api: KubeApi): KubeApi {
    return {
      ...interceptedApi(api, () => {}),
      delete: async (kind, name) => {
        const harms = kind === podKind ? await this.#harmsOf(name) : []
        await api.delete(kind, name)
        this.harms.push(...harms)
      },
    }
  }

  /**
   * Describes how deleting a pod would break the KRaft quorum or `min.insync.replicas`. A pod that is no longer in
   * its StrimziPodSet counts as a permanent removal rather than a restart.
   */
  async #harmsOf({ name, namespace = '' }: ObjectName): Promise<string[]> {
    const pod = await this.#api.get(podKind, { name, namespace })
    const { [label.cluster]: cluster = '', [label.controllerName]: set = '' } =
      pod?.metadata.labels ?? {}
    const listed = (await this.#api.get(podSetKind, { name: set, namespace }))?.spec.pods ?? []
    const nodes = await this.#nodesOf(cluster, namespace)
    const node = nodes.find(({ podName, isUp }) => podName === name && isUp)
    if (node === undefined) return []
    const memory = this.memoryOf({ name: cluster, namespace })
    const { ids, up } = votersOf({ nodes, memory })
    if (listed.every(({ metadata }) => metadata.name !== name)) {
      return ids.includes(node.id) ? [`Deleting ${name} has taken a voter away.`] : []
    }
    const left = up.filter(({ id }) => id !== node.id && !memory.lagging.has(id))
    const losesQuorum = up.includes(node) && ids.length > 2 && left.length * 2 <= ids.length
    const broken = topicsOf({ nodes, memory }).filter(({ name: topic, partitions }) => {
      const min = inSyncMinOf(memory, topic)
      return partitions.some(
        ({ partition, inSyncReplicas: inSync }) =>
          memory.topics.get(topic)!.replicas[partition]!.length > min &&
          inSync.length <= min &&
          inSync.includes(node.id),
      )
    })
    memory.displaced.add(node.id)
    return [
      ...(losesQuorum ? [`Deleting ${name} has cost the quorum its majority.`] : []),
      ...broken.map((topic) => `Deleting ${name} has left ${topic.name} below its minimum.`),
    ]
  }

  async #reach(bootstrap: readonly Address[]): Promise<View> {
    const [, name = '', namespace = ''] =
      /\.(.+)-kafka-brokers\.([^.]+)\.svc$/.exec(bootstrap[0]?.host ?? '') ?? []
    const nodes = await this.#nodesOf(name, namespace)
    const brokers = nodes.filter(({ isBroker, isUp }) => isBroker && isUp)
    const [asked] = bootstrap.flatMap(({ host, port }) =>
      brokers.filter((broker) => broker.host === host && port === ports.replication),
    )
    const memory = this.memoryOf({ name, namespace })
    // In this simulation, if all controllers have new volumes, the quorum restarts with the static voters from
    // their config files.
    const isNew = ({ id, directoryId, isUp }: SimulatedNode): boolean =>
      isUp && memory.voters?.get(id) !== directoryId
    if (nodes.filter(({ isController }) => isController).every(isNew)) memory.voters = undefined
    const { ids, up } = votersOf({ nodes, memory })
    if (asked === undefined || up.length * 2 <= ids.length) {
      throw new ClientError('CLIENT_TIMED_OUT', 'No broker responded.')
    }
    endMoves(memory, this.#clock.wallMs())
    if (!up.some(({ id }) => id === memory.leaderId)) {
      memory.leaderId = up[0]!.id
      memory.leaderEpoch++
    }
    for (const { id } of brokers) memory.registered.add(id)
    const files = (await this.#api.get(configMapKind, { name: asked.podName, namespace }))?.data
    memory.featureLevel ??= featureLevelOf(files?.['metadata.version'] ?? '')
    const clusterId = files?.['cluster.id'] ?? ''
    return { nodes, handler: asked, memory, clusterId, nowMs: this.#clock.wallMs() }
  }

  #directoryOf(uid: string | undefined): Uuid {
    if (!this.#directories.has(uid))
      this.#directories.set(uid, testUuid(this.#directories.size + 1))
    return this.#directories.get(uid)!
  }

  /** Lists the cluster's nodes, each with the roles that its pod was created with. */
  async #nodesOf(cluster: string, namespace: string): Promise<SimulatedNode[]> {
    const scope = { namespace, labels: selectorOf({ [label.cluster]: cluster }) }
    const sets = (await this.#api.list(podSetKind, scope)).items.filter((set) => !isCopy(set))
    const live = (await this.#api.list(podKind, scope)).items.filter((pod) => !isCopy(pod))
    const claims = (await this.#api.list(claimKind, scope)).items
    const pods = [...sets.flatMap(({ spec }) => spec.pods), ...live]
    return [...new Map(pods.map((pod) => [pod.metadata.name, pod]))]
      .map(([podName, pod]) => ({
        id: nodeIdOf(pod),
        podName,
        host: podHost(cluster, namespace, podName),
        isBroker: pod.metadata.labels?.[label.brokerRole] === 'true',
        isController: pod.metadata.labels?.[label.controllerRole] === 'true',
        isUp: isPodReady(pod),
        logDirs: logDirectoriesIn(pod, nodeIdOf(pod)),
        directoryId: this.#directoryOf((claimsOfPod(pod, claims)[0] ?? pod).metadata.uid),
      }))
      .filter(({ isBroker, isController }) => isBroker || isController)
      .sort((one, other) => one.id - other.id)
  }
}
