import { claimKind } from '../kube/kinds.ts'
import { recordIn, recordOf } from '../model/claim-record.ts'
import { claimsOf } from '../model/claims.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { annotation, label } from '../resources/labels.ts'
import { canonicalJson } from '../runtime/digest.ts'
import { awaitAll } from '../runtime/await-all.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { hasAnnotations, isCopy, uidMarkOf } from '../runtime/ownership.ts'

/**
 * Backs up each node pool's state in an annotation on its PVCs, and removes that annotation from unused PVCs. Runs
 * after the StrimziPodSets are applied, so that the backup lists only nodes that may have run.
 */
export async function recordClaims(
  { context, inventory }: ClusterPass,
  plan: ClusterPlan,
  clusterId: string,
): Promise<void> {
  const used = new Set(claimsOf(plan).map(({ metadata }) => metadata.name))
  const patches = inventory.observed(claimKind).map(async (claim) => {
    const { metadata } = claim
    const pool = plan.pools.find(({ name }) => name === metadata.labels?.[label.poolName])
    const isUsed = pool !== undefined && used.has(metadata.name)
    if (metadata.deletionTimestamp !== undefined) return
    if (!isUsed && (isCopy(claim) || recordIn(claim)?.clusterId !== clusterId)) return
    const marks = isUsed && {
      [annotation.claimRecord]: canonicalJson(recordOf(plan, pool, clusterId)),
      ...uidMarkOf(metadata),
    }
    if (marks && hasAnnotations(metadata, marks)) return
    const annotations = marks || { [annotation.claimRecord]: null }
    await context.api.patch(claimKind, metadata, { metadata: { annotations } })
  })
  await awaitAll(patches)
}
