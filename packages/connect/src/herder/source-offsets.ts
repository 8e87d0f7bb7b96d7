import { Admin, type ClusterOptions } from '@samsa/client'
import type { OffsetFields, Properties, SourceOffset } from '../api/index.ts'
import { offsetsTopicOf, partitionIdOf } from '../common/index.ts'
import { OffsetStore } from '../storage/offset-store.ts'
import { openTopicLog } from '../storage/topic-log.ts'
import { RequestError } from './request-error.ts'
import { clientsOf, type Worker } from './worker.ts'

/**
 * Reads and writes one source connector's offsets. If the connector has its own offsets topic, an offset in that topic
 * takes precedence over one in the worker's global offset store.
 */
export class SourceOffsets {
  readonly #name: string
  readonly #shared: OffsetStore
  readonly #own: OffsetStore | undefined

  private constructor(name: string, shared: OffsetStore, own: OffsetStore | undefined) {
    this.#name = name
    this.#shared = shared
    this.#own = own
  }

  /** Opens a source connector's offsets, and its own offsets topic if it needs one. */
  static async open(worker: Worker, connector: string, config: Properties): Promise<SourceOffsets> {
    const { cluster, context, logger, offsets, properties } = worker
    const resolved = await worker.resolveConfig(config)
    const name = offsetsTopicOf(properties, resolved)
    // An exactly-once task writes source offsets in the same transaction as its records. Its offsets topic must
    // therefore be in its producer's Kafka cluster, even if the connector does not set `offsets.storage.topic`.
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
    const topic = { ...cluster.topics.offset, name }
    const options = { topic, mayCreate: cluster.createsTopics, kafka, logger }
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
    // Delete offsets from the worker's global offsets topic before deleting them from the connector's own. Reads fall
    // back to the global topic, so in the other order a failure between the writes would bring back an old offset.
    await this.#shared.write(
      this.#name,
      offsets.filter(({ offset }) => offset === null),
    )
    await this.#own.write(this.#name, offsets)
    await this.copy(offsets.filter(({ offset }) => offset !== null))
  }

  /**
   * Copies source offsets that are stored in a connector's own offsets topic to the worker's global one, so that the
   * connector keeps its position if it is later configured without its own topic.
   */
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

/**
 * Whether two clients connect to the same Kafka cluster. If their bootstrap servers differ, the cluster IDs are
 * compared, because one cluster can have many addresses.
 */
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
