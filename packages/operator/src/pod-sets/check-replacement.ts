import type { KubeApi } from '../kube/api.ts'
import { podKind } from '../kube/kinds.ts'
import { KubeError } from '../kube/kube-error.ts'
import type { Pod } from '../kube/objects.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { dryRunReplacement } from '../runtime/dry-run.ts'
import { podOf } from './reconcile-pod-set.ts'

/** Dry-runs the pod that would replace `old`. Returns a sentence for the status if the API server refuses it. */
export async function findReplacementRefusal(
  api: KubeApi,
  sets: readonly StrimziPodSet[],
  old: Pod,
): Promise<string | undefined> {
  const { name } = old.metadata
  try {
    for (const set of sets) {
      const listed = set.spec.pods.find(({ metadata }) => metadata.name === name)
      if (listed !== undefined) await dryRunReplacement(api, podKind, podOf(set, listed), old)
    }
    return undefined
  } catch (error) {
    if (!(error instanceof KubeError)) throw error
    return `Pod ${name} is not restarted, because the API server did not accept a dry run of its replacement: ${error.message}`
  }
}
