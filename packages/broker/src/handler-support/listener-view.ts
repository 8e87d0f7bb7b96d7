import type { NodeId } from '@samsa/base'
import type { NodeContext } from '../handlers/services.ts'
import {
  type BrokerRegistrationImage,
  isDirectoryOnline,
  type MetadataImage,
  type PartitionImage,
} from '@samsa/metadata'

/** A broker's advertised address on one listener. */
export interface BrokerAddress {
  readonly id: NodeId
  readonly host: string
  readonly port: number
  readonly rack: string | null
  readonly isFenced: boolean
}

const NO_REPLICAS: readonly NodeId[] = []

/**
 * The cluster as seen from the listener that received a request: only brokers that have this listener are
 * reachable.
 */
export class ListenerView {
  readonly image: MetadataImage
  /** Brokers that have this listener, including fenced ones, sorted by id. */
  readonly brokers: readonly BrokerAddress[]
  readonly #reachable: ReadonlyMap<NodeId, BrokerAddress>

  constructor(image: MetadataImage, context: NodeContext) {
    const { services, connection } = context
    const { listenerName, local } = connection
    const brokers: BrokerAddress[] = []
    for (const { id, endpoints, rack, isFenced } of image.cluster.brokers.values()) {
      const endpoint = endpoints.find(({ name }) => name === listenerName)
      if (endpoint === undefined) continue
      const isSelf = id === services.nodeId
      const { host, port } = isSelf ? services.advertised(listenerName, local) : endpoint
      brokers.push({ id, host, port, rack, isFenced })
    }
    brokers.sort((a, b) => a.id - b.id)
    this.image = image
    this.brokers = brokers
    this.#reachable = new Map(brokers.map((broker) => [broker.id, broker]))
  }

  get aliveBrokers(): readonly BrokerAddress[] {
    return this.brokers.filter(({ isFenced }) => !isFenced)
  }

  /**
   * The controller id reported to clients. Any broker works, because brokers forward admin requests: this node if
   * it is alive, otherwise the first live broker, or −1 if there is none.
   */
  controllerId(self: NodeId): number {
    const alive = this.aliveBrokers
    return alive.some(({ id }) => id === self) ? self : (alive[0]?.id ?? -1)
  }

  /** Whether the broker has this listener, fenced or not. */
  hasListener(id: NodeId): boolean {
    return this.#reachable.has(id)
  }

  isRegistered(id: NodeId): boolean {
    return this.image.cluster.brokers.has(id)
  }

  isAlive(id: NodeId): boolean {
    return this.#reachable.get(id)?.isFenced === false
  }

  /** The partition's offline replicas. Returns a shared empty array if there are none. */
  offlineReplicas({ replicas, directories }: PartitionImage): readonly NodeId[] {
    const { brokers } = this.image.cluster
    const isOffline = (id: NodeId, index: number): boolean => {
      const broker: BrokerRegistrationImage | undefined = brokers.get(id)
      if (broker === undefined || !this.isAlive(id)) return true
      const directory = directories[index]
      return directory !== undefined && !isDirectoryOnline(broker, directory)
    }
    return replicas.some(isOffline) ? replicas.filter(isOffline) : NO_REPLICAS
  }
}
