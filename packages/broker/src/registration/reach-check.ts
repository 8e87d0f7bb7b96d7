import { type Address, addressText, type Logger } from '@samsa/base'
import { isLoopback } from '@samsa/config'
import type { ClusterImage, Dial, EndpointImage } from '@samsa/metadata'

export interface ReachCheck {
  readonly dial: Dial
  readonly logger: Logger
  readonly cluster: ClusterImage
  /** The endpoints that this broker has registered. */
  readonly endpoints: readonly EndpointImage[]
  readonly interBrokerListenerName: string
}

/**
 * Warns if this broker's advertised address is shared with another broker or unreachable. The broker tests its own
 * address, so that the warning appears in the log of the misconfigured node.
 */
export async function checkReach(check: ReachCheck): Promise<void> {
  const { cluster, dial, endpoints, interBrokerListenerName, logger } = check
  // Skip the reachability check in a single-broker cluster: there are no inter-broker connections, and the
  // advertised address may be reachable only by external clients.
  if (cluster.brokers.size < 2) return
  for (const { name } of endpoints) {
    const conflict = describeSharedAddress(cluster, name, endpoints)
    if (conflict !== undefined) logger.log('warn', conflict)
  }
  const endpoint = endpoints.find(({ name }) => name === interBrokerListenerName)
  if (endpoint === undefined) return
  const { host, name } = endpoint
  const warn = (why: string): void =>
    logger.log(
      'warn',
      `this broker advertises ${name}://${addressText(endpoint)} to other brokers, ${why}: correct advertised.listeners`,
    )
  const elsewhere = [...cluster.brokers.values()]
    .flatMap((broker) => broker.endpoints)
    .find((other) => other.name === name && !isLoopback(other.host))
  if (isLoopback(host) && elsewhere !== undefined) {
    warn(`which is a loopback address, but another broker is at ${elsewhere.host}`)
  } else if ((await dial(endpoint)) !== 'reached') warn('which is unreachable from this broker')
}

/**
 * Returns a warning if several unfenced brokers advertise this broker's address for the listener, otherwise
 * undefined.
 */
export function describeSharedAddress(
  { brokers }: ClusterImage,
  listenerName: string,
  endpoints: readonly EndpointImage[],
): string | undefined {
  const endpoint = endpoints.find(({ name }) => name === listenerName)
  if (endpoint === undefined) return undefined
  const ids = [...brokers.values()]
    .filter(
      (broker) => !broker.isFenced && broker.endpoints.some((it) => isSameAddress(it, endpoint)),
    )
    .map(({ id }) => id)
    .sort((one, other) => one - other)
  if (ids.length < 2) return undefined
  return `brokers ${ids.join(', ')} advertise the same address, ${listenerName}://${addressText(endpoint)}, so requests reach the wrong broker: give each broker its own address in advertised.listeners`
}

function isSameAddress(one: Address, other: Address): boolean {
  const hostOf = ({ host }: Address): string =>
    host.toLowerCase().replace(/^localhost$/, '127.0.0.1')
  return one.port === other.port && hostOf(one) === hostOf(other)
}
