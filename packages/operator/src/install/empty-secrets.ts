import { secretKind, typeOf } from '../kube/kinds.ts'
import type { Secret } from '../kube/objects.ts'
import { type ComponentType, metadataOf } from '../model/metadata.ts'
import {
  balancerApiSecretName,
  caCertSecretName,
  caKeySecretName,
  componentSecretName,
  trustBundleName,
} from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'

/** Builds a cluster's Secrets without data, so that rendering does not have to generate keys. */
export function emptySecretsOf(plan: ClusterPlan): Secret[] {
  const { name, spec, nodes } = plan
  const secrets = (component: ComponentType, names: readonly string[]): Secret[] =>
    names.map((one) => ({ ...typeOf(secretKind), metadata: metadataOf(plan, component, one) }))
  const caSecrets = (['cluster', 'clients'] as const)
    .filter((role) => spec[`${role}Ca`]?.generateCertificateAuthority !== false)
    .flatMap((role) => [caKeySecretName(name, role), caCertSecretName(name, role)])
  const entities = (['topic', 'user'] as const)
    .filter((entity) => spec.entityOperator?.[`${entity}Operator`] !== undefined)
    .map((entity) => componentSecretName(name, `entity-${entity}-operator`))
  return [
    ...secrets('certificate-authority', [...caSecrets, trustBundleName(name)]),
    ...secrets('kafka', [componentSecretName(name, 'cluster-operator')]),
    ...secrets('entity-operator', entities),
    ...secrets(
      'kafka-exporter',
      spec.kafkaExporter ? [componentSecretName(name, 'kafka-exporter')] : [],
    ),
    ...secrets(
      'cruise-control',
      spec.cruiseControl
        ? [componentSecretName(name, 'cruise-control'), balancerApiSecretName(name)]
        : [],
    ),
    ...secrets(
      'kafka',
      nodes.map(({ podName }) => podName),
    ),
  ]
}
