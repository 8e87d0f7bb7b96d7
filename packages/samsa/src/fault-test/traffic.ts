import { messageOf, partitionName, type TopicPartition } from '@samsa/base'
import { Consumer, Producer } from '@samsa/client'
import { murmur2 } from '@samsa/protocol'
import type * as api from '../../types/testing.d.ts'
import { toKafkaRecord, toProducerRecord } from '../testing/records.ts'
import { notRun } from './finding.ts'
import type { FaultTargets } from './inject/fault-context.ts'
import { RECORD, type Timeline } from './timeline.ts'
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
  readonly #consumers = new Map<string, Consumer>()
  /** For each partition that is read, by its name, the offset below which all records have been counted. */
  readonly #positions = new Map<string, number>()
  #submitted: Promise<void> = Promise.resolve()

  constructor(targets: FaultTargets, timeline: Timeline, fail: (error: unknown) => void) {
    const { clientOptions, cluster } = targets.control
    const options = { ...clientOptions, tools: cluster.tools }
    this.#targets = targets
    this.#timeline = timeline
    this.#fail = fail
    this.#producer = new Producer({ ...options, lingerMs: 0, inFlightMax: 1 })
  }

  /** The output, and the dead-letter topics that the application has used. */
  get readTopics(): readonly string[] {
    return [...this.#consumers.keys()]
  }

  close(): void {
    this.#producer.abort()
    for (const consumer of this.#consumers.values()) consumer.abort()
  }

  writeBurst(): void {
    const { settings, workload } = this.#targets
    if (workload.listPending().length >= PENDING_MAX) return
    const burst = Array.from({ length: BURST_RECORDS }, () => workload.add())
    if (settings.submit !== undefined) {
      const records = burst.map(([{ id }, created]) => ({ ...created, id }))
      // Calls that overlap could reorder the records of a key.
      this.#submitted = this.#submitted.then(() => this.#submit(records))
      return
    }
    for (const [record, created] of burst) {
      const written = settings.callsSend
        ? this.#send(record, created)
        : this.#write(record, created)
      written.catch(this.#fail)
    }
  }

  /** Reads the output or a dead-letter topic until `close`. */
  read(topic: string): void {
    if (this.#consumers.has(topic) || this.#timeline.isClosed) return
    const { clientOptions, cluster } = this.#targets.control
    const consumer = new Consumer({
      ...clientOptions,
      tools: cluster.tools,
      offsetReset: 'earliest',
      isolationLevel: 'read_committed',
    })
    this.#consumers.set(topic, consumer)
    this.#consume(consumer, topic).catch(this.#fail)
  }

  hasRead(ends: readonly (TopicPartition & { readonly offset: number })[]): boolean {
    return ends.every((end) => this.#positionOf(end) >= end.offset)
  }

  async #consume(consumer: Consumer, topic: string): Promise<void> {
    const { observer, schemas, settings, workload } = this.#targets
    const isOutput = topic === settings.output
    await consumer.assignTopics([topic])
    const hasMoved = (): boolean =>
      consumer.assignment.some((it) => consumer.position(it) > this.#positionOf(it))
    for (;;) {
      for (const consumed of await consumer.poll(POLL_MS, hasMoved)) {
        const { partition, offset } = consumed
        const raw = toKafkaRecord(consumed)
        const decoded = schemas === undefined ? raw : await schemas.decode(raw)
        const record = isOutput ? observer.identify(decoded) : observer.identifyCopy(decoded)
        if (record === undefined) continue
        if (isOutput) workload.addResult(record, { partition, offset })
        else record.isDeadLettered = true
        const text = `${record.id} is in ${partitionName(topic, partition)} at offset ${offset}`
        this.#timeline.add(text, [record.id])
      }
      for (const it of consumer.assignment)
        this.#positions.set(partitionName(topic, it.partition), consumer.position(it))
    }
  }

  #positionOf({ topic, partition }: TopicPartition): number {
    return Math.max(0, this.#positions.get(partitionName(topic, partition)) ?? 0)
  }

  async #submit(records: readonly (api.WorkloadRecord & { readonly id: string })[]): Promise<void> {
    const { control, settings } = this.#targets
    if (this.#timeline.isClosed) return
    this.#timeline.add(
      `the test submits ${RECORD}`,
      records.map(({ id }) => id),
    )
    try {
      await settings.submit!(records, { run: control.cluster.kafka.clusterId })
    } catch (error) {
      this.#fail(notRun('Submitting records failed.', messageOf(error).trim()))
    }
  }

  async #write(record: TrackedRecord, { key, value, headers }: api.WorkloadRecord): Promise<void> {
    const input = this.#targets.settings.input!
    const { id, partition, offset } = record
    const name = partitionName(input, partition)
    this.#timeline.add(`the test writes ${id} to ${name} at offset ${offset}`, [id])
    const encoded = this.#targets.schemas?.encode(value) ?? value
    const message = toProducerRecord(input, { key, value: encoded, headers, partition })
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
