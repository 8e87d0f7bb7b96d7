import { Admin, type ClusterOptions } from '@samsa/client'
import type { OffsetFields, Properties, SourceOffset } from '../api/index.ts'
import { offsetsTopicOf, partitionIdOf } from '../common/index.ts'
import { OffsetStore } from '../storage/offset-store.ts'
import { openTopicLog } from '../storage/topic-log.ts'
import { RequestError } from './request-error.ts'
import { clientsOf, type Worker } from './worker.ts'

/** One source connector's offsets: those in its own topic if it has one, on top of those in the worker's store. */
export class SourceOffsets {
  readonly #name: string
  readonly #shared: OffsetStore
  readonly #own: OffsetStore | undefined

  private constructor(name: string, shared: OffsetStore, own: OffsetStore | undefined) {
    this.#name = name
    this.#shared = shared
    this.#own = own
  }

  /** Opens a source connector's offsets, and creates its own offsets topic if it needs one that is missing. */
  static async open(worker: Worker, connector: string, config: Properties): Promise<SourceOffsets> {
    const { cluster, context, logger, offsets, properties } = worker
    const resolved = await worker.resolveConfig(config)
    const name = offsetsTopicOf(properties, resolved)
    // An exactly-once task writes offsets in its transactions, and so to its producer's cluster even by default.
    const followsProducer =
      cluster?.exactlyOnce === 'enabled' || Boolean(resolved['offsets.storage.topic']?.trim())
    if (cluster === undefined || name === undefined || !followsProducer)
      return new SourceOffsets(connector, offsets, undefined)
    const kafka = await clientsOf(worker, config)
    const isWorkersTopic =
      name === cluster.topics.offset.name &&
      (await isSameCluster(kafka.producer, context.kafka.admin))
    if (isWorkersTopic) return new SourceOffsets(connector, offsets, undefined)
    for (const kind of ['consumer', 'admin'] as const) {
      if (await isSameCluster(kafka.producer, kafka[kind])) continue
      throw new RequestError(
        400,
        `Connector ${connector} writes its offsets to topic ${name} in its producer's Kafka cluster, but its ${kind} client connects to another cluster. Set ${kind}.override.bootstrap.servers to the producer's brokers.`,
      )
    }
    const options = { topic: { ...cluster.topics.offset, name }, kafka, logger }
    const own = new OffsetStore((replay) => openTopicLog(options, replay))
    await own.log.start().catch((error: unknown) => {
      own.log.close()
      throw error
    })
    return new SourceOffsets(connector, offsets, own)
  }

  async read(partition: OffsetFields): Promise<OffsetFields | undefined> {
    await this.#readToEnd()
    return this.#own?.get(this.#name, partition) ?? this.#shared.get(this.#name, partition)
  }

  async list(): Promise<readonly SourceOffset[]> {
    await this.#readToEnd()
    const all = [...this.#shared.list(this.#name), ...(this.#own?.list(this.#name) ?? [])]
    return [...new Map(all.map((each) => [partitionIdOf(each.partition), each])).values()]
  }

  async write(offsets: readonly SourceOffset[]): Promise<void> {
    if (this.#own === undefined) return this.#shared.write(this.#name, offsets)
    // Tombstones go to the worker's offsets topic first, or a failure in between would revive the old offset there.
    await this.#shared.write(
      this.#name,
      offsets.filter(({ offset }) => offset === null),
    )
    await this.#own.write(this.#name, offsets)
    await this.copy(offsets.filter(({ offset }) => offset !== null))
  }

  /** Copies offsets from the connector's own topic to the worker's, so that the connector can give up its topic. */
  async copy(offsets: readonly SourceOffset[]): Promise<void> {
    if (this.#own !== undefined) await this.#shared.write(this.#name, offsets)
  }

  close(): void {
    this.#own?.log.close()
  }

  async #readToEnd(): Promise<void> {
    await Promise.all([this.#shared.log.readToEnd(), this.#own?.log.readToEnd()])
  }
}

/** Whether two clients use one cluster. Different addresses may be its listeners, so cluster IDs then decide. */
async function isSameCluster(one: ClusterOptions, other: ClusterOptions): Promise<boolean> {
  if (JSON.stringify(one.bootstrap) === JSON.stringify(other.bootstrap)) return true
  const [oneId, otherId] = await Promise.all(
    [one, other].map(async (options) => {
      const admin = new Admin(options)
      return (await admin.describeCluster().finally(() => admin.close())).clusterId
    }),
  )
  return oneId === otherId
}
