import { partitionName } from '@samsa/base'
import { Consumer, Producer } from '@samsa/client'
import { murmur2 } from '@samsa/protocol'
import type * as api from '../../types/testing.d.ts'
import { toKafkaRecord, toProducerRecord } from '../testing/records.ts'
import { notRun } from './finding.ts'
import type { FaultTargets } from './inject/fault-context.ts'
import type { Timeline } from './timeline.ts'
import type { TrackedRecord } from './tracked-record.ts'

/** Records are written in bursts, so that the application has several in flight. */
export const BURST_RECORDS = 6
/** No burst is written while this many records are pending, so a slow application sets the pace. */
const PENDING_MAX = 24
const POLL_MS = 1000

/** Gives the workload to the application, and reads its output. */
export class Traffic {
  readonly #targets: FaultTargets
  readonly #timeline: Timeline
  readonly #fail: (error: unknown) => void
  readonly #producer: Producer
  readonly #consumer: Consumer
  /** For each partition of the output, the offset below which all records have been counted. */
  readonly #positions = new Map<number, number>()

  constructor(targets: FaultTargets, timeline: Timeline, fail: (error: unknown) => void) {
    const { clientOptions, cluster } = targets.control
    const options = { ...clientOptions, tools: cluster.tools }
    this.#targets = targets
    this.#timeline = timeline
    this.#fail = fail
    this.#producer = new Producer({ ...options, lingerMs: 0, inFlightMax: 1 })
    this.#consumer = new Consumer({
      ...options,
      offsetReset: 'earliest',
      isolationLevel: 'read_committed',
    })
  }

  close(): void {
    this.#producer.abort()
    this.#consumer.abort()
  }

  writeBurst(): void {
    const { settings, workload } = this.#targets
    if (workload.listPending().length >= PENDING_MAX) return
    for (let count = 0; count < BURST_RECORDS; count++) {
      const [record, created] = workload.add()
      const written =
        settings.input === undefined ? this.#send(record, created) : this.#write(record, created)
      written.catch(this.#fail)
    }
  }

  /** Reads the output until `close`, which makes it reject. */
  async readOutput(output: string): Promise<void> {
    const { observer, workload } = this.#targets
    const consumer = this.#consumer
    await consumer.assignTopics([output])
    const hasMoved = (): boolean =>
      consumer.assignment.some((it) => consumer.position(it) > this.#positionOf(it.partition))
    for (;;) {
      for (const consumed of await consumer.poll(POLL_MS, hasMoved)) {
        const { partition, offset } = consumed
        const record = observer.identify(toKafkaRecord(consumed))
        if (record === undefined) continue
        workload.addResult(record, { partition, offset })
        const text = `${record.id} is in ${partitionName(output, partition)} at offset ${offset}`
        this.#timeline.add(text, [record.id])
      }
      for (const it of consumer.assignment) this.#positions.set(it.partition, consumer.position(it))
    }
  }

  hasRead(ends: readonly { readonly partition: number; readonly offset: number }[]): boolean {
    return ends.every(({ partition, offset }) => this.#positionOf(partition) >= offset)
  }

  #positionOf(partition: number): number {
    return Math.max(0, this.#positions.get(partition) ?? 0)
  }

  async #write(record: TrackedRecord, { key, value, headers }: api.WorkloadRecord): Promise<void> {
    const input = this.#targets.settings.input!
    const { id, partition, offset } = record
    const name = partitionName(input, partition)
    this.#timeline.add(`the test writes ${id} to ${name} at offset ${offset}`, [id])
    const message = toProducerRecord(input, { key, value, headers, partition })
    const position = await this.#producer.send(message)
    // The offset is unknown if the broker has recognized a retry of an older batch.
    if (position.offset >= 0 && position.offset !== offset)
      throw notRun(
        `Another producer writes to ${name}. The test must be the input's only producer.`,
      )
  }

  async #send(record: TrackedRecord, created: api.WorkloadRecord): Promise<void> {
    const { instances } = this.#targets
    const { id, key } = record
    this.#timeline.add(`the test calls send with ${id}`, [id])
    try {
      await instances.send({ ...created, id }, murmur2(Buffer.from(key)) >>> 1)
      record.isFinished = true
      this.#timeline.add('send resolves', [id])
    } catch (error) {
      record.hasFailed = true
      const [reason] = String(error).split('\n')
      this.#timeline.add(`send rejects with ${reason}`, [id])
    }
  }
}
