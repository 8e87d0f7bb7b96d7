import { isDeepStrictEqual } from 'node:util'
import type { JsonObject } from '@samsa/protocol/schema'
import { eventually } from '../../support/eventually.ts'
import { batchOf } from '../../support/inputs/batches.ts'
import { outcomeOf } from '../../support/inputs/outcome.ts'
import type { TargetBroker } from '../../support/inputs/target-broker.ts'
import type { ResponseOrClosed } from '../../support/schema-client.ts'
import type { Outcomes } from '../support/both-brokers.ts'
import type { Mask, RandomSequence } from '../support/random-sequences.ts'
import { type Configs, SEGMENT_BYTES, TieredModel, type TierOffsets } from './tiered-model.ts'
import {
  atLeast,
  type ConfigChange,
  Lookup,
  LOOKUP_TIMEOUT_MS,
  type NewBatch,
  partitionIn,
  TieredTopic,
} from './tiered-topic.ts'

const HOUR_MS = 3_600_000
const SETTLE_MS_MAX = 15_000
const MARKER_BYTES = 78
/** Records are almost an hour away from every limit, so that nothing expires while a test runs. */
const RECORD_AGES_MS = [6, 4, 2, 0].map((hours) => hours * HOUR_MS + 120_000)
const LIMITS_MS = [1, 3, 5].map((hours) => String(hours * HOUR_MS))
const LIMITS_BYTES = ['1', '400', '900', '2000']

/** The values that a sequence tries for each config. Many combinations are invalid. */
const configValues: Readonly<Record<string, readonly (string | null)[]>> = {
  'local.retention.bytes': [null, '-1', '-2', '-3', '0', '1', ...LIMITS_BYTES],
  'local.retention.ms': [null, '-1', '-2', ...LIMITS_MS],
  'retention.bytes': [null, '-1', ...LIMITS_BYTES.slice(1)],
  'retention.ms': [null, '-1', ...LIMITS_MS],
  'remote.copy.lag.bytes': [null, '-1', '-2', '0', ...LIMITS_BYTES],
  'remote.copy.lag.ms': [null, '-1', '-1', '0', ...LIMITS_MS],
  'remote.log.copy.disable': [null, 'true', 'false'],
  'remote.log.delete.on.disable': [null, 'true', 'false'],
  'remote.storage.enable': [null, 'true', 'true', 'false'],
  'cleanup.policy': [null, 'delete', '', 'compact', 'compact,delete'],
}

