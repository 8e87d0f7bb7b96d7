/** The containers of the Entity Operator's pod. */
import type { Container, Labels } from '../kube/objects.ts'
import type { EntityContainerSpec } from '../resources/kafka.ts'
import { annotation, label } from '../resources/labels.ts'
import {
  containerOf,
  livenessProbe,
  type Named,
  readinessProbe,
  secretVolume,
} from '../model/containers.ts'
import { operatorLogArguments } from '../model/logging.ts'
import {
  caCertSecretName,
  caKeySecretName,
  bootstrapServiceName,
  componentSecretName,
  ports,
  trustBundleName,
} from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'

export interface Entity {
  readonly is: 'topic' | 'user'
  readonly spec: EntityContainerSpec
  /** The namespace that the operator watches. */
  readonly namespace: string
  readonly port: number
}

const INTERVAL_SECONDS_DEFAULT = 120
const trust = { name: 'ca-certs', mountPath: '/etc/cluster-ca-certs', readOnly: true }

/** Returns which of the Topic Operator and the User Operator the `Kafka` enables. */
export function entitiesOf({ spec, namespace }: ClusterPlan): Entity[] {
  return (['topic', 'user'] as const).flatMap((is) => {
    const own = spec.entityOperator?.[`${is}Operator`]
    if (own === undefined) return []
    const port = is === 'topic' ? 8080 : 8081
    return [{ is, spec: own, namespace: own.watchedNamespace || namespace, port }]
  })
}

export function hasBidirectionalTopics({ resource }: ClusterPlan): boolean {
  return resource.metadata.annotations?.[annotation.bidirectionalTopics]?.toLowerCase() === 'true'
}

const certificatesName = ({ is }: Entity): string => `e${is[0]}o-certs`

export function entityVolumesOf(plan: ClusterPlan): Named[] {
  return [
    ...entitiesOf(plan).map((one) =>
      secretVolume(
        certificatesName(one),
        componentSecretName(plan.name, `entity-${one.is}-operator`),
      ),
    ),
    secretVolume(trust.name, trustBundleName(plan.name)),
  ]
}

/**
 * Builds the Topic Operator's or User Operator's container in the Entity Operator pod, given the pod's certificate
 * annotations.
 */
export function entityContainerOf(
  plan: ClusterPlan,
  entity: Entity,
  annotations: Labels,
): Container {
  const { is, spec, port } = entity
  const { reconciliationIntervalSeconds = INTERVAL_SECONDS_DEFAULT, startupProbe } = spec
  const { reconciliationIntervalMs = reconciliationIntervalSeconds * 1000 } = spec
  const name = certificatesName(entity)
  const certificates = { name, mountPath: `/etc/${name}`, readOnly: true }
  const variables = {
    STRIMZI_NAMESPACE: entity.namespace,
    [is === 'topic' ? 'STRIMZI_RESOURCE_LABELS' : 'STRIMZI_LABELS']:
      `${label.cluster}=${plan.name}`,
    STRIMZI_KAFKA_BOOTSTRAP_SERVERS: `${bootstrapServiceName(plan.name)}.${plan.namespace}.svc:${ports.replication}`,
    STRIMZI_FULL_RECONCILIATION_INTERVAL_MS: String(reconciliationIntervalMs),
    SAMSA_TLS_TRUSTED_FILE: `${trust.mountPath}/cluster-ca.crt`,
    SAMSA_TLS_CERTIFICATE_FILE: `${certificates.mountPath}/entity-operator.crt`,
    SAMSA_TLS_KEY_FILE: `${certificates.mountPath}/entity-operator.key`,
    STRIMZI_CRUISE_CONTROL_ENABLED: is === 'topic' && plan.spec.cruiseControl ? 'true' : undefined,
    SAMSA_BIDIRECTIONAL_TOPICS: is === 'topic' && hasBidirectionalTopics(plan) ? 'true' : undefined,
    ...(is === 'user' ? userVariablesOf(plan, annotations) : {}),
  }
  const parts = {
    name: `${is}-operator`,
    image: spec.image,
    args: ['operator', `${is}s`, ...operatorLogArguments(spec.logging)],
    ports: [{ name: `healthcheck-${is[0]}o`, containerPort: port, protocol: 'TCP' }],
    env: Object.entries(variables).flatMap(([name, value]) => (value ? [{ name, value }] : [])),
    jvmOptions: spec.jvmOptions,
    resources: spec.resources,
    startupProbe: startupProbe && { httpGet: { path: '/healthy', port }, ...startupProbe },
    livenessProbe: livenessProbe('/healthy', port, spec.livenessProbe),
    readinessProbe: readinessProbe('/ready', port, spec.readinessProbe),
    volumeMounts: [certificates, trust],
  }
  const template = plan.spec.entityOperator?.template?.[`${is}OperatorContainer`]
  return containerOf(plan.settings, parts, template)
}

function userVariablesOf(
  { name, namespace, settings, spec }: ClusterPlan,
  annotations: Labels,
): Readonly<Record<string, string | undefined>> {
  return {
    STRIMZI_CA_NAMESPACE: namespace,
    STRIMZI_CA_CERT_NAME: caCertSecretName(name, 'clients'),
    STRIMZI_CA_KEY_NAME: caKeySecretName(name, 'clients'),
    STRIMZI_CA_VALIDITY: spec.clientsCa?.validityDays?.toString(),
    STRIMZI_CA_RENEWAL: spec.clientsCa?.renewalDays?.toString(),
    STRIMZI_MAINTENANCE_TIME_WINDOWS: spec.maintenanceTimeWindows?.join(';'),
    STRIMZI_SECRET_PREFIX: spec.entityOperator?.userOperator?.secretPrefix,
    STRIMZI_ACLS_ADMIN_API_SUPPORTED: String(spec.kafka.authorization !== undefined),
    STRIMZI_PKCS12_KEYSTORE_GENERATION: settings.generatesPkcs12 ? undefined : 'false',
    // The Entity Operator pod is replaced after the Kafka nodes, so all nodes already trust this generation of the
    // clients CA.
    SAMSA_CLIENTS_CA_GENERATION: annotations[annotation.clientsCaCertGeneration],
  }
}
