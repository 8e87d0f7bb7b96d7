import type { Labels } from '../kube/objects.ts'

/** What the Cluster Operator's environment says of the objects that it makes. */
export interface ModelSettings {
  /** Of nodes, their init containers and the Entity Operator: one image does all. */
  readonly image: string
  readonly imagePullPolicy: string | undefined
  readonly imagePullSecrets: readonly string[]
  /** Where the operator runs, for network policies; undefined outside of Kubernetes. */
  readonly operatorNamespace: string | undefined
  readonly operatorNamespaceLabels: Labels | undefined
  readonly dnsDomain: string
  readonly makesNetworkPolicies: boolean
  readonly makesDisruptionBudgets: boolean
  readonly makesPkcs12: boolean
  /** Whether the Entity Operator may watch another namespace than its cluster's. */
  readonly allowsWatchedNamespace: boolean
  /** Labels of a resource that its objects do not inherit. */
  readonly excludedLabels: RegExp
}

export const excludedLabelsDefault: RegExp =
  /^(app\.kubernetes\.io\/(?!part-of).*|kustomize\.toolkit\.fluxcd\.io.*)$/

export function defaultModelSettings(image: string): ModelSettings {
  return {
    image,
    imagePullPolicy: undefined,
    imagePullSecrets: [],
    operatorNamespace: undefined,
    operatorNamespaceLabels: undefined,
    dnsDomain: 'cluster.local',
    makesNetworkPolicies: true,
    makesDisruptionBudgets: true,
    makesPkcs12: true,
    allowsWatchedNamespace: false,
    excludedLabels: excludedLabelsDefault,
  }
}