/** Valid changes of several configs, which single random values would rarely hit. */
const combinedChanges: readonly ConfigChange[] = [
  { 'remote.log.copy.disable': 'true', 'local.retention.bytes': null, 'local.retention.ms': null },
  { 'remote.log.copy.disable': null, 'local.retention.bytes': '1' },
  { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' },
  {
    'remote.storage.enable': 'true',
    'remote.log.copy.disable': null,
    'local.retention.bytes': '1',
  },
  { 'remote.copy.lag.ms': '-1', 'remote.copy.lag.bytes': '400', 'local.retention.bytes': '900' },
  { 'remote.copy.lag.ms': '-1', 'retention.ms': '-1', 'local.retention.bytes': null },
  { 'retention.bytes': '900', 'local.retention.bytes': '1' },
  { 'retention.ms': LIMITS_MS[1]! },
]

/**
 * The offsets do not show that retention has rolled a segment that cannot be copied yet, or has deleted one below the log
 * start offset. The roll decides which segment gets the next batch, and the deletion which one Apache Kafka searches by time.
 */
interface SettledState extends TierOffsets {
  readonly localSegments: readonly number[]
}

/** A topic with the same history on Apache Kafka and on Samsa. */
export class ComparedTopic {
  readonly topics: Outcomes<TieredTopic>
  readonly model: TieredModel
  isEqual = true
  readonly #sequence: RandomSequence
  readonly #count: (event: string) => void
  readonly #createdMs = Date.now()
  readonly #nextSequences = new Map<string, number>()
  readonly #timestamps: number[] = []
  #lastIdempotent: NewBatch | undefined
  #age = 0

  private constructor(
    sequence: RandomSequence,
    topics: Outcomes<TieredTopic>,
    configs: Configs,
    count: (event: string) => void,
  ) {
    this.#sequence = sequence
    this.topics = topics
    this.model = new TieredModel(configs)
    this.#count = count
  }

  /** `count` receives what the operations have covered, such as `read remote`. */
  static async create(
    sequence: RandomSequence,
    brokers: Outcomes<TargetBroker>,
    count: (event: string) => void,
  ): Promise<ComparedTopic> {
    const configs = {
      'internal.segment.bytes': String(SEGMENT_BYTES),
      'index.interval.bytes': sequence.pick(['1', '4096']),
      'remote.storage.enable': String(sequence.integer(10) > 0),
      'local.retention.bytes': sequence.pick(['0', '1', '1', '400']),
    }
    sequence.beginStep(`create ${JSON.stringify(configs).replaceAll('"', '')}`)
    const create = (broker: TargetBroker): Promise<TieredTopic> =>
      TieredTopic.create(broker, `tiered-${sequence.seed}`, configs)
    const [theirs, ours] = await Promise.all([create(brokers.theirs), create(brokers.ours)])
    return new ComparedTopic(sequence, { theirs, ours }, configs, count)
  }

  async delete(): Promise<void> {
    await this.#compare('DeleteTopics', 'delete the topic', (topic) => topic.delete())
  }

  /** Runs one random operation, and waits until both brokers have finished the work that it causes. */
  async step(): Promise<void> {
    const choice = this.#sequence.integer(100)
    if (choice < 40) await this.#produce()
    else if (choice < 50) await this.#endTransaction()
    else if (choice < 64) await this.#alter()
    else if (choice < 69) await this.#deleteRecords()
    else if (choice < 85) return this.#read(this.#pickOffset())
    else return this.#listOffsets()
    if (this.isEqual) await this.#settle()
  }

  /** Compares all records and lookups. */
  async finish(): Promise<void> {
    await this.#read(this.model.offsets.logStart)
    await this.#listOffsets()
  }

  async #produce(): Promise<void> {
    const sequence = this.#sequence
    const producer = sequence.pick(['plain', 'plain', 'idempotent', 'idempotent', 'a', 'b'])
    const last = this.#lastIdempotent
    // Apache Kafka rolls for a batch that does not fit even if it then rejects the batch, and Samsa does not.
    const canRepeat = last !== undefined && this.model.hasRoomFor(batchOf({}, last.records).length)
    if (producer === 'idempotent' && canRepeat && sequence.integer(2) === 0) {
      const baseSequence = last.baseSequence + sequence.pick([0, 0, 100])
      const description = `produce the last batch with sequence ${baseSequence}`
      await this.#compare('Produce', description, (topic) =>
        topic.produce({ ...last, baseSequence }),
      )
      return
    }
    if (sequence.integer(5) === 0) this.#age = Math.min(this.#age + 1, RECORD_AGES_MS.length - 1)
    const ageMs =
      sequence.integer(6) > 0 ? RECORD_AGES_MS[this.#age]! : sequence.pick(RECORD_AGES_MS)
    const records = Array.from({ length: 1 + sequence.integer(3) }, () => {
      const timestamp = this.#createdMs - ageMs + this.#timestamps.length * 10
      this.#timestamps.push(timestamp)
      return { key: null, value: Buffer.alloc(sequence.integer(130), String(timestamp)), timestamp }
    })
    const batch = { producer, baseSequence: this.#nextSequences.get(producer) ?? 0, records }
    const { logEnd } = this.model.offsets
    const sizeBytes = batchOf({}, records).length
    const description = `produce ${producer} at ${logEnd}, ${sizeBytes} B, ${Math.floor(ageMs / HOUR_MS)} h old`
    const response = await this.#compare('Produce', description, (topic) => topic.produce(batch))
    if (outcomeOf(response) !== 'NONE') throw new Error(`Produce got ${outcomeOf(response)}`)
    this.model.append(records.length, sizeBytes, this.#timestamps.at(-1)!)
    this.#nextSequences.set(producer, batch.baseSequence + records.length)
    const open = this.model.openTransactions
    if (producer === 'idempotent') this.#lastIdempotent = batch
    else if (producer !== 'plain' && !open.has(producer)) open.set(producer, logEnd)
  }

  async #endTransaction(): Promise<void> {
    const open = this.model.openTransactions
    if (open.size === 0) return this.#produce()
    const producer = this.#sequence.pick([...open.keys()])
    const isCommit = this.#sequence.integer(5) < 2
    await this.#compare('EndTxn', `${isCommit ? 'commit' : 'abort'} ${producer}`, async (topic) => {
      await topic.endTransaction(producer, isCommit)
      return { errorCode: 0 }
    })
    this.model.append(1, MARKER_BYTES, Date.now())
    open.delete(producer)
  }

  async #alter(): Promise<void> {
    const change = this.#pickChange()
    const description = `alter ${JSON.stringify(change).replaceAll('"', '')}`
    const response = await this.#compare('AlterConfigs', description, (topic) =>
      topic.alter(change),
    )
    if (outcomeOf(response) !== 'NONE') return
    const wasTiered = this.model.isTiered
    const entries = Object.entries({ ...this.model.configs, ...change })
    this.model.configure(
      Object.fromEntries(entries.filter(([, value]) => value !== null)) as Configs,
    )
    if (wasTiered !== this.model.isTiered) this.#count(wasTiered ? 'disabled' : 'enabled')
  }

  #pickChange(): ConfigChange {
    const sequence = this.#sequence
    if (sequence.integer(3) === 0) return sequence.pick(combinedChanges)
    const change = pickConfigs(sequence, 1 + sequence.integer(2))
    const { 'cleanup.policy': policy, ...rest } = change
    const after = { ...this.model.configs, ...change }
    // Compaction is valid without tiering, and the model does not know it.
    return policy?.includes('compact') === true && after['remote.storage.enable'] !== 'true'
      ? { ...rest, 'cleanup.policy': 'delete' }
      : change
  }

  async #deleteRecords(): Promise<void> {
    const offset = this.#pickOffset()
    const expected = Math.max(offset, this.model.offsets.logStart)
    const response = await this.#compare(
      'DeleteRecords',
      `delete before ${offset}`,
      async (topic) => {
        const deleted = partitionIn(await topic.deleteRecords(offset))
        // Retention may go on from the new log start offset before the response is sent.
        return { ...deleted, lowWatermark: Math.min(Number(deleted['lowWatermark']), expected) }
      },
    )
    if (outcomeOf(response) === 'NONE') this.model.deleteRecordsBefore(offset)
  }

  /** Prefers offsets that are only remote, and includes some that are out of range. */
  #pickOffset(): number {
    const { logStart, localStart, logEnd } = this.model.offsets
    const isRemote = localStart > logStart && this.#sequence.integer(2) === 0
    const [from, to] = isRemote ? [logStart, localStart] : [Math.max(0, logStart - 1), logEnd + 2]
    return from + this.#sequence.integer(to - from)
  }

  async #read(offset: number): Promise<void> {
    const { logStart, localStart } = this.model.offsets
    const maxBytes = this.#sequence.pick([1, 300, 1_000_000])
    for (const isCommitted of [false, true]) {
      const description = `read ${isCommitted ? 'committed' : 'all'} from ${offset} by ${maxBytes} B`
      const { batches } = await this.#compare('Fetch', description, (topic) =>
        topic.read(offset, isCommitted, maxBytes),
      )
      if (offset >= logStart && offset < localStart) this.#count('read remote')
      const [, skipped] = /^(\d+) .* skipped$/m.exec(batches as string) ?? []
      if (Number(skipped) < localStart) this.#count('skipped a remote aborted batch')
    }
  }

  async #listOffsets(): Promise<void> {
    const sequence = this.#sequence
    const { logStart, localStart } = this.model.offsets
    const times = this.#timestamps.length === 0 ? [] : [sequence.pick(this.#timestamps)]
    const timestamps = [
      ...Object.values(Lookup),
      ...times.flatMap((time) => [time, time + 1]),
      sequence.pick([0, this.#createdMs, this.#createdMs + HOUR_MS]),
    ]
    const isCommitted = sequence.integer(2) === 0
    for (const timestamp of timestamps) {
      if (timestamp === Lookup.MAX_TIMESTAMP && !this.model.isMaxTimestampLocal) continue
      if (timestamp >= 0 && this.model.mayFindDeleted(timestamp)) continue
      const name = timestamp < 0 ? String(timestamp) : 'by time'
      const description = `list ${timestamp}${isCommitted ? ' committed' : ''}`
      const { offset } = await this.#compare<JsonObject>(
        `ListOffsets ${name}`,
        description,
        async (topic) => {
          const { leaderEpoch, ...found } = await this.#listOffset(topic, timestamp, isCommitted)
          // Apache Kafka remembers the last copied offset after its deletion, until it restarts.
          if (timestamp === Lookup.LATEST_TIERED && Number(found['offset']) < logStart)
            return { errorCode: found['errorCode']! }
          if (timestamp === Lookup.LATEST) found['offset'] = atLeast(logStart, found['offset'])
          // Each broker gives its markers the current time.
          const isMarker = Number(found['timestamp']) >= this.#createdMs
          return { ...found, epoch: leaderEpoch!, ...(isMarker && { timestamp: 'now' }) }
        },
      )
      if (timestamp >= 0 && Number(offset) >= 0 && Number(offset) < localStart)
        this.#count('found a remote record by time')
    }
  }

  /**
   * Apache Kafka's `DelayedRemoteListOffsets.tryComplete` checks twice whether a search by time has finished. If it finishes
   * between the checks, the response is REQUEST_TIMED_OUT at once. Only that case is retried.
   */
  async #listOffset(
    topic: TieredTopic,
    timestamp: number,
    isCommitted: boolean,
  ): Promise<JsonObject> {
    const canRace = topic === this.topics.theirs && this.model.isTiered && timestamp >= 0
    const deadlineMs = Date.now() + LOOKUP_TIMEOUT_MS
    for (;;) {
      const found = await topic.listOffset(timestamp, isCommitted)
      const isEarly = outcomeOf(found) === 'REQUEST_TIMED_OUT' && Date.now() < deadlineMs
      if (!canRace || !isEarly) return found
      this.#count('Apache Kafka timed out early')
    }
  }

  async #settle(): Promise<void> {
    const { model } = this
    const before = model.offsets
    model.settle()
    if (model.difference !== undefined) return this.#count(model.difference)
    const expected: SettledState = { ...model.offsets, localSegments: model.localSegments }
    if (expected.logStart > before.logStart) this.#count('expired')
    const waitFor = async (topic: TieredTopic): Promise<SettledState> => {
      const read = async (): Promise<SettledState> => ({
        ...(await topic.readOffsets()),
        localSegments: await topic.listLocalSegments(),
      })
      const check = async (): Promise<SettledState | undefined> =>
        isDeepStrictEqual(await read(), expected) ? expected : undefined
      return eventually('settled', check, SETTLE_MS_MAX).catch(read)
    }
    const [theirs, ours] = await Promise.all([
      waitFor(this.topics.theirs),
      waitFor(this.topics.ours),
    ])
    if (isDeepStrictEqual([theirs, ours], [expected, expected])) return
    this.isEqual = false
    const side = isDeepStrictEqual(theirs, expected) ? 'Samsa' : 'Apache Kafka'
    const fields = (Object.keys(expected) as (keyof SettledState)[]).filter((field) =>
      [theirs, ours].some((state) => !isDeepStrictEqual(state[field], expected[field])),
    )
    this.#sequence.recordMismatch(`${side} settles at another ${fields.join(', ')}`, [
      `configs: ${JSON.stringify(model.configs)}`,
      `expected: ${JSON.stringify(expected)}`,
      `Apache Kafka: ${JSON.stringify(theirs)}`,
      `Samsa: ${JSON.stringify(ours)}`,
    ])
  }

  /** Sends the same operation to both brokers, and returns Apache Kafka's response. */
  async #compare<Response extends ResponseOrClosed>(
    api: string,
    description: string,
    send: (topic: TieredTopic) => Promise<Response>,
  ): Promise<Response> {
    this.#sequence.beginStep(description)
    this.#count('operations')
    const [theirs, ours] = await Promise.all([send(this.topics.theirs), send(this.topics.ours)])
    // Retention may raise the log start offset between an append and its response.
    const mask: Mask = (field, value) => (field === 'logStartOffset' ? undefined : value)
    const request: JsonObject = { configs: this.model.configs, ...this.model.offsets }
    if (!this.#sequence.compare(api, request, { theirs, ours }, mask)) this.isEqual = false
    return theirs
  }
}

export function pickConfigs(sequence: RandomSequence, count: number): ConfigChange {
  const names = Array.from({ length: count }, () => sequence.pick(Object.keys(configValues)))
  return Object.fromEntries(names.map((name) => [name, sequence.pick(configValues[name]!)]))
}
