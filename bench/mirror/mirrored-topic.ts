import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Admin, Consumer, type Producer } from '@samsa/client'
import { callAtFixedRate } from '../cluster/call-at-fixed-rate.ts'
import { newProducer, optionsFor } from '../cluster/clients.ts'
import { generateText, newBatchTools } from '../micro/batch-tools.ts'
import { cpuSecondsOf, jitSecondsOf } from '../saturate/process-stats.ts'
import type { RunningMirror } from './mirrors.ts'

export const TOPIC = 'events'
export const RECORDS_PER_SECOND = 1000
const REMOTE_TOPIC = `source.${TOPIC}`
const PARTITIONS = [0, 1, 2, 3, 4, 5]
const RECORD_BYTES = 1000
const POLL_MS = 10
const STALL_MS_MAX = 90_000

export interface Round {
  /** Of record values before compression. */
  readonly megabytesPerSecond: number
  /** Without the JVM's JIT compiler threads, whose work would end in a long run. */
  readonly cpuSecondsPerGigabyte: number
  readonly jitSecondsPerGigabyte: number
  /** The CPU time of the two brokers, which share the machine with the mirror. */
  readonly sourceSecondsPerGigabyte: number
  readonly targetSecondsPerGigabyte: number
}

/** Writes to a topic on the source, and measures how a mirror copies it. */
export class MirroredTopic {
  readonly #targetBootstrap: string
  readonly #source: Admin
  readonly #target: Admin
  readonly #producer: Producer
  /** Its open transaction keeps a backlog from the mirror, so that the mirror gets it all at once. */
  readonly #gate: Producer
  readonly #values: readonly Buffer[]
  #recordsCount = 0

  constructor(source: string, target: string, codec: 'none' | 'lz4', batchBytesMax = 16_384) {
    this.#targetBootstrap = target
    this.#source = new Admin(optionsFor(source))
    this.#target = new Admin(optionsFor(target))
    this.#producer = newProducer(source, { codec, batchBytesMax })
    this.#gate = newProducer(source, { transactionalId: 'gate', transactionTimeoutMs: 600_000 })
    const text = generateText(1000 * RECORD_BYTES)
    this.#values = Array.from({ length: 1000 }, (_, index) =>
      text.subarray(index * RECORD_BYTES, (index + 1) * RECORD_BYTES),
    )
  }

  async create(): Promise<void> {
    await this.#source.createTopic({ name: TOPIC, partitions: PARTITIONS.length })
    await this.#gate.initTransactions()
  }

  /** Resolves once the mirror has copied a record of each partition. */
  async awaitMirror(mirror: RunningMirror): Promise<void> {
    await this.#closeGate()
    await this.#gate.commitTransaction()
    await this.#awaitCopy(mirror)
  }

  async measureBacklog(
    mirror: RunningMirror,
    brokers: Readonly<Record<'source' | 'target', { readonly pid: number }>>,
    megabytes: number,
  ): Promise<Round> {
    await this.#closeGate()
    for (let index = 0; index < megabytes; index++) {
      const partition = index % PARTITIONS.length
      await this.#producer.sendAll(
        this.#values.map((value) => ({ topic: TOPIC, partition, value })),
      )
      this.#recordsCount += this.#values.length
    }
    const read = () => ({
      cpu: cpuSecondsOf(mirror.pid),
      jit: jitSecondsOf(mirror.pid),
      source: cpuSecondsOf(brokers.source.pid),
      target: cpuSecondsOf(brokers.target.pid),
      seconds: performance.now() / 1000,
    })
    const before = read()
    await this.#gate.commitTransaction()
    await this.#awaitCopy(mirror)
    const after = read()
    const perGigabyte = (key: keyof typeof after): number =>
      ((after[key] - before[key]) * 1000) / megabytes
    return {
      megabytesPerSecond: megabytes / (after.seconds - before.seconds),
      cpuSecondsPerGigabyte: perGigabyte('cpu') - perGigabyte('jit'),
      jitSecondsPerGigabyte: perGigabyte('jit'),
      sourceSecondsPerGigabyte: perGigabyte('source'),
      targetSecondsPerGigabyte: perGigabyte('target'),
    }
  }

  /** Returns for each record the time from its `send` to the source until a consumer of the target has it. */
  async measureDelays(seconds: number): Promise<readonly number[]> {
    const options = { ...optionsFor(this.#targetBootstrap), tools: newBatchTools() }
    await using consumer = new Consumer(options)
    const partitions = PARTITIONS.map((partition) => ({ topic: REMOTE_TOPIC, partition }))
    await consumer.assign(partitions)
    const ends = await consumer.endOffsets(partitions)
    for (const each of partitions) consumer.seek(each, ends[each.partition]!)
    const sending = callAtFixedRate(RECORDS_PER_SECOND, seconds, () => {
      // The key is the time of sending, which is finer than the record's timestamp.
      void this.#producer.send({
        topic: TOPIC,
        key: String(performance.now()),
        value: this.#values[0]!,
      })
    })
    const delaysMs: number[] = []
    while (delaysMs.length < seconds * RECORDS_PER_SECOND) {
      const records = await consumer.poll(STALL_MS_MAX)
      if (records.length === 0) throw new Error('the mirror has stopped copying')
      for (const { key } of records) delaysMs.push(performance.now() - Number(Buffer.from(key!)))
    }
    await sending
    this.#recordsCount += delaysMs.length
    return delaysMs
  }

  close(): void {
    for (const admin of [this.#source, this.#target]) admin.close()
    for (const producer of [this.#producer, this.#gate]) producer.abort()
  }

  async #closeGate(): Promise<void> {
    this.#gate.beginTransaction()
    await this.#gate.sendAll(
      PARTITIONS.map((partition) => ({ topic: TOPIC, partition, value: '' })),
    )
    this.#recordsCount += PARTITIONS.length
  }

  async #awaitCopy({ logFile }: RunningMirror): Promise<void> {
    const queries = PARTITIONS.map((partition) => ({
      topic: REMOTE_TOPIC,
      partition,
      at: 'latest' as const,
    }))
    for (let copied = 0, changedAtMs = performance.now(); copied !== this.#recordsCount;) {
      await sleep(POLL_MS)
      const ends = await this.#target.listOffsets(queries)
      const count = ends.reduce((sum, end) => sum + (end.ok ? end.value.offset : 0), 0)
      if (count !== copied) [copied, changedAtMs] = [count, performance.now()]
      if (copied <= this.#recordsCount && performance.now() - changedAtMs < STALL_MS_MAX) continue
      const log = readFileSync(logFile, 'utf8').slice(-4000)
      throw new Error(`the target has ${copied} records instead of ${this.#recordsCount}:\n${log}`)
    }
  }
}
