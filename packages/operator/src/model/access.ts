import type { Owner } from '../component/owner.ts'
import {
  disruptionBudgetKind,
  type Kind,
  networkPolicyKind,
  serviceAccountKind,
  typeOf,
} from '../kube/kinds.ts'
import type { Fields, ObjectMeta } from '../kube/objects.ts'
import type { Kafka } from '../resources/kafka.ts'
import { label } from '../resources/labels.ts'
import { buildInitBinding, needsInitBinding } from './init-container.ts'
import { type ComponentType, metadataOf, selectorLabels } from './metadata.ts'
import { kafkaName, ports } from './names.ts'
import type { ClusterPlan, DesiredObject } from './plan.ts'

/** Builds the nodes' ServiceAccount, ClusterRoleBinding, NetworkPolicy and PodDisruptionBudget. */
export function accessOf(plan: ClusterPlan): DesiredObject[] {
  const { nodes, settings, spec } = plan
  const { serviceAccount, podDisruptionBudget: budget } = spec.kafka.template ?? {}
  const name = kafkaName(plan.name)
  return [
    desired(serviceAccountKind, metadataOf(plan, 'kafka', name, serviceAccount?.metadata)),
    ...(needsInitBinding(plan) ? [buildInitBinding(plan, 'kafka', spec.kafka.template)] : []),
    ...networkPolicyOf(plan, 'kafka', `${plan.name}-network-policy-kafka`, ingressOf(plan)),
    ...(settings.generatesDisruptionBudgets
      ? [
          desired(disruptionBudgetKind, metadataOf(plan, 'kafka', name, budget?.metadata), {
            spec: {
              selector: { matchLabels: selectorLabels(plan, 'kafka') },
              // The PodDisruptionBudget uses `minAvailable`, because Kubernetes supports `maxUnavailable` only for
              // pods whose controller has a scale subresource.
              minAvailable: minAvailableOf(nodes.length, unavailableMaxOf(spec)),
            },
          }),
        ]
      : []),
  ]
}

export function unavailableMaxOf(spec: Kafka['spec']): number {
  return Number(spec?.kafka?.template?.['podDisruptionBudget']?.['maxUnavailable'] ?? 1)
}

/**
 * The `minAvailable` of an open PodDisruptionBudget. It allows one eviction at a time, because the eviction guard
 * must check each further one, unless `maxUnavailable` allows all pods to be down.
 */
export function minAvailableOf(podCount: number, unavailableMax: number): number {
  return unavailableMax >= podCount ? 0 : podCount - Math.min(unavailableMax, 1)
}

export function desired(kind: Kind, metadata: ObjectMeta, content: Fields = {}): DesiredObject {
  return { kind, object: { ...typeOf(kind), metadata, ...content } }
}

/** Builds a component's NetworkPolicy, or none if policy generation is disabled. */
export function networkPolicyOf(
  owner: Owner,
  component: ComponentType,
  name: string,
  ingress: readonly Fields[],
): DesiredObject[] {
  if (!owner.settings.generatesNetworkPolicies) return []
  const podSelector = { matchLabels: selectorLabels(owner, component) }
  const spec = { podSelector, policyTypes: ['Ingress'], ingress }
  return [desired(networkPolicyKind, metadataOf(owner, component, name), { spec })]
}

/** Builds an ingress rule for a port. Without peers, it allows all sources. */
export function ingressRule(port: number, peers: readonly Fields[] = []): Fields {
  return { ports: [{ port, protocol: 'TCP' }], from: peers.length === 0 ? undefined : peers }
}

/** Builds the NetworkPolicy peer that selects the Cluster Operator's pods. */
export function buildOperatorPeer({ namespace, settings }: Owner): Fields {
  const { operatorNamespace, operatorNamespaceLabels } = settings
  const ownLabel = operatorNamespace && { 'kubernetes.io/metadata.name': operatorNamespace }
  return {
    podSelector: { matchLabels: { [label.kind]: 'cluster-operator' } },
    namespaceSelector:
      operatorNamespace === namespace
        ? undefined
        : { matchLabels: operatorNamespaceLabels ?? (ownLabel || undefined) },
  }
}

function ingressOf(plan: ClusterPlan): Fields[] {
  const peer = (component: ComponentType): Fields => ({
    podSelector: { matchLabels: selectorLabels(plan, component) },
  })
  const operator = buildOperatorPeer(plan)
  return [
    ingressRule(ports.controlPlane, [peer('kafka'), operator]),
    ingressRule(ports.replication, [
      peer('kafka'),
      operator,
      peer('entity-operator'),
      ...(plan.spec.kafkaExporter ? [peer('kafka-exporter')] : []),
      ...(plan.spec.cruiseControl ? [peer('cruise-control')] : []),
      { podSelector: { matchLabels: { [label.backupOf]: plan.name } } },
    ]),
    ...plan.listeners.map(({ networkPolicyPeers, port }) => ingressRule(port, networkPolicyPeers)),
    ingressRule(ports.http),
  ]
}
