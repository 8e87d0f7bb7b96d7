import { podKind } from '../../kube/kinds.ts'
import { nodeIdOf } from '../../model/remembered-pools.ts'
import { featureLevelOf } from '../../model/versions.ts'
import { annotation, label } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import type { ClusterPass, Plans } from '../cluster-pass.ts'
import { type QueryCluster, readyNodesOf } from '../query-cluster.ts'
import { loadStoredState } from '../stored-state.ts'
import { controllersOf } from './dynamic-quorum.ts'

const FIRST_METADATA_VERSION = '4.4-IV2'

/**
 * Unregisters removed controllers (KIP-1312) once their pods are gone, because a running controller registers again.
 * Brokers cannot list the registered controllers, so the IDs are stored. Must run before a voter is removed.
 */
export async function unregisterControllers(
  pass: ClusterPass,
  { plan, wanted }: Plans,
  sets: readonly StrimziPodSet[],
  queryCluster: QueryCluster,
): Promise<void> {
  const { context, findings, inventory } = pass
  const blank: { readonly ids: readonly number[] } = { ids: [] }
  const stored = await loadStoredState(pass, plan, sets, annotation.removedControllers, blank)
  const pods = inventory
    .observed(podKind)
    .filter(({ metadata }) => metadata.labels?.[label.controllerRole] === 'true')
  const present = [...controllersOf(plan).map(({ id }) => id), ...pods.map(nodeIdOf)]
  const removed = new Set([...stored.found.ids, ...present])
  for (const { id } of controllersOf(wanted)) removed.delete(id)

  const gone = [...removed].filter((id) => !present.includes(id))
  const level = featureLevelOf(findings.status?.kafkaMetadataVersion ?? '')
  if (gone.length > 0 && level >= featureLevelOf(FIRST_METADATA_VERSION)) {
    const resource = `${plan.namespace}/${plan.name}`
    const response = await queryCluster(readyNodesOf(pass, 'brokerRole'), async (admin) => {
      for (const nodeId of gone) {
        await admin.unregisterController(nodeId)
        removed.delete(nodeId)
        context.logger.log('info', 'unregistered a controller', { resource, nodeId })
      }
    })
    if (!response.ok) findings.isHeldBack = true
  }
  await stored.write({ ids: [...removed] })
}
