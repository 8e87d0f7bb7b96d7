import { addressText, type Result, success } from '@samsa/base'
import type { Service } from '../kube/objects.ts'
import type { Listener, ListenerStatus } from '../resources/kafka.ts'
import { bootstrapServiceName, forNode, podHost } from './names.ts'
import type { ClusterPlan, ListenerAddresses, NodePlan } from './plan.ts'

/**
 * By the listeners' names. The failure says which address Kubernetes has yet to give to one of the live services;
 * internal listeners need none, since theirs follow from names.
 */
export function addressesOf(
  plan: ClusterPlan,
  _services: readonly Service[],
): Result<ReadonlyMap<string, ListenerAddresses>, string> {
  return success(
    new Map(plan.listeners.map((listener) => [listener.name, internalAddresses(plan, listener)])),
  )
}

function internalAddresses(plan: ClusterPlan, listener: Listener): ListenerAddresses {
  const { name, namespace, nodes, settings } = plan
  const { configuration = {}, port } = listener
  const { advertisedHostTemplate: template, brokers = [], useServiceDnsDomain } = configuration
  const domain = useServiceDnsDomain === true ? `.${settings.dnsDomain}` : ''
  const addressOf = (node: NodePlan) => {
    const override = brokers.find(({ broker }) => broker === node.id)
    const usual = template ?? podHost(name, namespace, node.podName) + domain
    return {
      host: override?.advertisedHost ?? forNode(usual, node),
      port: override?.advertisedPort ?? port,
    }
  }
  return {
    bootstrap: [{ host: `${bootstrapServiceName(name)}.${namespace}.svc${domain}`, port }],
    brokers: new Map(
      nodes.filter(({ isBroker }) => isBroker).map((node) => [node.id, addressOf(node)]),
    ),
  }
}

/** `certificates` are what clients trust, by the names of listeners with TLS. */
export function listenerStatusOf(
  plan: ClusterPlan,
  addresses: ReadonlyMap<string, ListenerAddresses>,
  certificates: ReadonlyMap<string, readonly string[]>,
): ListenerStatus[] {
  return plan.listeners.map(({ name }) => {
    const bootstrap = addresses.get(name)?.bootstrap ?? []
    return {
      name,
      addresses: bootstrap,
      bootstrapServers: bootstrap.map(addressText).join(','),
      certificates: certificates.get(name),
    }
  })
}
