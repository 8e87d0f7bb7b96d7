export interface PlacedBroker {
  readonly nodeId: number
  /** The broker's rack. A broker without one is treated as being alone in its rack. */
  readonly rack?: string
}

interface Counted {
  readonly topic: string
  readonly replicas: readonly number[]
}

/** Counts each broker's replicas and preferred leaders while reassignments are planned. */
export class BrokerLoads {
  readonly #racks: ReadonlyMap<number, string | undefined>
  readonly #replicas = new Map<number, number>()
  readonly #leaders = new Map<number, number>()
  readonly #byTopic = new Map<string, Map<number, number>>()

  constructor(brokers: readonly PlacedBroker[], partitions: readonly Counted[]) {
    this.#racks = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]))
    for (const partition of partitions) this.count(partition, 1)
  }

  count({ topic, replicas }: Counted, change: 1 | -1): void {
    const ofTopic = this.#byTopic.get(topic) ?? new Map<number, number>()
    this.#byTopic.set(topic, ofTopic)
    for (const [index, id] of replicas.entries()) {
      this.#replicas.set(id, this.replicas(id) + change)
      ofTopic.set(id, (ofTopic.get(id) ?? 0) + change)
      if (index === 0) this.#leaders.set(id, this.leaders(id) + change)
    }
  }

  replicas(id: number): number {
    return this.#replicas.get(id) ?? 0
  }

  replicasOf(topic: string, id: number): number {
    return this.#byTopic.get(topic)?.get(id) ?? 0
  }

  leaders(id: number): number {
    return this.#leaders.get(id) ?? 0
  }

  /** Counts how many of the given brokers share a rack with this broker. */
  rackMates(id: number, others: readonly number[]): number {
    const rack = this.#racks.get(id)
    return rack === undefined ? 0 : others.filter((one) => this.#racks.get(one) === rack).length
  }

  /**
   * Whether this broker has at least as many replicas as every given broker in its rack. Brokers without a rack are
   * treated as sharing one. Brokers in other racks are ignored, because racks may permanently hold unequal numbers
   * of replicas.
   */
  isFullest(id: number, others: readonly number[]): boolean {
    const rack = this.#racks.get(id)
    return others.every(
      (one) => this.#racks.get(one) !== rack || this.replicas(one) <= this.replicas(id),
    )
  }
}
