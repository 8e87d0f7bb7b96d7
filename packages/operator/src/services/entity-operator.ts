import type { Component, Grant } from '../component/component.ts'
import { eventKind, type Kind, secretKind } from '../kube/kinds.ts'
import type { Fields } from '../kube/objects.ts'
import {
  caCertSecretName,
  caKeySecretName,
  entityBindingName,
  entityOperatorName,
} from '../model/names.ts'
import type { ClusterFacts, ClusterPlan } from '../model/plan.ts'
import { topicKind, userKind } from '../resources/kinds.ts'
import {
  entitiesOf,
  type Entity,
  entityContainerOf,
  entityVolumesOf,
  hasBidirectionalTopics,
} from './entity-containers.ts'

/** Returns undefined if the `Kafka` enables neither the Topic Operator nor the User Operator. */
export function planEntityOperator(plan: ClusterPlan, facts: ClusterFacts): Component | undefined {
  const entities = entitiesOf(plan)
  if (entities.length === 0) return undefined
  const certificates = facts.certificateAnnotations.get(entityOperatorName(plan.name)) ?? {}
  return {
    type: 'entity-operator',
    replicas: 1,
    isExclusive: true,
    containers: entities.map((entity) => entityContainerOf(plan, entity, certificates)),
    volumes: entityVolumesOf(plan),
    podAnnotations: certificates,
    ingressPorts: entities.map(({ port }) => port),
    needsApiToken: true,
    grants: entities.flatMap((entity) => grantsOf(plan, entity)),
    template: plan.spec.entityOperator?.template,
  }
}

function grantsOf(plan: ClusterPlan, { is, namespace }: Entity): Grant[] {
  const rule = ({ group, plural }: Kind, verbs: readonly string[], part = ''): Fields => ({
    apiGroups: [group],
    resources: [plural + part],
    verbs,
  })
  const names = {
    bindingName: entityBindingName(plan.name, is),
    roleSection: 'entityOperatorRole',
    bindingSection: `${is}OperatorRoleBinding`,
  }
  const read = ['get', 'list', 'watch']
  const status = rule(is === 'topic' ? topicKind : userKind, ['get', 'patch', 'update'], '/status')
  if (is === 'topic') {
    const topics = rule(topicKind, [...read, 'create', 'patch', 'update', 'delete'])
    const events = hasBidirectionalTopics(plan) ? [rule(eventKind, ['create'])] : []
    return [{ ...names, namespace, rules: [topics, status, ...events] }]
  }
  const secrets = rule(secretKind, [...read, 'create', 'patch', 'delete'])
  const watched = { ...names, namespace, rules: [rule(userKind, read), status, secrets] }
  if (namespace === plan.namespace) return [watched]
  const resourceNames = [caCertSecretName, caKeySecretName].map((nameOf) =>
    nameOf(plan.name, 'clients'),
  )
  const caSecretRule = { ...rule(secretKind, ['get']), resourceNames }
  return [watched, { ...names, namespace: plan.namespace, rules: [caSecretRule] }]
}
