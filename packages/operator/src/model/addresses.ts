import { failure, type Result, success } from '@samsa/base'
import type { Service } from '../kube/objects.ts'
import type { KafkaListener } from '../resources/kafka.ts'
import { hasBootstrapService, overrideOf } from './broker-services.ts'
import {
  bootstrapServiceName,
  brokerServiceName,
  forNode,
  listenerBootstrapName,
  podHost,
} from './names.ts'
import type { BrokerAddress, ClusterPlan, ListenerAddresses, NodePlan } from './plan.ts'
import { portOfTemplate } from './port-template.ts'

type Addresses = ReadonlyMap<string, ListenerAddresses>

/** Looks up the load balancer address or node port that Kubernetes allocated to a Service, by its name. */
interface Allocations {
  readonly balancerOf: (service: string) => string
  readonly nodePortOf: (service: string) => number | string
}

const NAMED_SERVICES_MAX = 10

/**
 * Returns each listener's addresses, keyed by listener name. Fails with a message if Kubernetes has not allocated
 * all of them yet.
 */
export function addressesOf(
  plan: ClusterPlan,
  services: readonly Service[],
): Result<Addresses, string> {
  const { addresses, missing } = addressesSoFar(plan, services)
  if (missing.length === 0) return success(addresses)
  const named = missing.slice(0, NAMED_SERVICES_MAX)
  const more = missing.length > named.length ? ` and ${missing.length - named.length} more` : ''
  return failure(
    `Waiting for Kubernetes to allocate ${named.join(', ')}${more}. If this persists, check the events of ` +
      'these Services. If the cluster has no load balancer provider, use the listener type nodeport.',
  )
}

/**
 * Returns each listener's addresses, with a `<description>` placeholder for each address or port that Kubernetes
 * has not allocated yet.
 */
export function addressesSoFar(
  plan: ClusterPlan,
  services: readonly Service[],
): { readonly addresses: Addresses; readonly missing: readonly string[] } {
  const byName = new Map(services.map((service) => [service.metadata.name, service]))
  const missing: string[] = []
  const placeholder = (what: string): string => {
    missing.push(`the ${what}`)
    return `<${what}>`
  }
  const allocations: Allocations = {
    balancerOf(name) {
      const [first] = byName.get(name)?.status?.loadBalancer?.ingress ?? []
      return first?.hostname || first?.ip || placeholder(`address of the load balancer ${name}`)
    },
    nodePortOf: (name) =>
      byName.get(name)?.spec.ports[0]?.nodePort || placeholder(`node port of ${name}`),
  }
  const brokers = plan.nodes.filter(({ isBroker }) => isBroker)
  const entries = plan.listeners.map((listener): [string, ListenerAddresses] => [
    listener.name,
    {
      ...bootstrapOf(plan, listener, allocations),
      brokers: new Map(
        brokers.map((node) => {
          const usual = usualAddressOf(plan, listener, node, allocations)
          return [node.id, { ...usual, ...advertisedOf(listener, node) }]
        }),
      ),
    },
  ])
  return { addresses: new Map(entries), missing }
}

function bootstrapOf(
  plan: ClusterPlan,
  listener: KafkaListener,
  { balancerOf, nodePortOf }: Allocations,
): Omit<ListenerAddresses, 'brokers'> {
  const { name, namespace, settings } = plan
  const { port, type } = listener
  const service =
    type === 'internal' ? bootstrapServiceName(name) : listenerBootstrapName(name, listener)
  if (type === 'nodeport') return { bootstrap: [], bootstrapNodePort: nodePortOf(service) }
  if (type === 'loadbalancer') {
    return { bootstrap: hasBootstrapService(listener) ? [{ host: balancerOf(service), port }] : [] }
  }
  const host = `${service}.${namespace}.svc`
  return {
    bootstrap: [{ host: host + domainOf(plan, listener), port }],
    bootstrapAliases: [service, `${service}.${namespace}`, host, `${host}.${settings.dnsDomain}`],
  }
}

function usualAddressOf(
  plan: ClusterPlan,
  listener: KafkaListener,
  node: NodePlan,
  { balancerOf, nodePortOf }: Allocations,
): BrokerAddress {
  const { name, namespace } = plan
  const { port, type } = listener
  const service = brokerServiceName(name, listener, node)
  if (type === 'nodeport') return { host: undefined, port: nodePortOf(service) }
  if (type === 'loadbalancer') return { host: balancerOf(service), port }
  const host =
    type === 'internal' ? podHost(name, namespace, node.podName) : `${service}.${namespace}.svc`
  return { host: host + domainOf(plan, listener), port }
}

/** Returns the advertised host and port that the listener's configuration sets for a broker, if any. */
export function advertisedOf(
  listener: KafkaListener,
  node: NodePlan,
): { readonly host?: string; readonly port?: number } {
  const { advertisedHostTemplate: hosts, advertisedPortTemplate: ports } =
    listener.configuration ?? {}
  const override = overrideOf(listener, node)
  const host = override?.advertisedHost ?? (hosts && forNode(hosts, node))
  const port = override?.advertisedPort || (ports ? portOfTemplate(ports, node.id) : undefined)
  return { ...(host ? { host } : {}), ...(port === undefined ? {} : { port }) }
}

function domainOf({ settings }: ClusterPlan, { configuration }: KafkaListener): string {
  return configuration?.useServiceDnsDomain === true ? `.${settings.dnsDomain}` : ''
}
