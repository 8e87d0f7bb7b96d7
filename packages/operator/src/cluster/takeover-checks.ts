import { partitionNameOf, type TlsSettings } from '@samsa/base'
import {
  describeUnsupportedLevels,
  findUnsupportedLevels,
  formatLoweringCommand,
} from '@samsa/config'
import { retiredIn } from '../certificates/ca.ts'
import { operatorTlsOf } from '../certificates/operator-tls.ts'
import { identityOf, parseCertificates } from '../certificates/pem.ts'
import { TAKEOVER_BLOCKED } from '../component/strimzi-objects.ts'
import { secretKind } from '../kube/kinds.ts'
import type { Fields, Pod } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { LEFT_OUT } from '../model/left-out-listeners.ts'
import { bootstrapServiceName, caCertSecretName, componentSecretName } from '../model/names.ts'
import type { ClusterPlan, NodePlan } from '../model/plan.ts'
import { leavesIdsToPlatform } from '../model/pod-defaults.ts'
import { rememberedVoters } from '../model/remembered-pools.ts'
import { featureLevelOf, metadataVersionOf, NEWEST } from '../model/versions.ts'
import { dataVolumesOf, isPersistent } from '../model/volumes.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { fetchHealth } from './health.ts'
import { brokersOf, createClusterQuery, type QueryCluster } from './query-cluster.ts'

const BLOCKED_PREFIX = 'The cluster cannot be taken over from Strimzi yet. '

/** Rejects with `InvalidResourceError` if taking over a Strimzi cluster would stop nodes or cut off clients or data. */
export async function checkTakeover(
  pass: ClusterPass,
  plan: ClusterPlan,
  podSets: readonly StrimziPodSet[],
  pods: readonly Pod[],
): Promise<void> {
  if (rememberedVoters(podSets).size === 0) {
    throw blocked('It has no KRaft controllers. Migrate it from ZooKeeper with Strimzi first.')
  }
  checkSpec(plan)
  checkVolumeAccess(plan, pods)
  const query = createClusterQuery(pass, plan, await readStrimziTls(pass, plan))
  const response = await query(brokersOf(plan), (admin) => admin.describeFeatures())
  if (!response.ok) throw blocked(`Its feature levels are unknown. ${response.failure.message}`)
  const levels = new Map(response.value.map(({ name, level }) => [name, level]))
  const metadataVersion = levels.get('metadata.version') ?? 0
  if (metadataVersion > featureLevelOf(NEWEST)) {
    throw blocked(
      `Its metadata.version is ${metadataVersionOf(metadataVersion)}, which is newer than ${NEWEST}. Use a newer Samsa release.`,
    )
  }
  await checkEphemeralStorage(plan, query)
  const unsupported = findUnsupportedLevels(levels)
  if (unsupported.length === 0) return
  const port = plan.listeners[0]?.port ?? 'PORT'
  const command = formatLoweringCommand(unsupported, `${bootstrapServiceName(plan.name)}:${port}`)
  throw blocked(
    `It has ${describeUnsupportedLevels(unsupported)}, which Samsa does not support. Run "${command}".`,
  )
}

function checkSpec({ warnings }: ClusterPlan): void {
  const lost = warnings.find(({ reason }) => reason === LEFT_OUT)
  if (lost !== undefined) throw blocked(lost.message)
}

/** Strimzi's files belong to another user than Samsa's. Only an `fsGroup` makes them writable, and OpenShift assigns one. */
function checkVolumeAccess({ nodes }: ClusterPlan, pods: readonly Pod[]): void {
  for (const { podName, pool } of nodes) {
    const given = pool.spec.template?.['pod']?.['securityContext'] as Fields | undefined
    if (given === undefined || !leavesIdsToPlatform(given)) continue
    if (!dataVolumesOf(pool.spec.storage).some(isPersistent)) continue
    const pod = pods.find(({ metadata }) => metadata.name === podName)
    if ((pod?.spec['securityContext'] as Fields | undefined)?.['fsGroup'] !== undefined) continue
    throw blocked(
      `Pod ${podName} has no fsGroup, so Samsa could not write Strimzi's files. Add fsGroup: 1000 to template.pod.securityContext.`,
    )
  }
}

/**
 * Rejects taking over a Strimzi cluster if that would lose data. A takeover replaces every pod and so empties
 * ephemeral storage; only data that another node also has survives.
 */
async function checkEphemeralStorage(plan: ClusterPlan, query: QueryCluster): Promise<void> {
  const volumesOf = ({ pool }: NodePlan): ReturnType<typeof dataVolumesOf> =>
    dataVolumesOf(pool.spec.storage)
  const controllers = plan.nodes.filter(({ isController }) => isController)
  if (controllers.length === 1 && !controllers.flatMap(volumesOf).some(isPersistent)) {
    throw blocked(
      'Its only controller has ephemeral storage, so the restart would delete all topics. Create a new cluster instead.',
    )
  }
  const brokers = plan.nodes.filter((node) => node.isBroker && !volumesOf(node).every(isPersistent))
  if (brokers.length === 0) return
  const health = await fetchHealth(query, brokersOf(plan))
  if (!health.ok) throw blocked(`Its partitions are unknown. ${health.failure.message}`)
  const lost = health.value.partitions.find(
    ({ replicas }) => replicas.length === 1 && brokers.some(({ id }) => id === replicas[0]),
  )
  if (lost === undefined) return
  throw blocked(
    `The only replica of partition ${partitionNameOf(lost)} is on a broker with ephemeral storage, so the restart ` +
      'may delete its records. Add a replica, or delete the topic.',
  )
}

/** Reads the certificate with which Strimzi's Cluster Operator connects to the nodes. */
async function readStrimziTls(
  { inventory }: ClusterPass,
  { name, namespace, spec }: ClusterPlan,
): Promise<TlsSettings> {
  const [ownName, caName] = [
    componentSecretName(name, 'cluster-operator'),
    caCertSecretName(name, 'cluster'),
  ]
  const own = await inventory.find(secretKind, { name: ownName, namespace })
  const ca = await inventory.find(secretKind, { name: caName, namespace })
  const chain = parseCertificates(secretText(own, 'cluster-operator.crt'))
  const identity = identityOf(secretText(own, 'cluster-operator.key'), chain)
  const trusted = parseCertificates(secretText(ca, 'ca.crt'))
  if (identity === undefined || trusted.length === 0) {
    throw blocked(
      `Secret ${identity === undefined ? ownName : caName} has no usable certificate. Let Strimzi reconcile the cluster first.`,
    )
  }
  const retired = retiredIn(ca)
  if (retired.length > 0 && spec.clusterCa?.generateCertificateAuthority !== false) {
    throw blocked(`Secret ${caName} shows a CA key replacement. Let Strimzi finish it first.`)
  }
  return operatorTlsOf(identity, [...trusted, ...retired].map(String))
}

export function blocked(reason: string): InvalidResourceError {
  return new InvalidResourceError(`${BLOCKED_PREFIX}${reason}`, TAKEOVER_BLOCKED)
}

/** "Blocked" promises that nothing has changed, which no longer holds if a takeover is being resumed. */
export function asInterrupted({ message }: InvalidResourceError): InvalidResourceError {
  return new InvalidResourceError(
    `The takeover from Strimzi has labeled some objects but restarted no pod, and cannot continue yet. ${message.replace(BLOCKED_PREFIX, '')}`,
    'TakeoverInterrupted',
  )
}
