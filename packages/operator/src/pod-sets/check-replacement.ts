import type { KubeApi } from '../kube/api.ts'
import { podKind } from '../kube/kinds.ts'
import { KubeError } from '../kube/kube-error.ts'
import type { Pod } from '../kube/objects.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { canonicalJson } from '../runtime/digest.ts'
import { dryRunReplacement, exceedsQuota } from '../runtime/dry-run.ts'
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
    return describeRefusal(name, error)
  }
}

/**
 * Dry-runs the pods whose spec `next` changes, and rejects with `KubeError` if one is refused. Once the StrimziPodSet
 * lists such a pod, it would not come back after an eviction.
 */
export async function dryRunChangedPods(
  api: KubeApi,
  next: StrimziPodSet,
  live: StrimziPodSet,
): Promise<void> {
  for (const listed of next.spec.pods) {
    const { name } = listed.metadata
    const old = live.spec.pods.find(({ metadata }) => metadata.name === name)
    if (old === undefined || canonicalJson(old.spec) === canonicalJson(listed.spec)) continue
    try {
      await dryRunReplacement(api, podKind, podOf(live, listed), undefined)
    } catch (error) {
      // The same change may free the quota elsewhere, so only the restart itself checks it.
      if (exceedsQuota(error)) continue
      if (!(error instanceof KubeError)) throw error
      throw new KubeError(error.status, describeRefusal(name, error), { cause: error })
    }
  }
}

function describeRefusal(pod: string, { message }: KubeError): string {
  return `Pod ${pod} is not restarted, because the API server did not accept a dry run of its replacement: ${message}`
}
