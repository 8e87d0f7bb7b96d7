/** The Services of listeners other than `internal`: one for bootstrap and one per broker. */
import { serviceKind, typeOf } from '../kube/kinds.ts'
import type { Fields, Labels, ObjectMeta, Service } from '../kube/objects.ts'
import type { BrokerOverride, KafkaListener, ServiceOverride } from '../resources/kafka.ts'
import { label } from '../resources/labels.ts'
import type { MetadataTemplate } from '../resources/shared.ts'
import { metadataOf, poolMetadataOf, selectorLabels } from './metadata.ts'
import { brokerServiceName, forNode, listenerBootstrapName } from './names.ts'
import type { ClusterPlan, NodePlan } from './plan.ts'
import { listenerPort, servicePort } from './ports.ts'

const SERVICE_TYPES: Partial<Record<KafkaListener['type'], string>> = {
  loadbalancer: 'LoadBalancer',
  nodeport: 'NodePort',
}

export function listenerServicesOf(plan: ClusterPlan, listener: KafkaListener): Service[] {
  const brokers = plan.nodes.filter(({ isBroker }) => isBroker)
  return [
    ...(hasBootstrapService(listener) ? [bootstrapService(plan, listener)] : []),
    ...brokers.map((node) => brokerService(plan, listener, node)),
  ]
}

export function hasBootstrapService({ configuration }: KafkaListener): boolean {
  return configuration?.createBootstrapService !== false
}

export function overrideOf(listener: KafkaListener, node: NodePlan): BrokerOverride | undefined {
  return listener.configuration?.brokers?.find(({ broker }) => broker === node.id)
}

function bootstrapService(plan: ClusterPlan, listener: KafkaListener): Service {
  const template = plan.spec.kafka.template?.['externalBootstrapService']
  const override = listener.configuration?.bootstrap
  const name = listenerBootstrapName(plan.name, listener)
  const metadata = metadataOf(plan, 'kafka', name, template?.metadata, override)
  const selector = { ...selectorLabels(plan, 'kafka'), [label.brokerRole]: 'true' }
  return serviceOf(listener, metadata, selector, override)
}

/** Builds the metadata of a broker's Service or route, from the pool's template with the given name. */
export function brokerMetadataOf(
  plan: ClusterPlan,
  listener: KafkaListener,
  node: NodePlan,
  template: string,
  defaults?: MetadataTemplate,
): ObjectMeta {
  const { perBrokerAnnotationsTemplate, perBrokerLabelsTemplate } = listener.configuration ?? {}
  const filled = (values: Labels = {}): Labels =>
    Object.fromEntries(Object.entries(values).map(([key, value]) => [key, forNode(value, node)]))
  return poolMetadataOf(
    plan,
    node.pool,
    brokerServiceName(plan.name, listener, node),
    defaults,
    node.pool.spec.template?.[template]?.metadata,
    { labels: filled(perBrokerLabelsTemplate), annotations: filled(perBrokerAnnotationsTemplate) },
    overrideOf(listener, node),
  )
}

function brokerService(plan: ClusterPlan, listener: KafkaListener, node: NodePlan): Service {
  const metadata = brokerMetadataOf(plan, listener, node, 'perPodService')
  const selector = {
    ...selectorLabels(plan, 'kafka'),
    [label.poolName]: node.pool.name,
    'statefulset.kubernetes.io/pod-name': node.podName,
  }
  return serviceOf(listener, metadata, selector, overrideOf(listener, node))
}

/**
 * Builds a listener's Service. If no node port is specified, Kubernetes assigns one, and reapplying the Service
 * does not change it.
 */
function serviceOf(
  listener: KafkaListener,
  metadata: ObjectMeta,
  selector: Labels,
  { externalIPs, loadBalancerIP, nodePort }: ServiceOverride = {},
): Service {
  const { configuration: options = {}, type } = listener
  const ofBalancer: Fields = {
    loadBalancerIP,
    loadBalancerClass: options['class'],
    loadBalancerSourceRanges: options['loadBalancerSourceRanges'],
    allocateLoadBalancerNodePorts: options['allocateLoadBalancerNodePorts'],
  }
  return {
    ...typeOf(serviceKind),
    metadata: { ...metadata, finalizers: options.finalizers },
    spec: {
      type: SERVICE_TYPES[type] ?? 'ClusterIP',
      selector,
      ports: [{ ...servicePort(listenerPort(listener)), nodePort }],
      externalIPs,
      externalTrafficPolicy: options['externalTrafficPolicy'],
      publishNotReadyAddresses: options['publishNotReadyAddresses'],
      ipFamilyPolicy: options['ipFamilyPolicy'],
      ipFamilies: options['ipFamilies'],
      ...(type === 'loadbalancer' ? ofBalancer : {}),
    },
  }
}
