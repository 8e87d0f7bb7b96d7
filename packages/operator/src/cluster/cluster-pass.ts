import type { Address } from '@samsa/base'
import type { ClusterPlan } from '../model/plan.ts'
import type { ModelSettings } from '../model/settings.ts'
import type { Kafka, KafkaStatus } from '../resources/kafka.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import type { Warning } from '../runtime/conditions.ts'
import type { AdminOf, ConnectAdmin, OperatorContext } from '../runtime/context.ts'
import type { Inventory } from './inventory.ts'

export type ClusterAdmin = AdminOf<
  | 'describeCluster'
  | 'describeQuorum'
  | 'listTopics'
  | 'describeLogDirs'
  | 'electPreferredLeaders'
  | 'unregisterBroker'
  | 'describeConfigs'
  | 'alterConfigs'
  | 'describeClientQuotas'
  | 'alterClientQuotas'
  | 'describeFeatures'
  | 'updateFeatures'
  | 'listPartitionReassignments'
  | 'alterPartitionReassignments'
  | 'alterReplicaLogDirs'
  | 'addRaftVoter'
  | 'removeRaftVoter'
>

export interface PassOptions {
  /** Undefined stands for all. */
  readonly namespaces: readonly (string | undefined)[]
  /** Of this process among the operator's replicas: the name of its pod. */
  readonly identity: string
  readonly settings: ModelSettings
  /** Between two passes over a cluster in which nothing changes. */
  readonly resyncMs: number
  /** A cluster that waits for longer has the reason `TimeoutException`. The operator goes on all the same. */
  readonly operationMsMax: number
  /** Of the operator, for the status. */
  readonly version: string
  readonly connect: ConnectAdmin<ClusterAdmin>
  /** Whether the node whose probes have this address says that it is recovering its logs. */
  readonly isRecovering: (address: Address) => Promise<boolean>
}

/** What the steps of one pass share. It ends with the pass. */
export interface ClusterPass {
  readonly context: OperatorContext
  readonly options: PassOptions
  /** As the pass has read it. */
  readonly kafka: Kafka
  readonly pools: readonly KafkaNodePool[]
  readonly inventory: Inventory
  readonly findings: Findings
  readonly schedule: Schedule
}

/** Outlives a pass, but only to spare the cluster requests: nothing depends on it after a restart of the operator. */
export interface Schedule {
  /** On the monotonic clock: partitions are not listed before then. */
  partitionCheckMs: number
}

export interface Plans {
  /** What this pass makes. */
  readonly plan: ClusterPlan
  /** What the resources ask for, and `plan` becomes once replicas and votes have moved. */
  readonly wanted: ClusterPlan
  /** The brokers that `plan` keeps for their partitions. */
  readonly occupiedBrokers: ReadonlySet<number>
  /** An annotation lets brokers and volumes go with their replicas. */
  readonly givesUp: boolean
}

/** What the steps have learnt for the status, however far they get. */
export interface Findings {
  /** The one that runs, or ran last. */
  step: string
  /** As it was last read or written. */
  status: KafkaStatus | undefined
  plan?: ClusterPlan
  listeners?: KafkaStatus['listeners']
  kafkaVersion?: string | undefined
  /** As the cluster has it. */
  metadataVersion?: string
  /** Something is left to do in a cluster that may be ready, and no watch tells when it can be done. */
  isHeldBack?: boolean
  /** The same, where that is a matter of seconds: replicas are being copied. */
  isUnderWay?: boolean
  /** A broker has responded to a request of this pass. */
  hasResponse?: boolean
  readonly warnings: Warning[]
}

/** Takes a step under a name, which the status tells should it fail. */
export function stepperOf({
  findings,
}: ClusterPass): <Value>(name: string, take: () => Value) => Value {
  return (name, take) => {
    findings.step = name
    return take()
  }
}

/** Why a pass ends before the cluster is ready. */
export interface Wait {
  /** Sentences for the status. */
  readonly message: string
  /** No watch tells when it is over, so the next pass comes soon. */
  readonly isPolled?: boolean
}
