import { serviceKind, typeOf } from '../kube/kinds.ts'
import type { Fields, Service } from '../kube/objects.ts'
import type { KafkaListener } from '../resources/kafka.ts'
import { label } from '../resources/labels.ts'
import type { ResourceTemplate } from '../resources/shared.ts'
import { listenerServicesOf } from './broker-services.ts'
import { metadataOf, selectorLabels } from './metadata.ts'
import { bootstrapServiceName, brokersServiceName } from './names.ts'
import type { ClusterPlan } from './plan.ts'
import { controlPlanePort, listenerPort, replicationPort, servicePort } from './ports.ts'

const DISCOVERY = 'strimzi.io/discovery'

export function servicesOf(plan: ClusterPlan): Service[] {
  const internal = plan.listeners.filter(({ type }) => type === 'internal')
  const others = plan.listeners.filter(({ type }) => type !== 'internal')
  return [
    bootstrapService(plan, internal),
    brokersService(plan, internal),
    ...others.flatMap((listener) => listenerServicesOf(plan, listener)),
  ]
}

function bootstrapService(plan: ClusterPlan, listeners: readonly KafkaListener[]): Service {
  const template = plan.spec.kafka.template?.['bootstrapService']
  const offers = listeners.map(({ authentication, port, tls }) => ({
    port,
    tls,
    protocol: 'kafka',
    auth: authentication?.type ?? 'none',
  }))
  const discovery = {
    labels: { [DISCOVERY]: 'true' },
    annotations: { [DISCOVERY]: JSON.stringify(offers) },
  }
  const name = bootstrapServiceName(plan.name)
  return {
    ...typeOf(serviceKind),
    metadata: metadataOf(plan, 'kafka', name, template?.metadata, discovery),
    spec: {
      type: 'ClusterIP',
      selector: { ...selectorLabels(plan, 'kafka'), [label.brokerRole]: 'true' },
      ports: [replicationPort, ...listeners.map(listenerPort)].map(servicePort),
      ...familiesOf(template),
    },
  }
}

function brokersService(plan: ClusterPlan, listeners: readonly KafkaListener[]): Service {
  const template = plan.spec.kafka.template?.['brokersService']
  return {
    ...typeOf(serviceKind),
    metadata: metadataOf(plan, 'kafka', brokersServiceName(plan.name), template?.metadata),
    spec: {
      type: 'ClusterIP',
      clusterIP: 'None',
      // Kafka nodes must be able to resolve each other's DNS names before their pods are ready.
      publishNotReadyAddresses: true,
      selector: selectorLabels(plan, 'kafka'),
      ports: [controlPlanePort, replicationPort, ...listeners.map(listenerPort)].map(servicePort),
      ...familiesOf(template),
    },
  }
}

function familiesOf(template: ResourceTemplate | undefined): Fields {
  return { ipFamilyPolicy: template?.['ipFamilyPolicy'], ipFamilies: template?.['ipFamilies'] }
}
