import { serviceKind, typeOf } from '../kube/kinds.ts'
import type { Fields, Service, ServicePort } from '../kube/objects.ts'
import type { Listener } from '../resources/kafka.ts'
import { label } from '../resources/labels.ts'
import type { ResourceTemplate } from '../resources/shared.ts'
import { metadataOf, selectorLabels } from './metadata.ts'
import { bootstrapServiceName, brokersServiceName, ports } from './names.ts'
import type { ClusterPlan } from './plan.ts'

const DISCOVERY = 'strimzi.io/discovery'

export interface NamedPort {
  readonly name: string
  readonly port: number
}

export const controlPlanePort: NamedPort = { name: 'tcp-ctrlplane', port: ports.controlPlane }
export const replicationPort: NamedPort = { name: 'tcp-replication', port: ports.replication }
export const httpPort: NamedPort = { name: 'tcp-prometheus', port: ports.http }

/** Two listeners keep the names that their ports had in Strimzi's first releases. */
export function listenerPort({ name, port, type }: Listener): NamedPort {
  const isInternal = type === 'internal'
  if (isInternal && name === 'plain' && port === 9092) return { name: 'tcp-clients', port }
  if (isInternal && name === 'tls' && port === 9093) return { name: 'tcp-clientstls', port }
  return { name: `tcp-${name}`, port }
}

export function servicesOf(plan: ClusterPlan): Service[] {
  const internal = plan.listeners.filter(({ type }) => type === 'internal')
  return [bootstrapService(plan, internal), brokersService(plan, internal)]
}

function bootstrapService(plan: ClusterPlan, listeners: readonly Listener[]): Service {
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

function brokersService(plan: ClusterPlan, listeners: readonly Listener[]): Service {
  const template = plan.spec.kafka.template?.['brokersService']
  return {
    ...typeOf(serviceKind),
    metadata: metadataOf(plan, 'kafka', brokersServiceName(plan.name), template?.metadata),
    spec: {
      type: 'ClusterIP',
      clusterIP: 'None',
      // Nodes have to find each other to become ready.
      publishNotReadyAddresses: true,
      selector: selectorLabels(plan, 'kafka'),
      ports: [controlPlanePort, replicationPort, ...listeners.map(listenerPort)].map(servicePort),
      ...familiesOf(template),
    },
  }
}

function servicePort({ name, port }: NamedPort): ServicePort {
  return { name, port, targetPort: port, protocol: 'TCP' }
}

function familiesOf(template: ResourceTemplate | undefined): Fields {
  return { ipFamilyPolicy: template?.['ipFamilyPolicy'], ipFamilies: template?.['ipFamilies'] }
}
