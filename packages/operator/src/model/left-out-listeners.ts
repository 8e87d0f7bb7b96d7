/**
 * Decides which listeners behind a proxy a cluster runs without. Such a listener must not keep the operator from
 * managing the rest of the cluster, but one that the brokers already serve is never closed: it may have clients.
 */
import type { Fields } from '../kube/objects.ts'
import type { KafkaListener } from '../resources/kafka.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { ClusterInput, ClusterPlan } from './plan.ts'
import { listenerPort } from './ports.ts'
import { routeKinds } from './routes.ts'

/** The warning about each listener that is left out, by the listener's name. */
export type LeftOut = ReadonlyMap<string, string>

export const LEFT_OUT = 'UnsupportedListener'

/**
 * Plans a cluster without the listeners whose kind of object is unavailable. A running cluster also does without an
 * invalid listener behind a proxy, because earlier versions of the operator ignored those instead of checking them.
 */
export function planWithUsableListeners(
  { kafka, podSets, unavailableTypes }: ClusterInput,
  plan: (leftOut: LeftOut) => ClusterPlan,
): ClusterPlan {
  const leftOut = new Map<string, string>()
  const unopened: string[] = []
  for (const listener of kafka.spec?.kafka?.listeners ?? []) {
    const { name, type } = listener
    if (!routeKinds.has(type)) continue
    const why = unavailableTypes?.get(type)
    if (isOpen(listener, podSets)) {
      if (why === undefined) continue
      throw new InvalidResourceError(`Listener ${name} cannot be of type ${type}. ${why}`)
    }
    if (why === undefined) unopened.push(name)
    else leftOut.set(name, `Listener ${name} of type ${type} is left out. ${why}`)
  }
  const whole = attempt(plan, leftOut)
  if (!(whole instanceof InvalidResourceError)) return whole
  if (podSets.length === 0 || unopened.length === 0) throw whole
  const without = (names: readonly string[]): LeftOut =>
    new Map([
      ...leftOut,
      ...names.map((name) => [name, `Listener ${name} is left out. ${whole.message}`] as const),
    ])
  for (const name of unopened) {
    const rest = attempt(plan, without([name]))
    if (!(rest instanceof InvalidResourceError)) return rest
  }
  return plan(without(unopened))
}

function attempt(
  plan: (leftOut: LeftOut) => ClusterPlan,
  leftOut: LeftOut,
): ClusterPlan | InvalidResourceError {
  try {
    return plan(leftOut)
  } catch (error) {
    if (error instanceof InvalidResourceError) return error
    throw error
  }
}

/** Whether a current pod has a port with the listener's name or number. */
function isOpen(listener: KafkaListener, podSets: ClusterInput['podSets']): boolean {
  const { name, port } = listenerPort(listener)
  return podSets
    .flatMap(({ spec }) => spec.pods)
    .flatMap(({ spec }) => spec.containers)
    .flatMap((container) => (container['ports'] ?? []) as readonly Fields[])
    .some((open) => open['name'] === name || open['containerPort'] === port)
}
