import type { KubeObject } from '../kube/objects.ts'
import { describeMissing, type Reference } from '../model/references.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { Inventory } from './inventory.ts'
import { summarizeProblems } from './pod-problem.ts'

export const MISSING_REFERENCE = 'MissingReference'

/**
 * Rejects with `InvalidResourceError` if one of these objects does not exist. The API server would accept a pod that
 * needs it, but it would never start.
 */
export async function rejectMissingReferences(
  inventory: Inventory,
  namespace: string,
  references: readonly Reference[],
): Promise<void> {
  const found = new Map<Reference, KubeObject | undefined>()
  for (const one of references)
    found.set(one, await inventory.find(one.kind, { name: one.name, namespace }))
  const problems = describeMissing(references, (one) => found.get(one), 'does not exist')
  if (problems.length === 0) return
  throw new InvalidResourceError(
    `${summarizeProblems(problems)} Create what is missing in namespace ${namespace}, or remove the reference.`,
    MISSING_REFERENCE,
  )
}
