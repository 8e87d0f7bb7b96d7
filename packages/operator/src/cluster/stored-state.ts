/** Cluster-wide operator state, stored as JSON in an annotation on the first controller's StrimziPodSet. */
import type { ClusterPlan } from '../model/plan.ts'
import { parsedAnnotation } from '../model/remembered-pools.ts'
import { podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { canonicalJson } from '../runtime/digest.ts'
import type { ClusterPass } from './cluster-pass.ts'

export interface StoredState<Value> {
  readonly found: Value
  /** Writes operator state to its StrimziPodSet annotation, unless it is unchanged. */
  readonly write: (next: Value) => Promise<void>
}

/**
 * Loads operator state from an annotation on the first KRaft controller's StrimziPodSet. If that controller is now
 * in another pool, moves the annotation there.
 */
export async function loadStoredState<Value extends object>(
  { context, inventory }: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
  name: string,
  blank: Value,
): Promise<StoredState<Value>> {
  const textOn = ({ metadata }: StrimziPodSet): string | undefined => metadata.annotations?.[name]
  const put = ({ metadata }: StrimziPodSet, text: string | null): Promise<unknown> =>
    context.api.patch(podSetKind, metadata, { metadata: { annotations: { [name]: text } } })
  const pool = plan.nodes.find(({ isController }) => isController)!.pool.name
  const home = sets.find((set) => set.metadata.labels?.[label.poolName] === pool)!
  const former = inventory
    .observed(podSetKind)
    .filter((set) => set.metadata.name !== home.metadata.name && textOn(set) !== undefined)
  const text = [home, ...former].map(textOn).find(Boolean)
  if (text !== undefined && text !== textOn(home)) await put(home, text)
  for (const set of former) await put(set, null)

  const found = { ...blank, ...(parsedAnnotation(text) as Partial<Value> | undefined) }
  let written = canonicalJson(found)
  const write = async (next: Value): Promise<void> => {
    if (canonicalJson(next) === written) return
    written = canonicalJson(next)
    await put(home, written)
  }
  return { found, write }
}
