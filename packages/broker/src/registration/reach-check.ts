import { type Address, addressText, type Logger } from '@samsa/base'
import { isLoopback } from '@samsa/config'
import type { ClusterImage, Dial, EndpointImage } from '@samsa/metadata'

export interface ReachCheck {
  readonly dial: Dial
  readonly logger: Logger
  readonly cluster: ClusterImage
  /** What this broker has registered. */
  readonly endpoints: readonly EndpointImage[]
  readonly interBrokerListenerName: string
}

/** Others cannot say it where somebody reads it: this broker dials what they are told to dial. */
export async function checkReach(check: ReachCheck): Promise<void> {
  const { cluster, dial, endpoints, interBrokerListenerName, logger } = check
  // A broker that is alone is dialled by nobody, and may have an address for clients outside only.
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
      `the other brokers are told to dial ${name}://${addressText(endpoint)}, ${why}: correct advertised.listeners`,
    )
  const elsewhere = [...cluster.brokers.values()]
    .flatMap((broker) => broker.endpoints)
    .find((other) => other.name === name && !isLoopback(other.host))
  if (isLoopback(host) && elsewhere !== undefined) {
    warn(`which leads here from this machine only, and one of them is at ${elsewhere.host}`)
  } else if ((await dial(endpoint)) !== 'reached') warn('which cannot be reached from here')
}

/** Undefined unless several unfenced brokers advertise the address that `endpoints` has for the listener. */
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
  return `brokers ${ids.join(', ')} advertise the same address, ${listenerName}://${addressText(endpoint)}, so requests reach the wrong broker: give each its own in advertised.listeners`
}

function isSameAddress(one: Address, other: Address): boolean {
  const hostOf = ({ host }: Address): string =>
    host.toLowerCase().replace(/^localhost$/, '127.0.0.1')
  return one.port === other.port && hostOf(one) === hostOf(other)
}
