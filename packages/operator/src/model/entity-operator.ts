import {
  deploymentKind,
  disruptionBudgetKind,
  type Kind,
  roleBindingKind,
  roleKind,
  secretKind,
  serviceAccountKind,
} from '../kube/kinds.ts'
import type { Fields, ObjectMeta } from '../kube/objects.ts'
import { topicKind, userKind } from '../resources/kinds.ts'
import { desired, ingressRule, networkPolicyOf } from './access.ts'
import { podSpecOf } from './containers.ts'
import { entitiesOf, type Entity, entityContainerOf, entityVolumesOf } from './entity-containers.ts'
import { metadataOf, selectorLabels } from './metadata.ts'
import {
  caCertSecretName,
  caKeySecretName,
  entityBindingName,
  entityOperatorName,
} from './names.ts'
import type { ClusterFacts, ClusterPlan, DesiredObject } from './plan.ts'

const COMPONENT = 'entity-operator'

/** The RBAC rules of the Topic Operator or User Operator in one namespace. */
interface Grant {
  readonly is: Entity['is']
  readonly namespace: string
  readonly rules: readonly Fields[]
}

/**
 * Builds the Entity Operator's objects, with the Deployment after its dependencies. Empty if the `Kafka` enables
 * neither operator.
 */
export function entityOperatorOf(plan: ClusterPlan, facts: ClusterFacts): DesiredObject[] {
  const entities = entitiesOf(plan)
  if (entities.length === 0) return []
  const name = entityOperatorName(plan.name)
  const selector = { matchLabels: selectorLabels(plan, COMPONENT) }
  const maxUnavailable =
    plan.spec.entityOperator?.template?.['podDisruptionBudget']?.['maxUnavailable'] ?? 1
  const budget = desired(disruptionBudgetKind, sectionMetadata(plan, 'podDisruptionBudget'), {
    spec: { selector, maxUnavailable },
  })
  const ingress = entities.map(({ port }) => ingressRule(port))
  const grants = entities.flatMap((entity) => grantsOf(plan, entity))
  return [
    desired(serviceAccountKind, sectionMetadata(plan, 'serviceAccount')),
    ...buildRbac(plan, grants),
    ...networkPolicyOf(plan, COMPONENT, name, ingress),
    ...(plan.settings.generatesDisruptionBudgets ? [budget] : []),
    desired(deploymentKind, sectionMetadata(plan, 'deployment'), {
      spec: {
        replicas: 1,
        // Two Entity Operator pods must never run at the same time, because they would conflict.
        strategy: { type: 'Recreate' },
        selector,
        template: podTemplateOf(plan, facts),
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

function grantsOf(plan: ClusterPlan, { is, namespace }: Entity): Grant[] {
  const rule = ({ group, plural }: Kind, verbs: readonly string[], part = ''): Fields => ({
    apiGroups: [group],
    resources: [plural + part],
    verbs,
  })
  const read = ['get', 'list', 'watch']
  const status = rule(is === 'topic' ? topicKind : userKind, ['get', 'patch', 'update'], '/status')
  if (is === 'topic') {
    const topics = rule(topicKind, [...read, 'create', 'patch', 'update', 'delete'])
    return [{ is, namespace, rules: [topics, status] }]
  }
  const secrets = rule(secretKind, [...read, 'create', 'patch', 'delete'])
  const watched = { is, namespace, rules: [rule(userKind, read), status, secrets] }
  if (namespace === plan.namespace) return [watched]
  const resourceNames = [caCertSecretName, caKeySecretName].map((nameOf) =>
    nameOf(plan.name, 'clients'),
  )
  const caSecretRule = { ...rule(secretKind, ['get']), resourceNames }
  return [watched, { is, namespace: plan.namespace, rules: [caSecretRule] }]
}

/** Builds one Role per namespace, and a RoleBinding for each operator that uses it. */
function buildRbac(plan: ClusterPlan, grants: readonly Grant[]): DesiredObject[] {
  const name = entityOperatorName(plan.name)
  const binding = {
    roleRef: { apiGroup: roleKind.group, kind: roleKind.name, name },
    subjects: [{ kind: serviceAccountKind.name, name, namespace: plan.namespace }],
  }
  return [...Map.groupBy(grants, ({ namespace }) => namespace)].flatMap(([namespace, here]) => {
    // Omit the owner reference in other namespaces, because Kubernetes would delete an object whose owner is in a
    // different namespace.
    const crossNamespace =
      namespace === plan.namespace ? {} : { namespace, ownerReferences: undefined }
    const placed = (section: string, own: string): ObjectMeta => ({
      ...sectionMetadata(plan, section, own),
      ...crossNamespace,
    })
    const rules = here.flatMap((grant) => grant.rules)
    return [
      desired(roleKind, placed('entityOperatorRole', name), { rules }),
      ...here.map(({ is }) => {
        const own = entityBindingName(plan.name, is)
        return desired(roleBindingKind, placed(`${is}OperatorRoleBinding`, own), binding)
      }),
    ]
  })
}

function podTemplateOf(plan: ClusterPlan, facts: ClusterFacts): Fields {
  const name = entityOperatorName(plan.name)
  const template = plan.spec.entityOperator?.template?.['pod']
  const certificates = facts.certificateAnnotations.get(name) ?? {}
  const { labels, annotations } = metadataOf(plan, COMPONENT, name, template?.metadata, {
    annotations: certificates,
  })
  const parts = {
    serviceAccountName: name,
    containers: entitiesOf(plan).map((entity) => entityContainerOf(plan, entity, certificates)),
    volumes: entityVolumesOf(plan),
  }
  return { metadata: { labels, annotations }, spec: podSpecOf(plan.settings, parts, template) }
}
