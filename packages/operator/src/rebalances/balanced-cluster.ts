/** What a KafkaRebalance needs from its cluster: access to the balancer, and a time at which replicas may move. */
import { failure, type Result, success } from '@samsa/base'
import { ownLabels } from '../component/owner.ts'
import type { KubeApi } from '../kube/api.ts'
import { deploymentKind, podKind, secretKind } from '../kube/kinds.ts'
import { type Condition, isPodReady } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { selectorOf } from '../kube/selector.ts'
import { balancerApiSecretName, balancerName, ports, trustBundleName } from '../model/names.ts'
import { nodeIdOf, parsedAnnotation } from '../model/remembered-pools.ts'
import type { Kafka } from '../resources/kafka.ts'
import { kafkaKind, podSetKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import type { RebalanceSpec } from '../resources/rebalance.ts'
import type { Warning } from '../runtime/conditions.ts'
import type { SendHttp } from '../runtime/send-http.ts'
import { OPERATOR_USER, passwordKeyOf } from '../services/balancer-users.ts'
import { BalancerApi } from './balancer-api.ts'
import { CLUSTER_NOT_READY, NO_CLUSTER } from './rebalance-state.ts'
import { isCopy } from '../runtime/ownership.ts'

export interface BalancedCluster {
  readonly kafka: Kafka
  readonly balancer: BalancerApi
}

/** The cluster, or the reason and message for the NotReady condition of its rebalances. */
export type ClusterLookup = Result<BalancedCluster, Warning>

const INVALID = 'InvalidResourceException'

export async function connectToBalancer(
  api: KubeApi,
  sendHttp: SendHttp,
  { name, namespace }: { readonly name: string; readonly namespace: string },
  kafka: Kafka | undefined,
): Promise<ClusterLookup> {
  if (name === '') {
    const message = `Resource lacks label '${label.cluster}'. Set it to the name of the Kafka to rebalance.`
    return failure({ reason: INVALID, message })
  }
  if (kafka === undefined || kafka.metadata.deletionTimestamp !== undefined) {
    const message = `Kafka resource '${name}' identified by label '${label.cluster}' does not exist in namespace ${namespace}. Create it, or correct the label.`
    return failure({ reason: NO_CLUSTER, message })
  }
  if (kafka.spec?.cruiseControl === undefined) {
    const message = `Kafka resource lacks 'cruiseControl' declaration. Add spec.cruiseControl: {} to Kafka ${name}.`
    return failure({ reason: INVALID, message })
  }
  return openBalancer(api, sendHttp, kafka)
}

/** Connects to a balancer that the `Kafka` no longer declares. Returns undefined once its Deployment is deleted. */
export async function connectToRemovedBalancer(
  api: KubeApi,
  sendHttp: SendHttp,
  kafka: Kafka | undefined,
): Promise<ClusterLookup | undefined> {
  if (kafka === undefined || kafka.spec?.cruiseControl !== undefined) return undefined
  const { name, namespace } = kafka.metadata
  const deployment = await api.get(deploymentKind, { name: balancerName(name), namespace })
  return deployment && openBalancer(api, sendHttp, kafka)
}

async function openBalancer(
  api: KubeApi,
  sendHttp: SendHttp,
  kafka: Kafka,
): Promise<ClusterLookup> {
  const { name, namespace } = kafka.metadata
  const read = async (secret: string, key: string): Promise<string | undefined> =>
    secretText(await api.get(secretKind, { name: secret, namespace }), key)
  const password = await read(balancerApiSecretName(name), passwordKeyOf(OPERATOR_USER))
  const trusted = await read(trustBundleName(name), 'cluster-ca.crt')
  if (password === undefined || trusted === undefined) {
    const message = `Kafka cluster is not Ready: the balancer of ${name} is not deployed yet.`
    return failure({ reason: CLUSTER_NOT_READY, message })
  }
  const origin = `https://${balancerName(name)}.${namespace}.svc:${ports.balancer}`
  const access = { origin, trusted, username: OPERATOR_USER, password }
  return success({ kafka, balancer: new BalancerApi(sendHttp, access) })
}

/**
 * Explains why the cluster is not ready for a proposal, which would move all replicas off a broker that is only
 * restarting. Brokers that the rebalance empties may be down, since a dead broker could not be removed otherwise.
 */
export async function describeUnreadiness(
  api: KubeApi,
  kafka: Kafka,
  { mode, brokers = [] }: RebalanceSpec = {},
): Promise<string | undefined> {
  const { conditions = [] } = kafka.status ?? {}
  const find = (type: string): Condition | undefined => conditions.find((it) => it.type === type)
  if (find('Ready')?.status === 'True') return undefined
  if (mode === 'remove-brokers') {
    const scope = scopeOf(kafka)
    const listed = (await listPodSets(api, kafka)).flatMap(({ spec }) => spec.pods)
    const ready = (await api.list(podKind, scope)).items.filter(isPodReady)
    const down = listed.filter((pod) => ready.every((it) => it.metadata.name !== pod.metadata.name))
    if (down.length > 0 && down.every((pod) => brokers.includes(nodeIdOf(pod)))) return undefined
  }
  const { name } = kafka.metadata
  return `Kafka cluster is not Ready. The rebalance continues when ${name} is. ${find('NotReady')?.message ?? ''}`.trim()
}

/** Whether the Cluster Operator is itself moving replicas off brokers or volumes that are being removed. */
export async function isDraining(api: KubeApi, kafka: Kafka): Promise<boolean> {
  return (await listPodSets(api, kafka)).some(({ metadata }) => {
    const drains = parsedAnnotation(metadata.annotations?.[annotation.drains])
    return (drains as { readonly isMoving?: boolean } | undefined)?.isMoving === true
  })
}

async function listPodSets(api: KubeApi, kafka: Kafka) {
  return (await api.list(podSetKind, scopeOf(kafka))).items.filter((set) => !isCopy(set))
}

function scopeOf({ metadata: { name, namespace } }: Kafka) {
  return { namespace, labels: selectorOf(ownLabels({ kind: kafkaKind.name, name })) }
}

/** False while the cluster's pods belong to another operator, as before a takeover from Strimzi. */
export async function isManaged(api: KubeApi, { metadata }: Kafka): Promise<boolean> {
  const labels = selectorOf({ [label.cluster]: metadata.name, [label.kind]: kafkaKind.name })
  const { items } = await api.list(podSetKind, { namespace: metadata.namespace, labels })
  return items.every((set) => set.metadata.labels?.[label.managed] === 'true')
}
