import { deploymentKind } from '../kube/kinds.ts'
import type { Pod } from '../kube/objects.ts'
import { HEAP_VARIABLE, type Named } from './containers.ts'
import { entityOperatorOf } from './entity-operator.ts'
import type { ClusterPlan } from './plan.ts'

/** Whether the operator gives a container this variable itself, so that a template cannot. */
export function isOwnVariable(plan: ClusterPlan, container: string, variable: string): boolean {
  if (container === 'kafka') {
    const hasHeapLimit = plan.pools.some(({ spec }) => spec.jvmOptions?.['-Xmx'] !== undefined)
    return variable === HEAP_VARIABLE && hasHeapLimit
  }
  const entityOperator = { ...plan.spec.entityOperator, template: {} }
  const facts = { clusterId: '', addresses: new Map(), certificateAnnotations: new Map() }
  const made = entityOperatorOf({ ...plan, spec: { ...plan.spec, entityOperator } }, facts)
  const deployment = made.find(({ kind }) => kind === deploymentKind)?.object as
    | { readonly spec?: { readonly template: Pod } }
    | undefined
  const found = deployment?.spec?.template.spec.containers.find(({ name }) => name === container)
  return ((found?.['env'] ?? []) as readonly Named[]).some(({ name }) => name === variable)
}
