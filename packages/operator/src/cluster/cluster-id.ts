import { configMapKind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import { kafkaKind } from '../resources/kinds.ts'
import { writeStatus } from '../runtime/write-status.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { creating } from './kafka-conditions.ts'

/**
 * Volumes are formatted with the id, so it stands in the status before anything uses it. A status that was lost, as
 * in a restore from a backup, gets it back from the pools or the nodes' ConfigMaps.
 */
export async function settleClusterId(pass: ClusterPass): Promise<string> {
  const { context, kafka, pools, inventory, findings } = pass
  if (kafka.status?.clusterId) return kafka.status.clusterId
  const remembered = [
    ...pools.map(({ status }) => status?.clusterId),
    ...inventory.observed(configMapKind).map(({ data }) => data?.['cluster.id']),
  ]
  const clusterId = remembered.find(Boolean) ?? context.random.uuid()
  const status = { ...kafka.status, clusterId, conditions: [creating] }
  findings.status = (await writeStatus(context, kafkaKind, kafka, status)).status
  if (findings.status?.clusterId === clusterId) return clusterId
  throw new KubeError(httpStatus.notFound, `Kafka ${kafka.metadata.name} has been deleted.`)
}
