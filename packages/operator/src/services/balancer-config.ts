/** The balancer's `cruisecontrol.properties` and `capacity.json`. */
import { parseQuantity } from '../kube/quantity.ts'
import type { ClusterPlan, NodePlan } from '../model/plan.ts'
import type { Property } from '../model/properties.ts'
import type { BrokerCapacity, CruiseControlSpec } from '../resources/kafka.ts'
import { listProperties } from './service-config.ts'

/** Strimzi's list, plus the keys that would lock the operator out or let a manifest read the pod's files. */
const FORBIDDEN_PREFIXES: readonly string[] =
  `bootstrap.servers client.id zookeeper. network. security. failed.brokers.zk.path webserver.http. webserver.ssl.
  webserver.api.urlprefix webserver.session.path webserver.accesslog. two.step. request.reason.required
  metric.reporter.sampler.bootstrap.servers capacity.config.file self.healing. ssl.
  kafka.broker.failure.detection.enable topic.config.provider.class
  webserver.auth. sasl. config.providers samsa.management.`.split(/\s+/)

const EXCEPTIONS: readonly RegExp[] = [
  /^ssl\.(cipher\.suites|protocol|enabled\.protocols)$/,
  /^webserver\.http\.cors\.(enabled|origin|exposeheaders)$/,
  // Strimzi's prefix `network.` also catches these thresholds of goals.
  /^network\.(in|out)bound\.(balance|capacity|low\.utilization)\.threshold$/,
]

export function isBalancerKey(key: string): boolean {
  const isForbidden = FORBIDDEN_PREFIXES.some((prefix) => key.startsWith(prefix))
  return !isForbidden || EXCEPTIONS.some((exception) => exception.test(key))
}

export function listGivenProperties({ config }: CruiseControlSpec): Property[] {
  return listProperties(config, isBalancerKey).map(([key, value]) => [
    key,
    // Strimzi's examples write lists of goals as folded YAML, with a line break and sometimes a comma at the end.
    key.endsWith('goals')
      ? value
          .split(/[\s,]+/)
          .filter(Boolean)
          .join(',')
      : value,
  ])
}

/**
 * Builds `capacity.json`. It has no disk sizes, because brokers report them. A broker has an entry only if it differs
 * from the default, so that scaling rarely changes the file and restarts the balancer.
 */
export function buildCapacityFile({ nodes }: ClusterPlan, spec: CruiseControlSpec): string {
  const { overrides = [], ...common } = spec.brokerCapacity ?? {}
  const fallback = capacityOf(common)
  const own = nodes
    .filter(({ isBroker }) => isBroker)
    .map((node) => {
      const override = overrides.find(({ brokers }) => brokers.includes(node.id))
      const capacity = capacityOf({ ...cpuResourceOf(node), ...common, ...override })
      return { brokerId: String(node.id), capacity }
    })
    .filter(({ capacity }) => JSON.stringify(capacity) !== JSON.stringify(fallback))
  const brokerCapacities = [{ brokerId: '-1', capacity: fallback }, ...own]
  return `${JSON.stringify({ brokerCapacities }, undefined, 2)}\n`
}

/** A CPU request is not used, because a broker may use more. `CpuCapacityGoal` would then reject every proposal. */
function cpuResourceOf({ pool }: NodePlan): BrokerCapacity {
  const limits = pool.spec.resources?.['limits'] as { readonly cpu?: string } | undefined
  return limits?.cpu === undefined ? {} : { cpu: limits.cpu }
}

function capacityOf({ cpu, inboundNetwork, outboundNetwork }: BrokerCapacity): object {
  const kibibytesOf = (rate: string): string =>
    String(parseQuantity(rate.replace('B/s', '')) / 1024)
  return {
    ...(cpu !== undefined && { CPU: { 'num.cores': String(parseQuantity(cpu)) } }),
    ...(inboundNetwork !== undefined && { NW_IN: kibibytesOf(inboundNetwork) }),
    ...(outboundNetwork !== undefined && { NW_OUT: kibibytesOf(outboundNetwork) }),
  }
}
