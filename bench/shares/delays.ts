/** Measures how long a record takes to reach a member of a share group. */
import { randomUUID } from 'node:crypto'
import type { ShareConsumer, ShareRecord } from '@samsa/client/share'
import { eventually } from '@samsa/test/eventually'
import { callAtFixedRate } from '../cluster/call-at-fixed-rate.ts'
import { newProducer, OPERATION_MS_MAX, withAdmin } from '../cluster/clients.ts'
import type { BenchCluster } from '../cluster/clusters.ts'
import { type LeaderKind, withLedPartition } from '../cluster/fail-over.ts'
import { quantile } from '../coordinators/context.ts'
import { createGroup, newShareConsumer } from './groups.ts'

export const RECORDS_PER_SECOND = 1000
export const WAITING_MEMBERS = 10
const PARTITIONS = 3
const POLL_MS = 1000

export interface DeliveryRound {
  readonly p99Ms: number
  readonly longestMs: number
}

/** A share group whose members wait at the end of a topic, and accept each record as it arrives. */
export class WaitingGroup {
  readonly #bootstrap: string
  readonly #topic: string
  readonly #consumers: readonly ShareConsumer[]
  readonly #loops: Promise<unknown>
  #delaysMs: number[] = []
  #isRunning = true

  private constructor(bootstrap: string, name: string) {
    this.#bootstrap = bootstrap
    this.#topic = name
    this.#consumers = Array.from({ length: WAITING_MEMBERS }, () =>
      newShareConsumer(bootstrap, name, name),
    )
    this.#loops = Promise.all(this.#consumers.map((consumer) => this.#consume(consumer)))
  }

  static async start(bootstrap: string): Promise<WaitingGroup> {
    const name = await createGroup(bootstrap, `delivery-${randomUUID()}`)
    await withAdmin(bootstrap, (admin) => admin.createTopic({ name, partitions: PARTITIONS }))
    const group = new WaitingGroup(bootstrap, name)
    const isAssigned = (): true | undefined =>
      group.#consumers.every(({ assignment }) => assignment.length > 0) || undefined
    await eventually('all members have partitions', isAssigned, OPERATION_MS_MAX)
    return group
  }

  /** Sends records at a fixed rate. A delay counts from the time at which its record was due to be sent. */
  async measure(seconds: number): Promise<DeliveryRound> {
    await using producer = newProducer(this.#bootstrap, { lingerMs: 0 })
    const send = (partition: number, dueMs: number): Promise<unknown> =>
      producer.send({ topic: this.#topic, partition, value: String(dueMs).padEnd(100) })
    await send(0, performance.now())
    await this.#whenDelivered(1)
    const sends: Promise<unknown>[] = []
    await callAtFixedRate(RECORDS_PER_SECOND, seconds, (dueMs) =>
      sends.push(send(sends.length % PARTITIONS, dueMs)),
    )
    await Promise.all(sends)
    const delaysMs = await this.#whenDelivered(sends.length)
    return { p99Ms: quantile(delaysMs, 0.99), longestMs: quantile(delaysMs, 1) }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isRunning = false
    await this.#loops
    await Promise.all(this.#consumers.map((consumer) => consumer.close()))
  }

  async #whenDelivered(count: number): Promise<number[]> {
    const isDelivered = (): true | undefined => this.#delaysMs.length >= count || undefined
    await Promise.race([eventually('all records are delivered', isDelivered), this.#loops])
    return this.#delaysMs.splice(0)
  }

  async #consume(consumer: ShareConsumer): Promise<void> {
    while (this.#isRunning) {
      const records = await consumer.poll(POLL_MS)
      const nowMs = performance.now()
      for (const { value } of records)
        this.#delaysMs.push(nowMs - Number(Buffer.from(value!).toString()))
      void consumer.acknowledge(records, 'accept')
    }
  }
}

/** Milliseconds from the SIGKILL of a partition's leader until the record that a member held is delivered again. */
export function measureRedelivery(cluster: BenchCluster, leader: LeaderKind): Promise<number> {
  return withLedPartition(cluster, leader, async (topic, id, pid) => {
    await using producer = newProducer(cluster.bootstrap)
    const groupId = await createGroup(cluster.bootstrap, topic)
    await using consumer = newShareConsumer(cluster.bootstrap, groupId, topic)
    const nextRecord = (): Promise<ShareRecord> =>
      eventually(
        'the record is delivered',
        async () => (await consumer.poll(POLL_MS))[0],
        OPERATION_MS_MAX,
      )
    await producer.send({ topic, value: 'held' })
    await nextRecord()
    process.kill(pid, 'SIGKILL')
    const killedMs = performance.now()
    await nextRecord()
    const tookMs = performance.now() - killedMs
    await cluster.restart(id)
    return tookMs
  })
}
