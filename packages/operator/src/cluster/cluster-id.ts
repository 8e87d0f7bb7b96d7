import { claimKind, configMapKind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import { keptClusterId } from '../model/claim-record.ts'
import { configFiles } from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { kafkaKind } from '../resources/kinds.ts'
import { writeStatus } from '../runtime/write-status.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { creating } from './kafka-conditions.ts'

/**
 * Finds the cluster ID. If the status was lost, as after a restore from backup, the ID comes from the pools or the
 * nodes' ConfigMaps.
 */
export function knownClusterId({ kafka, pools, inventory }: ClusterPass): string | undefined {
  return [
    kafka.status?.clusterId,
    ...pools.map(({ status }) => status?.clusterId),
    ...inventory.observed(configMapKind).map(({ data }) => data?.[configFiles.clusterId]),
  ].find(Boolean)
}

/**
 * Chooses the cluster ID and writes it to the status before anything uses it, because volumes are formatted with
 * it.
 */
export async function ensureClusterId(pass: ClusterPass, plan: ClusterPlan): Promise<string> {
  const { context, kafka, inventory, findings } = pass
  if (kafka.status?.clusterId) return kafka.status.clusterId
  const clusterId =
    knownClusterId(pass) ??
    keptClusterId(plan, inventory.observed(claimKind)) ??
    context.random.uuid()
  const status = { ...kafka.status, clusterId, conditions: [creating] }
  findings.status = (await writeStatus(context, kafkaKind, kafka, status)).status
  if (findings.status?.clusterId === clusterId) return clusterId
  throw new KubeError(httpStatus.notFound, `Kafka ${kafka.metadata.name} has been deleted.`)
}
