import type { OwnerName } from '../component/owner.ts'
import type { Labels } from '../kube/objects.ts'
import { label } from '../resources/labels.ts'
import type { Templates } from '../resources/shared.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { componentCommonName } from './names.ts'
import type { ClusterPlan } from './plan.ts'

const HOST_LENGTH_MAX = 63
const COMMON_NAME_LENGTH_MAX = 64

/**
 * Checks the cluster and pool names. Resource names may contain dots and be longer than Service names, host names
 * and certificate subjects allow.
 */
export function checkNames({ name, nodes }: ClusterPlan): void {
  const lengthMax = COMMON_NAME_LENGTH_MAX - componentCommonName('', 'entity-topic-operator').length
  if (name.length > lengthMax || !/^[a-z][a-z\d-]*$/.test(name)) {
    throw new InvalidResourceError(
      `${name} cannot be used in Service and certificate names. Give the Kafka a name of at most ` +
        `${lengthMax} characters that starts with a letter and has no dot.`,
    )
  }
  const node = nodes.find(
    ({ podName }) => podName.length > HOST_LENGTH_MAX || podName.includes('.'),
  )
  if (node === undefined) return
  throw new InvalidResourceError(
    `The pod name ${node.podName} must have at most ${HOST_LENGTH_MAX} characters and no dot. Rename pool ` +
      `${node.pool.name}.`,
  )
}

export function checkLabels({ resource, pools, spec }: ClusterPlan): void {
  const templates = [
    spec.kafka.template,
    spec.entityOperator?.template,
    spec.kafkaExporter?.template,
    spec.cruiseControl?.template,
    ...pools.map((pool) => pool.spec.template),
  ]
  const ofServices = spec.kafka.listeners.flatMap(({ configuration = {} }) => [
    configuration.bootstrap?.labels,
    configuration['perBrokerLabelsTemplate'],
    ...(configuration.brokers ?? []).map(({ labels }) => labels),
  ])
  const ofResources = [resource, ...pools.map((pool) => pool.resource)].map(
    (one) => one?.metadata.labels,
  )
  rejectReservedKeys(
    templates,
    [...ofResources, ...ofServices],
    'the Kafka, its listeners, its pools',
  )
}

/**
 * Rejects reserved labels and annotations in templates. Overriding Strimzi's labels would break Service selectors,
 * and the operator and a template would keep overwriting each other's annotations.
 */
export function rejectReservedKeys(
  templates: readonly (Templates | undefined)[],
  otherLabels: readonly (Labels | undefined)[],
  where: string,
): void {
  const metadata = templates
    .flatMap((sections) => Object.values(sections ?? {}))
    .map((section) => section?.metadata)
  const annotated = metadata
    .flatMap((one) => Object.keys(one?.annotations ?? {}))
    .find((key) => key.startsWith('samsa/'))
  if (annotated !== undefined) {
    throw new InvalidResourceError(
      `Annotations with the prefix samsa/ are reserved for the operator. Remove ${annotated} from the templates.`,
    )
  }
  const reserved = [...otherLabels, ...metadata.map((one) => one?.labels)]
    .flatMap((labels) => Object.keys(labels ?? {}))
    .find((key) => key.startsWith('strimzi.io/') && key !== label.cluster)
  if (reserved === undefined) return
  throw new InvalidResourceError(
    `Labels with the prefix strimzi.io/ are reserved for the operator. Remove ${reserved} from ${where} and the templates.`,
  )
}

/** Throws `InvalidResourceError` unless `service`, which contains the owner's name, is a valid name for a Service. */
export function checkServiceName({ kind, name }: OwnerName, service: string): void {
  const lengthMax = HOST_LENGTH_MAX - (service.length - name.length)
  if (name.length <= lengthMax && /^[a-z][a-z\d-]*$/.test(name)) return
  throw new InvalidResourceError(
    `${name} cannot be used in Service names. Give the ${kind} a name of at most ${lengthMax} ` +
      'characters that starts with a letter and has no dot.',
  )
}
