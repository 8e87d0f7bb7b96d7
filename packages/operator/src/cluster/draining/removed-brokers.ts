/**
 * The check after a broker's removal. A cordon does not stop a client that names the replicas itself, and a broker that
 * is down cannot be cordoned, so a broker can get a replica until it is unregistered.
 */
import { partitionNameOf } from '@samsa/base'
import { podKind } from '../../kube/kinds.ts'
import { nodeIdOf } from '../../model/remembered-pools.ts'
import { annotation, label } from '../../resources/labels.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { brokersWithReplicas, fetchHealth } from '../health.ts'
import { type QueryCluster, readyNodesOf } from '../query-cluster.ts'
import type { DrainRecord } from './drain-record.ts'

/** Returns the removed brokers that have replicas, and keeps their claims. `present` are the cluster's brokers. */
export async function checkRemovedBrokers(
  pass: ClusterPass,
  record: DrainRecord,
  {
    present,
    skipsScaleDownCheck,
  }: { readonly present: readonly number[]; readonly skipsScaleDownCheck: boolean },
  queryCluster: QueryCluster,
): Promise<readonly number[]> {
  const { findings, inventory } = pass
  const withPods = inventory
    .observed(podKind)
    .filter(({ metadata }) => metadata.labels?.[label.brokerRole] === 'true')
    .map(nodeIdOf)
  const gone = [...new Set([...record.of('emptied'), ...record.of('leaving'), ...withPods])].filter(
    (id) => !present.includes(id),
  )
  const forget = async (ids: readonly number[]): Promise<void> => {
    await record.remove('emptied', ids)
    await record.remove('leaving', ids)
  }
  if (gone.length === 0 || skipsScaleDownCheck) {
    await forget(gone)
    return []
  }
  await record.add('leaving', gone)
  const brokers = readyNodesOf(pass, 'brokerRole').filter(({ id }) => present.includes(id))
  const cluster = await queryCluster(brokers, (admin) =>
    admin.describeCluster({ includesFenced: true }),
  )
  const health = cluster.ok ? await fetchHealth(queryCluster, brokers) : cluster
  findings.isHeldBack = true
  findings.keepsClaims = true
  if (!cluster.ok || !health.ok) return []
  const holders = brokersWithReplicas(health.value)
  const stranded = gone.filter((id) => holders.has(id))
  const open = [...stranded, ...withPods, ...cluster.value.brokers.map(({ nodeId }) => nodeId)]
  await forget(gone.filter((id) => !open.includes(id)))
  findings.keepsClaims = stranded.length > 0
  const offline = health.value.partitions.find(
    ({ leaderId, replicas }) => leaderId < 0 && replicas.some((id) => stranded.includes(id)),
  )
  if (offline !== undefined) {
    findings.warnings.push({
      reason: 'PartitionsOnRemovedBrokers',
      message:
        `Brokers ${stranded.join(', ')} got replicas while they were being removed, and partition ` +
        `${partitionNameOf(offline)} is offline. Their claims are kept. Scale their pool up with these IDs in ` +
        `${annotation.nextNodeIds}, and then down again.`,
    })
  }
  return stranded
}
