import {
  deploymentKind,
  disruptionBudgetKind,
  roleBindingKind,
  roleKind,
  serviceAccountKind,
} from '../kube/kinds.ts'
import type { Container, Fields, ObjectMeta } from '../kube/objects.ts'
import type { EntityContainerSpec } from '../resources/kafka.ts'
import { topicKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import { desired, ingressRule, networkPolicyOf } from './access.ts'
import {
  containerOf,
  livenessProbe,
  podSpecOf,
  readinessProbe,
  secretVolume,
} from './containers.ts'
import { operatorLogArguments } from './logging.ts'
import { metadataOf, selectorLabels } from './metadata.ts'
import {
  bootstrapServiceName,
  componentSecretName,
  entityOperatorName,
  ports,
  trustBundleName,
} from './names.ts'
import type { ClusterFacts, ClusterPlan, Desired } from './plan.ts'

const COMPONENT = 'entity-operator'
const HEALTH_PORT = 8080
const INTERVAL_SECONDS_DEFAULT = 120
const certificates = { name: 'eto-certs', mountPath: '/etc/eto-certs', readOnly: true }
const trust = { name: 'ca-certs', mountPath: '/etc/cluster-ca-certs', readOnly: true }

/** The Deployment comes last, after all that its pod needs. Empty where the `Kafka` has no Topic Operator. */
export function entityOperatorOf(plan: ClusterPlan, facts: ClusterFacts): Desired[] {
  const topics = plan.spec.entityOperator?.topicOperator
  if (topics === undefined) return []
  const name = entityOperatorName(plan.name)
  const selector = { matchLabels: selectorLabels(plan, COMPONENT) }
  const maxUnavailable =
    plan.spec.entityOperator?.template?.['podDisruptionBudget']?.['maxUnavailable'] ?? 1
  const budget = desired(disruptionBudgetKind, sectionMetadata(plan, 'podDisruptionBudget'), {
    spec: { selector, maxUnavailable },
  })
  return [
    desired(serviceAccountKind, sectionMetadata(plan, 'serviceAccount')),
    ...rightsOf(plan, topics.watchedNamespace || plan.namespace),
    ...networkPolicyOf(plan, COMPONENT, name, [ingressRule(HEALTH_PORT)]),
    ...(plan.settings.makesDisruptionBudgets ? [budget] : []),
    desired(deploymentKind, sectionMetadata(plan, 'deployment'), {
      spec: {
        replicas: 1,
        // Two would work against each other.
        strategy: { type: 'Recreate' },
        selector,
        template: podTemplateOf(plan, topics, facts),
      },
    }),
  ]
}

function sectionMetadata(
  plan: ClusterPlan,
  section: string,
  name = entityOperatorName(plan.name),
): ObjectMeta {
  return metadataOf(plan, COMPONENT, name, plan.spec.entityOperator?.template?.[section]?.metadata)
}

function rightsOf(plan: ClusterPlan, namespace: string): Desired[] {
  const name = entityOperatorName(plan.name)
  // Kubernetes would delete an object whose owner is in another namespace.
  const placed = (metadata: ObjectMeta): ObjectMeta =>
    namespace === plan.namespace ? metadata : { ...metadata, namespace, ownerReferences: undefined }
  const rule = (part: string, verbs: readonly string[]): Fields => ({
    apiGroups: [topicKind.group],
    resources: [topicKind.plural + part],
    verbs,
  })
  const bindingName = `${plan.name}-entity-topic-operator-role`
  return [
    desired(roleKind, placed(sectionMetadata(plan, 'entityOperatorRole')), {
      rules: [
        rule('', ['get', 'list', 'watch', 'create', 'patch', 'update', 'delete']),
        rule('/status', ['get', 'patch', 'update']),
      ],
    }),
    desired(
      roleBindingKind,
      placed(sectionMetadata(plan, 'topicOperatorRoleBinding', bindingName)),
      {
        roleRef: { apiGroup: roleKind.group, kind: roleKind.name, name },
        subjects: [{ kind: serviceAccountKind.name, name, namespace: plan.namespace }],
      },
    ),
  ]
}

function podTemplateOf(
  plan: ClusterPlan,
  topics: EntityContainerSpec,
  facts: ClusterFacts,
): Fields {
  const name = entityOperatorName(plan.name)
  const template = plan.spec.entityOperator?.template?.['pod']
  const { labels, annotations } = metadataOf(plan, COMPONENT, name, template?.metadata, {
    annotations: facts.certificateAnnotations.get(name) ?? {},
  })
  const parts = {
    serviceAccountName: name,
    containers: [topicContainerOf(plan, topics)],
    volumes: [
      secretVolume(certificates.name, componentSecretName(plan.name, 'entity-topic-operator')),
      secretVolume(trust.name, trustBundleName(plan.name)),
    ],
  }
  return { metadata: { labels, annotations }, spec: podSpecOf(plan.settings, parts, template) }
}

function topicContainerOf(plan: ClusterPlan, topics: EntityContainerSpec): Container {
  const { reconciliationIntervalSeconds = INTERVAL_SECONDS_DEFAULT, startupProbe } = topics
  const { reconciliationIntervalMs = reconciliationIntervalSeconds * 1000 } = topics
  const variables = {
    STRIMZI_NAMESPACE: topics.watchedNamespace || plan.namespace,
    STRIMZI_RESOURCE_LABELS: `${label.cluster}=${plan.name}`,
    STRIMZI_KAFKA_BOOTSTRAP_SERVERS: `${bootstrapServiceName(plan.name)}.${plan.namespace}.svc:${ports.replication}`,
    STRIMZI_FULL_RECONCILIATION_INTERVAL_MS: String(reconciliationIntervalMs),
    SAMSA_TLS_TRUSTED_FILE: `${trust.mountPath}/cluster-ca.crt`,
    SAMSA_TLS_CERTIFICATE_FILE: `${certificates.mountPath}/entity-operator.crt`,
    SAMSA_TLS_KEY_FILE: `${certificates.mountPath}/entity-operator.key`,
  }
  const parts = {
    name: 'topic-operator',
    image: topics.image,
    args: ['operator', 'topics', ...operatorLogArguments(topics.logging)],
    ports: [{ name: 'healthcheck-to', containerPort: HEALTH_PORT, protocol: 'TCP' }],
    env: Object.entries(variables).map(([name, value]) => ({ name, value })),
    jvmOptions: topics.jvmOptions,
    resources: topics.resources,
    startupProbe: startupProbe && {
      httpGet: { path: '/healthy', port: HEALTH_PORT },
      ...startupProbe,
    },
    livenessProbe: livenessProbe('/healthy', HEALTH_PORT, topics.livenessProbe),
    readinessProbe: readinessProbe('/ready', HEALTH_PORT, topics.readinessProbe),
    volumeMounts: [certificates, trust],
  }
  return containerOf(
    plan.settings,
    parts,
    plan.spec.entityOperator?.template?.['topicOperatorContainer'],
  )
}
