export interface PartitionInRequest<Requested> {
  readonly index: number
  requested: Requested
  /** Whether the request lists the partition more than once. `requested` is then the last entry. */
  isRepeated: boolean
}

/** Searching so many partitions costs less than creating a map, and a request can have thousands of small topics. */
const SEARCHED_PARTITIONS_MAX = 16

/** The partitions of a request, grouped by topic in order of first appearance. */
export class PartitionsInRequest<Requested> {
  readonly #topics = new Map<string, PartitionInRequest<Requested>[]>()
  /** The partitions of each topic beyond the first `SEARCHED_PARTITIONS_MAX`. */
  readonly #further = new Map<string, Map<number, PartitionInRequest<Requested>>>()

  add(topic: string, index: number, requested: Requested): void {
    const added = { index, requested, isRepeated: false }
    const partitions = this.#topics.get(topic)
    if (partitions === undefined) return void this.#topics.set(topic, [added])
    const earlier = this.#find(topic, partitions, index)
    if (earlier !== undefined) {
      earlier.requested = requested
      earlier.isRepeated = true
    } else if (partitions.push(added) > SEARCHED_PARTITIONS_MAX) {
      if (!this.#further.has(topic)) this.#further.set(topic, new Map())
      this.#further.get(topic)!.set(index, added)
    }
  }

  #find(
    topic: string,
    partitions: readonly PartitionInRequest<Requested>[],
    index: number,
  ): PartitionInRequest<Requested> | undefined {
    for (let at = 0; at < partitions.length; at++) {
      if (at === SEARCHED_PARTITIONS_MAX) return this.#further.get(topic)!.get(index)
      if (partitions[at]!.index === index) return partitions[at]
    }
    return undefined
  }

  get topics(): ReadonlyMap<string, readonly Readonly<PartitionInRequest<Requested>>[]> {
    return this.#topics
  }
}
