/**
 * `pnpm chaos:tiered [--minutes N]`: writes to a tiered topic for 30 minutes, with and without transactions, and reads
 * its old records. Meanwhile brokers and the S3 server are killed with SIGKILL, and partitions move. Every acknowledged
 * record must then be readable, and a restore into a new cluster must have the same records. Prints one row per fault
 * and `N passed, N failed`. On failure, exits with 1 and keeps the logs and data.
 */
import { randomInt } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { S3mini } from 's3mini'
import {
  Admin,
  ClientError,
  type ConsumedRecord,
  Consumer,
  DeliveryError,
  type OffsetAt,
  Producer,
  type ProducerOptions,
  valueOf,
} from '@samsa/client'
import { openSegmentStore, readStoreConfig, storePropertiesOf } from '@samsa/remote/node'
import { chooseConfigs, planRestore, readSourceTopic, restoreTopic } from '@samsa/remote/tools'
import { startPeer } from '../peers/start-peer.ts'
import { ClusterProcesses } from '../support/cluster-processes.ts'
import { eventually } from '../support/eventually.ts'
import { createClientOptions } from './support/client-options.ts'
import {
  findLeader,
  parseCounts,
  print,
  WAIT_MS_MAX,
  waitUntilInSync,
} from './support/cluster-campaign.ts'
import { type Columns, tableHead, tableRow } from './support/table-row.ts'

const [TOPIC, BUCKET] = ['events', 'tier']
const PARTITIONS = [0, 1, 2]
const BATCH_RECORDS = 20
const VALUE_BYTES = 500
const SEGMENT_BYTES = 1024 * 1024
const PAUSE_MS = 100

const columns: Columns = [
  ['fault', 5],
  ['what', 28],
  ['written', 8],
  ['read', 9],
  ['failures', 8],
]

/** The outcome of a write. A record that is `unknown` may be visible or not. */
interface Outcome {
  state: 'hidden' | 'unknown' | 'visible'
}

interface Written {
  readonly partition: number
  readonly outcome: Outcome
  offset?: number
}

const contentOf = (id: number): string => `${id} `.padEnd(VALUE_BYTES, String(id % 997))
const textOf = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString()

function ensureClientError(error: unknown): void {
  if (!(error instanceof ClientError || error instanceof DeliveryError)) throw error
}

const { minutes } = parseCounts({ minutes: 30 })
const s3 = await startPeer('s3')

function storeProperties(prefix: string): Map<string, string> {
  return new Map([
    ...storePropertiesOf(`s3://${BUCKET}/${prefix}?endpoint=${s3.url}&region=${s3.region}`),
    ['rsm.config.storage.aws.access.key.id', s3.accessKey],
    ['rsm.config.storage.aws.secret.access.key', s3.secretKey],
  ])
}

/** SeaweedFS can fail the first writes after a start, while it creates or finds its volumes. */
async function waitUntilWritable(): Promise<void> {
  const { accessKey: accessKeyId, secretKey: secretAccessKey, region, url } = s3
  const bucket = new S3mini({ accessKeyId, secretAccessKey, region, endpoint: `${url}/${BUCKET}` })
  const write = async (): Promise<true> => {
    if (!(await bucket.bucketExists())) await bucket.createBucket()
    await bucket.putObject('ready', 'x')
    return true
  }
  await eventually('S3 takes writes', () => write().catch(() => undefined), WAIT_MS_MAX)
}

function startCluster(prefix: string): Promise<ClusterProcesses> {
  return ClusterProcesses.start([
    ...[...storeProperties(prefix)].map(([key, value]) => `${key}=${value}`),
    'remote.log.storage.system.enable=true',
    'remote.log.manager.task.interval.ms=1000',
    'rlmm.config.remote.log.metadata.topic.num.partitions=3',
    'log.retention.check.interval.ms=1000',
    'log.initial.task.delay.ms=0',
  ])
}

class Campaign {
  /** The clusters that were started, the last of which is running. */
  readonly clusters: ClusterProcesses[]
  faults = 0
  readonly #written: Written[] = []
  readonly #counts = { read: 0, failures: 0 }
  #options: ProducerOptions
  #admin: Admin
  #isOver = false

  constructor(cluster: ClusterProcesses) {
    this.clusters = [cluster]
    this.#options = createClientOptions(cluster.nodes, 'chaos')
    this.#admin = new Admin(this.#options)
  }

