import { label } from '../resources/labels.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { componentCommonName } from './names.ts'
import type { ClusterPlan } from './plan.ts'

const HOST_LENGTH_MAX = 63
const COMMON_NAME_LENGTH_MAX = 64

/** Resources may have longer names than services, hosts and the subjects of certificates, and dots in them. */
export function checkNames({ name, nodes }: ClusterPlan): void {
  const lengthMax = COMMON_NAME_LENGTH_MAX - componentCommonName('', 'entity-topic-operator').length
  if (name.length > lengthMax || !/^[a-z][a-z\d-]*$/.test(name)) {
    throw new RefusedResourceError(
      `Services and certificates cannot be named after ${name}: give the Kafka a name of at most ${lengthMax} ` +
        'characters that begins with a letter and has no dot.',
    )
  }
  const node = nodes.find(
    ({ podName }) => podName.length > HOST_LENGTH_MAX || podName.includes('.'),
  )
  if (node === undefined) return
  throw new RefusedResourceError(
    `The pod ${node.podName} needs a name of at most ${HOST_LENGTH_MAX} characters without a dot: rename the pool ` +
      `${node.pool.name}.`,
  )
}

/** Services select pods by Strimzi's labels, and the operator would write its annotations and a template's in turn. */
export function checkLabels({ kafka, pools, spec }: ClusterPlan): void {
  const templates = [
    spec.kafka.template,
    spec.entityOperator?.template,
    ...pools.map((pool) => pool.spec.template),
  ]
  const owners = [
    kafka,
    ...pools.map(({ resource }) => resource),
    ...templates.flatMap((sections) => Object.values(sections ?? {})),
  ]
  const annotated = templates
    .flatMap((sections) => Object.values(sections ?? {}))
    .flatMap((section) => Object.keys(section?.metadata?.annotations ?? {}))
    .find((key) => key.startsWith('samsa/'))
  if (annotated !== undefined) {
    throw new RefusedResourceError(
      `Annotations below samsa/ are the operator's own: remove ${annotated} from the templates of the Kafka and its pools.`,
    )
  }
  const ofServices = spec.kafka.listeners.flatMap(({ configuration = {} }) => [
    configuration.bootstrap?.labels,
    configuration['perBrokerLabelsTemplate'],
    ...(configuration.brokers ?? []).map(({ labels }) => labels),
  ])
  const reserved = [...owners.map((owner) => owner?.metadata?.labels), ...ofServices]
    .flatMap((labels) => Object.keys(labels ?? {}))
    .find((key) => key.startsWith('strimzi.io/') && key !== label.cluster)
  if (reserved === undefined) return
  throw new RefusedResourceError(
    `Labels below strimzi.io/ are the operator's own: remove ${reserved} from the Kafka, its listeners, its pools and their templates.`,
  )
}
