/**
 * The model is pure, and has two stages. `planCluster` turns resources into a `ClusterPlan`: which nodes and listeners
 * there are. Functions of the plan make the objects; those for pods also need `ClusterFacts`, which are known only once
 * services and certificates exist.
 */
import type { Address } from '@samsa/base'
import type { Kind } from '../kube/kinds.ts'
import type { KubeObject, Labels } from '../kube/objects.ts'
import type { Kafka, KafkaSpec, Listener } from '../resources/kafka.ts'
import type { KafkaNodePool, NodePoolSpec } from '../resources/node-pool.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import type { Warning } from '../runtime/conditions.ts'
import type { ClaimRecord } from './remembered-pools.ts'
import type { ModelSettings } from './settings.ts'

export interface ClusterInput {
  readonly kafka: Kafka
  readonly pools: readonly KafkaNodePool[]
  /** As they are now: they remember which nodes there are, and with which roles and storage. */
  readonly podSets: readonly StrimziPodSet[]
  /** Of the cluster's claims, which stand in for sets that are gone. */
  readonly records?: readonly ClaimRecord[]
  /** Brokers that stay brokers whatever their pools say, since they have partitions. */
  readonly occupiedBrokers: ReadonlySet<number>
  /** Where they only may have some: a sentence that says why the cluster could not tell. */
  readonly occupancyDoubt?: string | undefined
  /** By the names of pools that keep the volumes they have: what one that goes would take with it. */
  readonly occupiedStorage?: ReadonlyMap<string, string>
  /** Controllers that stay controllers whatever their pools say, since they may still vote. */
  readonly heldVoters?: ReadonlySet<number>
  /** No controller is added: the quorum is static, or may be. */
  readonly isQuorumFixed?: boolean
  readonly settings: ModelSettings
}

export interface ClusterPlan {
  readonly name: string
  readonly namespace: string
  readonly kafka: Kafka
  readonly spec: KafkaSpec
  readonly settings: ModelSettings
  readonly pools: readonly PoolPlan[]
  /** Of all pools, by id. */
  readonly nodes: readonly NodePlan[]
  /** Brokers that run now, and are to be removed or to lose the role. */
  readonly leavingBrokers: readonly number[]
  /** Those that are made: the others are among the warnings. */
  readonly listeners: readonly Listener[]
  /** The `metadata.version` that the cluster is to have, as `4.3-IV0`. */
  readonly metadataVersion: string
  readonly warnings: readonly Warning[]
}

export interface PoolPlan {
  readonly name: string
  /** Undefined for a pool that the operator has filled in. */
  readonly resource: KafkaNodePool | undefined
  /** As it takes effect: with the Kafka's defaults, and without changes that were turned down. */
  readonly spec: NodePoolSpec
  readonly nodeIds: readonly number[]
}

export interface NodePlan {
  readonly id: number
  readonly pool: PoolPlan
  readonly podName: string
  readonly isBroker: boolean
  readonly isController: boolean
}

/** Where clients reach a listener. A port is text only as a placeholder, where there is no cluster to give one. */
export interface ListenerAddresses {
  /** Empty for node ports, whose hosts are known once pods are scheduled, and without a bootstrap service. */
  readonly bootstrap: readonly Address[]
  /** All names that the bootstrap service has in the cluster's DNS. */
  readonly bootstrapAliases?: readonly string[]
  readonly bootstrapNodePort?: number | string
  /** By node id. */
  readonly brokers: ReadonlyMap<number, BrokerAddress>
}

export interface BrokerAddress {
  /** Undefined where the pod finds it itself: that of its Kubernetes node. */
  readonly host: string | undefined
  readonly port: number | string
}

export interface ClusterFacts {
  readonly clusterId: string
  /** By the listeners' names. */
  readonly addresses: ReadonlyMap<string, ListenerAddresses>
  /**
   * Annotations that say which certificates a pod has, so that it is rolled when they change: by the names of pods, and
   * under `entityOperatorName` for the Entity Operator.
   */
  readonly certificateAnnotations: ReadonlyMap<string, Labels>
}

/** An object beside its kind, in lists of several kinds. */
export interface Desired {
  readonly kind: Kind
  readonly object: KubeObject
}

/** How the steps of planning tell of what has no effect. */
export type Warn = (warning: Warning) => void
