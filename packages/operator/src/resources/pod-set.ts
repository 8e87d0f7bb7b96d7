import type { Condition, KubeObject, Labels, Pod } from '../kube/objects.ts'

/**
 * A StrimziPodSet: a list of complete pod definitions. Its controller creates missing pods and never replaces a
 * running one.
 */
export interface StrimziPodSet extends KubeObject {
  readonly spec: {
    readonly selector: { readonly matchLabels: Labels }
    readonly pods: readonly Pod[]
  }
  readonly status?: {
    readonly conditions?: readonly Condition[]
    readonly observedGeneration?: number | undefined
    readonly pods?: number
    readonly readyPods?: number
    readonly currentPods?: number
  }
}
