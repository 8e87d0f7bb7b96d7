import { deploymentKind } from '../kube/kinds.ts'
import { balancerName } from '../model/names.ts'
import { hasFinalizer } from '../rebalances/rebalance-state.ts'
import { EXECUTION_FINALIZER } from '../resources/rebalance.ts'
import { listRebalances } from './auto-rebalance.ts'
import type { ClusterPass, PassWait } from './cluster-pass.ts'

/** Postpones the removal of `spec.cruiseControl` during an execution, whose throttles only the balancer can clear. */
export async function awaitLastExecution(pass: ClusterPass): Promise<PassWait | undefined> {
  const { kafka, inventory } = pass
  const name = balancerName(kafka.metadata.name)
  const isDeployed = inventory
    .observed(deploymentKind)
    .some(({ metadata }) => metadata.name === name)
  if (kafka.spec?.cruiseControl !== undefined || !isDeployed) return undefined
  const executing = (await listRebalances(pass))?.find((it) =>
    hasFinalizer(it, EXECUTION_FINALIZER),
  )
  if (executing === undefined) return undefined
  const message = `The balancer is removed when KafkaRebalance ${executing.metadata.name} has stopped. If that resource is paused or does not stop, delete it.`
  return { message, isPolled: true }
}
