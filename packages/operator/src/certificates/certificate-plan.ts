import type { Random, TlsSettings } from '@samsa/base'
import type { Labels, Pod, Secret } from '../kube/objects.ts'
import type { ClusterPlan, ListenerAddresses } from '../model/plan.ts'
import type { Warning } from '../runtime/conditions.ts'

export interface CertificateInput {
  readonly plan: ClusterPlan
  readonly addresses: ReadonlyMap<string, ListenerAddresses>
  /** By name: those that the operator has made for the cluster, and those of `givenSecretNames` that exist. */
  readonly secrets: ReadonlyMap<string, Secret>
  /** Of the nodes and the Entity Operator: their annotations tell how far a new key has got. */
  readonly pods: readonly Pod[]
  readonly nowMs: number
  readonly random: Random
}

export interface CertificatePlan {
  /**
   * All that are to exist, applied in this order. Those of authorities carry the `resourceVersion` that they were
   * decided from, and take `force-renew` and `force-replace` back in the write that fulfils them. A user's own Secrets
   * are not among them.
   */
  readonly secrets: readonly Secret[]
  /** For `ClusterFacts`. */
  readonly annotations: ReadonlyMap<string, Labels>
  /** With which the operator dials the replication listener. */
  readonly operatorTls: TlsSettings
  /** For the status, by the names of listeners with TLS: what their clients trust, as PEM. */
  readonly listenerCertificates: ReadonlyMap<string, readonly string[]>
  /** A new key is on its way through the pods. */
  readonly isReplacing: boolean
  readonly warnings: readonly Warning[]
}
