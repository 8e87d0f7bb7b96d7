import type { Random, TlsSettings } from '@samsa/base'
import type { Labels, Pod, Secret } from '../kube/objects.ts'
import type { CaRole } from '../model/names.ts'
import type { ClusterPlan, ListenerAddresses } from '../model/plan.ts'
import type { Warning } from '../runtime/conditions.ts'

export interface CertificateInput {
  readonly plan: ClusterPlan
  readonly addresses: ReadonlyMap<string, ListenerAddresses>
  /** Secrets by name: those that the operator created for the cluster, plus any user-provided ones that exist. */
  readonly secrets: ReadonlyMap<string, Secret>
  /**
   * The pods of the Kafka nodes and the components. Their annotations show the progress of a CA key
   * replacement.
   */
  readonly pods: readonly Pod[]
  readonly nowMs: number
  readonly random: Random
}

export interface CertificatePlan {
  /**
   * The Secrets to apply, in order, excluding user-provided ones. A CA Secret carries the `resourceVersion` that
   * was read, and resets the `force-renew` and `force-replace` annotations in the same write that performs the
   * renewal.
   */
  readonly secrets: readonly Secret[]
  /** The annotations that identify each pod's certificates, used when building the pods. */
  readonly annotations: ReadonlyMap<string, Labels>
  /** TLS settings with which the operator connects to the brokers' replication listener. */
  readonly operatorTls: TlsSettings
  /** The PEM certificates that clients must trust, by TLS listener name, for the status. */
  readonly listenerCertificates: ReadonlyMap<string, readonly string[]>
  /** True while a new CA key is being rolled out to the pods. */
  readonly isReplacing: boolean
  readonly caExpiryMs: Readonly<Record<CaRole, number>>
  readonly warnings: readonly Warning[]
}