  async run(): Promise<void> {
    const configs = {
      'remote.storage.enable': 'true',
      'segment.bytes': String(SEGMENT_BYTES),
      'local.retention.bytes': '1',
      'file.delete.delay.ms': '0',
      'min.insync.replicas': '1',
    }
    const assignment = PARTITIONS.map((partition) => [partition + 1, ((partition + 1) % 3) + 1])
    await this.#admin.createTopic({ name: TOPIC, assignment, configs })
    await Promise.all([this.#injectFaults(), this.#produce(), this.#transact(), this.#readOld()])
    await this.#copyEverything()
    const before = await this.#readAll()
    await this.#restore()
    const after = await this.#readAll()
    const differs = this.#written.findIndex((_, id) => before.get(id) !== after.get(id))
    if (differs >= 0)
      throw new Error(
        `record ${differs} was at ${before.get(differs)}, and is restored at ${after.get(differs)}`,
      )
    print(`\nThe restored topic equals the original: ${after.size} records.`)
    this.#admin.close()
  }

  async #injectFaults(): Promise<void> {
    const cluster = this.clusters[0]!
    const endMs = performance.now() + minutes * 60_000
    // An internal topic cannot be created while a node is down, so the faults wait until all exist.
    const isRemote = async (): Promise<true | undefined> =>
      (await this.#offsets('earliestLocal')).every((start) => start > 0) || undefined
    await eventually('every partition has remote records', isRemote, WAIT_MS_MAX)
    print(tableHead(columns))
    while (performance.now() < endMs) {
      await setTimeout(randomInt(2000, 8000))
      const partition = randomInt(PARTITIONS.length)
      const leaderId = await findLeader(this.#admin, TOPIC, partition)
      const others = cluster.ids.filter((id) => id !== leaderId)
      const kind = this.faults++ % 4
      let what = `leader ${leaderId} is killed`
      if (kind === 1) {
        what = 'S3 is killed'
        await s3.kill()
        await setTimeout(randomInt(10_000))
        await s3.start()
        await waitUntilWritable()
      } else if (kind === 3) {
        what = `partition ${partition} moves to ${others.join()}`
        const moves = [{ topic: TOPIC, partition, replicas: others }]
        valueOf((await this.#admin.alterPartitionReassignments(moves))[0]!)
        const hasMoved = async (): Promise<true | undefined> =>
          (await this.#admin.listPartitionReassignments()).length === 0 || undefined
        await eventually('the partition has moved', hasMoved, WAIT_MS_MAX)
      } else {
        await cluster.kill(leaderId)
        await setTimeout(randomInt(5000))
        await cluster.start(leaderId)
      }
      await waitUntilInSync(this.#admin)
      const { failures, read } = this.#counts
      print(tableRow(columns, [this.faults, what, this.#written.length, read, failures]))
    }
    this.#isOver = true
  }

  async #write(producer: Producer, outcome: Outcome): Promise<void> {
    const partition = randomInt(PARTITIONS.length)
    const ids = Array.from(
      { length: BATCH_RECORDS },
      () => this.#written.push({ partition, outcome }) - 1,
    )
    const results = await producer.sendAll(
      ids.map((id) => ({ topic: TOPIC, partition, key: String(id), value: contentOf(id) })),
    )
    for (const [index, { offset }] of results.entries()) this.#written[ids[index]!]!.offset = offset
    await setTimeout(PAUSE_MS)
  }

  #countFailure(error: unknown): void {
    ensureClientError(error)
    this.#counts.failures++
  }

  async #produce(): Promise<void> {
    await using producer = new Producer(this.#options)
    while (!this.#isOver) {
      const outcome: Outcome = { state: 'unknown' }
      try {
        await this.#write(producer, outcome)
        outcome.state = 'visible'
      } catch (error) {
        this.#countFailure(error)
      }
    }
  }

  /** After any failure a new producer ends the open transaction, also once the faults are over. */
  async #transact(): Promise<void> {
    for (;;) {
      const producer = new Producer({ ...this.#options, transactionalId: 'writer' })
      try {
        await producer.initTransactions()
        while (!this.#isOver) {
          const outcome: Outcome = { state: 'hidden' }
          producer.beginTransaction()
          for (let left = randomInt(1, 20); left > 0; left--) await this.#write(producer, outcome)
          if (randomInt(3) === 0) await producer.abortTransaction()
          else {
            outcome.state = 'unknown'
            await producer.commitTransaction()
            outcome.state = 'visible'
          }
        }
        return
      } catch (error) {
        this.#countFailure(error)
      } finally {
        producer.abort()
      }
    }
  }

  #consumer(): Consumer {
    const settings = { offsetReset: 'earliest', isolationLevel: 'read_committed' } as const
    return new Consumer({ ...this.#options, ...settings })
  }

  /** Reads from random offsets, nearly all of which are only in the bucket. */
  async #readOld(): Promise<void> {
    while (!this.#isOver) {
      await setTimeout(5 * PAUSE_MS)
      const { offset = 0, partition } = this.#written[randomInt(this.#written.length)]!
      await using consumer = this.#consumer()
      try {
        await consumer.assign([{ topic: TOPIC, partition }])
        consumer.seek({ topic: TOPIC, partition }, offset)
        const records = await consumer.poll(5000)
        for (const record of records) this.#check(record)
        this.#counts.read += records.length
      } catch (error) {
        this.#countFailure(error)
      }
    }
  }

  /** Returns the record's ID. */
  #check({ key, offset, partition, value }: ConsumedRecord): number {
    const id = Number(textOf(key))
    const written = this.#written[id]
    const where = `${TOPIC}-${partition} at offset ${offset}`
    if (written?.partition !== partition || textOf(value) !== contentOf(id))
      throw new Error(`${where} has a record that was not written to it`)
    if (written.outcome.state === 'hidden') throw new Error(`${where} shows an aborted record`)
    if ((written.offset ?? offset) !== offset)
      throw new Error(`${where} has the record that was acknowledged at ${written.offset}`)
    return id
  }

  async #offsets(at: OffsetAt): Promise<number[]> {
    const queries = PARTITIONS.map((partition) => ({ topic: TOPIC, partition, at }))
    return (await this.#admin.listOffsets(queries)).map((found) => valueOf(found).offset)
  }

  /** Closes the active segments with records that have no key, and waits until all others are only in the bucket. */
  async #copyEverything(): Promise<void> {
    await using producer = new Producer(this.#options)
    const fill = (): Promise<unknown> =>
      producer.sendAll(
        PARTITIONS.map((partition) => {
          return { topic: TOPIC, partition, value: new Uint8Array((5 * SEGMENT_BYTES) / 8) }
        }),
      )
    // A new producer returns only when the last transaction's markers are written.
    await using fencer = new Producer({ ...this.#options, transactionalId: 'writer' })
    await fencer.initTransactions()
    const ends = await this.#offsets('latest')
    await fill()
    await fill()
    const isCopied = async (): Promise<true | undefined> =>
      (await this.#offsets('earliestLocal')).every((start, at) => start >= ends[at]!) || undefined
    await eventually('all records are only in the bucket', isCopied, WAIT_MS_MAX)
  }

  /** Checks the whole topic, and returns the offset and timestamp of each record by its ID. */
  async #readAll(): Promise<Map<number, string>> {
    await using consumer = this.#consumer()
    await consumer.assignTopics([TOPIC])
    const places = new Map<number, string>()
    for await (const records of consumer.readToEnd()) {
      for (const record of records) {
        if (record.key === null) continue
        const id = this.#check(record)
        if (places.has(id)) throw new Error(`record ${id} is in the topic twice`)
        places.set(id, `offset ${record.offset} and time ${record.timestamp}`)
      }
    }
    const lost = this.#written.find((it, id) => it.outcome.state === 'visible' && !places.has(id))
    if (lost !== undefined)
      throw new Error(`${TOPIC}-${lost.partition} lacks offset ${lost.offset}`)
    return places
  }

  /** Kills the cluster, and restores the topic from its prefix into a new one. */
  async #restore(): Promise<void> {
    const old = this.clusters[0]!
    this.#admin.close()
    await Promise.all(old.ids.map((id) => old.kill(id)))
    const cluster = await startCluster('new')
    this.clusters.push(cluster)
    const client = createClientOptions(cluster.nodes, 'restore')
    this.#options = client
    this.#admin = new Admin(client)
    const store = openSegmentStore(readStoreConfig(storeProperties('old')), client)
    const source = await readSourceTopic(store, (await store.listTopics())[0]!)
    const from = { store, tools: client.tools }
    const plan = await planRestore(from, source, () => {})
    const damage = plan.partitions.flatMap((partition) => partition.damage)
    if (damage.length > 0) throw new Error(damage.join('\n'))
    const configs = chooseConfigs(source, {})
    const topic = { name: TOPIC, partitions: PARTITIONS.length, replicationFactor: 3, configs }
    await restoreTopic({ from, plan, topic, admin: this.#admin, client, onProgress: () => {} })
  }
}

let campaign: Campaign | undefined
let failure: string | undefined
try {
  await waitUntilWritable()
  campaign = new Campaign(await startCluster('old'))
  await campaign.run()
} catch (error) {
  failure = String(error)
}
const clusters = campaign?.clusters ?? []
for (const cluster of clusters) await cluster.stop()
await s3.stop()
if (failure === undefined) await Promise.all([s3, ...clusters].map((it) => it.remove()))
else {
  const folders = [s3.directory, ...clusters.map(({ folder }) => folder)]
  print(`\n${failure}\nLogs and data are kept in ${folders.join(' and ')}`)
}
print(failure === undefined ? `\n${campaign!.faults} passed, 0 failed` : '\n0 passed, 1 failed')
process.exit(failure === undefined ? 0 : 1)
