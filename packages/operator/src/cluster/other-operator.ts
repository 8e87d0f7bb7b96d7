/** Strimzi makes objects of the same names from the same resources, so a cluster must never have both operators. */
import type { KubeApi } from '../kube/api.ts'
import { claimKind, type Kind, podKind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { Condition, KubeObject, Pod } from '../kube/objects.ts'
import { selectorOf, selects } from '../kube/selector.ts'
import type { Kafka } from '../resources/kafka.ts'
import { kafkaKind, podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import { notReady, type Warning, warningCondition } from '../runtime/conditions.ts'
import type { OperatorContext } from '../runtime/context.ts'
import { writeStatus } from '../runtime/write-status.ts'
import { allEnded } from './all-ended.ts'
import type { PassOptions } from './cluster-pass.ts'
import type { ClusterName } from './observe.ts'

const OTHER_OPERATOR = 'OtherOperator'
const APACHE_VOLUMES = 'ApacheKafkaVolumes'
const NAMED_MAX = 3

/** Why a cluster is left alone. */
export interface Obstacle extends Warning {
  /** Whether the other operator may still be writing the status. */
  readonly sharesStatus: boolean
}

interface Variable {
  readonly name: string
  readonly value?: string
}

/** Sees other operators' pods in the namespaces that this one watches, and what they have made wherever they run. */
export async function findObstacle(
  api: KubeApi,
  options: PassOptions,
  cluster: ClusterName,
  kafka: Kafka,
  isRunByUs: boolean,
): Promise<Obstacle | undefined> {
  const strimzis = selectorOf({
    [label.cluster]: cluster.name,
    [label.name]: `${cluster.name}-kafka`,
  })
  const made = { namespace: cluster.namespace, labels: `${strimzis},!${label.managed}` }
  const [sets = [], claims = [], ...pods] = await allEnded<readonly KubeObject[]>([
    ...[podSetKind, claimKind].map(async (kind: Kind) => (await api.list(kind, made)).items),
    ...options.namespaces.map((namespace) => listOperatorPods(api, namespace, kafka, isRunByUs)),
  ])
  const other = (pods.flat() as Pod[]).find((pod) => !isOurs(pod, options) && manages(pod, kafka))
  const volumes =
    claims.length === 0
      ? ''
      : `Apache Kafka has written the volumes ${namesOf(claims)}. Samsa leaves them unchanged, since it lacks transactions ` +
        'and the new group protocols: make a Kafka of another name, and mirror the topics into it.'
  if (other !== undefined) {
    const message = `Samsa's operator leaves this cluster alone while another one manages it. ${howToStop(other)} ${volumes}`
    return { reason: OTHER_OPERATOR, message: message.trim(), sharesStatus: true }
  }
  if (sets.length > 0) {
    const message =
      `Samsa's operator leaves this cluster alone, since Strimzi has made it: StrimziPodSet ${namesOf(sets)}. ` +
      (volumes ||
        "To replace it with an empty one, stop Strimzi's Cluster Operator, delete the Kafka and apply it again.")
    return { reason: OTHER_OPERATOR, message, sharesStatus: true }
  }
  return claims.length === 0
    ? undefined
    : { reason: APACHE_VOLUMES, message: volumes, sharesStatus: false }
}

/** A failure in another namespace must not stop this cluster: deleting a namespace takes our rights in it away. */
async function listOperatorPods(
  api: KubeApi,
  namespace: string | undefined,
  { metadata }: Kafka,
  isRunByUs: boolean,
): Promise<readonly Pod[]> {
  try {
    const labels = `${label.kind}=cluster-operator,!${label.managed}`
    return (await api.list(podKind, { namespace, labels })).items
  } catch (error) {
    const isElsewhere = namespace !== undefined && namespace !== metadata.namespace
    if (!(error instanceof KubeError) || !isElsewhere) throw error
    const isGone = error.status === httpStatus.forbidden || error.status === httpStatus.notFound
    // A cluster that we have never run is not taken on a guess: the other operator may be in that namespace.
    if (isGone || isRunByUs) return []
    throw error
  }
}

/** What the other operator says of its cluster stays, since people wait for its `Ready`. */
export async function reportObstacle(
  context: OperatorContext,
  kafka: Kafka,
  obstacle: Obstacle,
): Promise<void> {
  const { status = {}, metadata } = kafka
  const theirs = (status.conditions ?? []).filter(
    ({ reason }) => reason !== OTHER_OPERATOR && reason !== APACHE_VOLUMES,
  )
  const conditions: Condition[] =
    obstacle.sharesStatus && theirs.length > 0
      ? [...theirs, warningCondition(obstacle)]
      : [notReady(obstacle.reason, obstacle.message)]
  const observedGeneration = obstacle.sharesStatus ? status.observedGeneration : metadata.generation
  await writeStatus(context, kafkaKind, kafka, { ...status, conditions, observedGeneration })
}

/** Our image in Strimzi's own Deployment has none of our labels. */
function isOurs({ metadata, spec }: Pod, { identity, settings }: PassOptions): boolean {
  return metadata.name === identity || spec.containers.some(({ image }) => image === settings.image)
}

function manages({ metadata, spec, status }: Pod, kafka: Kafka): boolean {
  if (status?.phase === 'Succeeded' || status?.phase === 'Failed') return false
  const variables = spec.containers.flatMap(
    (container) => (container['env'] ?? []) as readonly Variable[],
  )
  const valueOf = (wanted: string): string | undefined =>
    variables.find(({ name }) => name === wanted)?.value
  const watched = (valueOf('STRIMZI_NAMESPACE') ?? metadata.namespace ?? '')
    .split(',')
    .map((one) => one.trim())
  return (
    watched.some((one) => one === '*' || one === kafka.metadata.namespace) &&
    selects(valueOf('STRIMZI_CUSTOM_RESOURCE_SELECTOR') ?? '', kafka.metadata.labels)
  )
}

function howToStop({ metadata: { name, namespace, labels, ownerReferences } }: Pod): string {
  const replicaSet = ownerReferences?.find(({ kind }) => kind === 'ReplicaSet')?.name
  const deployment = replicaSet?.replace(`-${labels?.['pod-template-hash']}`, '')
  const stop =
    deployment === undefined
      ? `Stop the pod ${name} in the namespace ${namespace}`
      : `Stop it with "kubectl -n ${namespace} scale deployment ${deployment} --replicas 0"`
  return `${stop}, or keep it from this Kafka with STRIMZI_CUSTOM_RESOURCE_SELECTOR.`
}

function namesOf(objects: readonly KubeObject[]): string {
  const names = objects.slice(0, NAMED_MAX).map(({ metadata }) => metadata.name)
  return (
    names.join(', ') + (objects.length > NAMED_MAX ? ` and ${objects.length - NAMED_MAX} more` : '')
  )
}
