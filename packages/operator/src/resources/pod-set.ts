import type { Condition, KubeObject, Labels, Pod } from '../kube/objects.ts'

/** Pods by name, each written out whole. Its controller makes the missing ones, and never replaces one that runs. */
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
