import { messageOf } from '@samsa/base'
import { type ConsumedRecord, Producer, type ProducerRecord } from '@samsa/client'
import type { ClientOptionsByKind } from '@samsa/client/properties'
import type { RecordPosition } from '../api/index.ts'
import { sinkKeys } from '../common/index.ts'
import { requireConfig } from '../host/registry.ts'
import { traceOf } from '../host/trace.ts'
import type { FailureSite } from './error-policy.ts'
import { keyOf } from './sink-partitions.ts'
import type { TaskScope } from './task-scope.ts'
import { ensureTopic } from './topic-creator.ts'

/** Writes the original bytes of a sink's bad records to its dead-letter topic. */
export class DeadLetters {
  readonly #scope: TaskScope
  readonly #producer: Producer
  readonly #topic: string
  readonly #hasContextHeaders: boolean
  readonly #queued: ProducerRecord[] = []
  /** For each partition, the offset of the last bad record that the task has not committed yet. */
  readonly #uncommitted = new Map<string, number>()

  /** Creates the dead-letter topic if needed. Resolves with undefined if the connector has none. */
  static async open(
    scope: TaskScope,
    clients: ClientOptionsByKind,
  ): Promise<DeadLetters | undefined> {
    const config = requireConfig({ config: sinkKeys }, scope.connector)
    const name = config['errors.deadletterqueue.topic.name']
    if (name === '') return undefined
    const replicationFactor = config['errors.deadletterqueue.topic.replication.factor']
    try {
      await ensureTopic(scope, clients.admin, { name, partitions: 1, replicationFactor })
    } catch (error) {
      scope.life.stopping.throwIfAborted()
      const advice = 'Create it, or check errors.deadletterqueue.topic.replication.factor.'
      const message = `Could not create the dead-letter topic ${name}: ${messageOf(error)} ${advice}`
      throw new Error(message, { cause: error })
    }
    const clientId = `connector-dlq-producer-${scope.id.connector}-${scope.id.task}`
    const producer = new Producer({ ...clients.producer, clientId })
    scope.life.onEnd(() => producer.abort())
    const hasContextHeaders = config['errors.deadletterqueue.context.headers.enable']
    return new DeadLetters(scope, producer, name, hasContextHeaders)
  }

  private constructor(
    scope: TaskScope,
    producer: Producer,
    topic: string,
    hasContextHeaders: boolean,
  ) {
    this.#scope = scope
    this.#producer = producer
    this.#topic = topic
    this.#hasContextHeaders = hasContextHeaders
  }

  /** Whether a restarted task would write a dead letter again. */
  get mayRepeat(): boolean {
    return this.#uncommitted.size > 0
  }

  markCommitted(offsets: readonly RecordPosition[]): void {
    for (const each of offsets)
      if (each.offset > (this.#uncommitted.get(keyOf(each)) ?? -1))
        this.#uncommitted.delete(keyOf(each))
  }

  add(record: ConsumedRecord, site: FailureSite, error: unknown): void {
    this.#uncommitted.set(
      keyOf(record),
      Math.max(record.offset, this.#uncommitted.get(keyOf(record)) ?? 0),
    )
    const { id, redact } = this.#scope
    const context = {
      topic: record.topic,
      partition: String(record.partition),
      offset: String(record.offset),
      'connector.name': id.connector,
      'task.id': String(id.task),
      stage: site.stage,
      'class.name': site.name,
      'exception.class.name': error instanceof Error ? error.name : 'Error',
      'exception.message': redact(messageOf(error)),
      'exception.stacktrace': redact(traceOf(error)),
    }
    const added = Object.entries(this.#hasContextHeaders ? context : {}).map(([name, value]) => ({
      key: `__connect.errors.${name}`,
      value,
    }))
    this.#queued.push({
      topic: this.#topic,
      key: record.key,
      value: record.value,
      timestamp: record.timestamp < 0 ? undefined : record.exactTimestamp,
      headers: [...record.headers, ...added],
    })
  }

  /** Writes the queued dead letters. It must succeed before their offsets are committed, or the records are lost. */
  async flush(): Promise<void> {
    const records = this.#queued.slice()
    if (records.length === 0) return
    try {
      await this.#producer.sendAll(records)
    } catch (error) {
      const message = `Could not write to the dead-letter topic ${this.#topic}: ${messageOf(error)}`
      throw new Error(message, { cause: error })
    }
    this.#queued.splice(0, records.length)
    this.#scope.counts.deadLettered += records.length
  }
}
