/**
 * Compares share groups (KIP-932) with Apache Kafka's, request by request. The sequences leave out what Apache Kafka
 * finishes only after its response: initializing a partition for a joining member, and releasing the records of a closed
 * session or those that a ShareFetch releases.
 */
import type { JsonObject } from '@samsa/protocol/schema'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { batch } from '../support/inputs/batches.ts'
import { outcomeOf } from '../support/inputs/outcome.ts'
import { untilAccepted } from '../support/inputs/raw-producer.ts'
import {
  AcknowledgeCode,
  type Acknowledged,
  RawShareConsumer,
  rawShareConsumerConfigs,
} from '../support/inputs/raw-share-consumer.ts'
import { type Target, TargetBroker } from '../support/inputs/target-broker.ts'
import { valuesOf } from '../support/rights/secured-server.ts'
import type { ResponseOrClosed } from '../support/schema-client.ts'
import { addressOf, BothBrokers, type Outcomes } from './support/both-brokers.ts'
import { type Mask, type RandomSequence, runRandomSequences } from './support/random-sequences.ts'

type AcquiredRange = { firstOffset: number; lastOffset: number; deliveryCount: number }

const { GAP, ACCEPT, RELEASE, REJECT, RENEW } = AcknowledgeCode
const STEPS = 30
/** More batches, of 1 to 5 records, than a sequence can acquire, so that no ShareFetch has to wait. */
const BATCHES = 200
/** The last offset of each batch in the log. */
const BATCH_ENDS: number[] = []
for (let index = 0; index < BATCHES; index++)
  BATCH_ENDS.push((BATCH_ENDS.at(-1) ?? -1) + 1 + (index % 5))
/** Half of the default `share.delivery.count.limit`, rounded up. */
const ISOLATING_DELIVERY_COUNT = 3
const [BATCH_OPTIMIZED, RECORD_LIMIT] = [0, 1]
/** The fields of a ShareFetch that renews locks, which must not ask for records. */
const NO_FETCH = { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0, batchSize: 0 }

let both: BothBrokers
let sides: Outcomes<{ readonly broker: TargetBroker; readonly topic: Target }>

beforeAll(async () => {
  both = await BothBrokers.start([
    ...rawShareConsumerConfigs,
    'group.share.heartbeat.interval.ms=5000',
    'offsets.topic.num.partitions=2',
    'transaction.state.log.num.partitions=1',
  ])
  sides = await both.each(async ({ bootstrap }) => {
    const broker = new TargetBroker(addressOf(bootstrap))
    const topic = await broker.topic('jobs')
    for (const [index, last] of BATCH_ENDS.entries()) {
      const values = listOffsets((BATCH_ENDS[index - 1] ?? -1) + 1, last).map(() => 'value')
      await untilAccepted('Produce', () => broker.produce(batch({}, values), { topic: topic.name }))
    }
    await broker.coordinatorsReady()
    await broker.shareCoordinatorReady()
    return { broker, topic }
  })
})

afterAll(() => both.dispose())

const listOffsets = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index)

const batchEndOf = (offset: number): number => BATCH_ENDS.find((last) => last >= offset)!

const maskShare: Mask = (field, value) => {
  // Samsa words the error messages of share groups differently, and batches contain the time.
  if (/errorMessage$/i.test(field) || field === 'topicId' || field === 'records') return undefined
  if (field !== 'acquiredRecords') return value
  // The brokers may split the same offsets into different ranges.
  return (value as AcquiredRange[])
    .flatMap(({ firstOffset, lastOffset, deliveryCount }) =>
      listOffsets(firstOffset, lastOffset).map((offset) => `${offset}#${deliveryCount}`),
    )
    .join(' ')
}

/** Follows the records that Apache Kafka has in flight, to predict the requests that differ on purpose. */
class InFlightRecords {
  /** For each offset, the last offset of the range that it was first acquired in, rounded up to a whole batch. */
  readonly #rangeEnds = new Map<number, number>()
  readonly #available = new Set<number>()
  readonly #deliveryCounts = new Map<number, number>()
  /** The end of the highest batch with acquired records; 0 before the first. */
  endOffset = 0

  get hasAvailable(): boolean {
    return this.#available.size > 0
  }

  acquire({ firstOffset, lastOffset, deliveryCount }: AcquiredRange): void {
    const end = batchEndOf(lastOffset)
    this.endOffset = Math.max(this.endOffset, end + 1)
    for (const offset of listOffsets(firstOffset, end)) {
      if (!this.#rangeEnds.has(offset)) {
        this.#rangeEnds.set(offset, end)
        this.#available.add(offset)
      }
      if (offset > lastOffset) continue
      this.#available.delete(offset)
      this.#deliveryCounts.set(offset, deliveryCount)
    }
  }

  release(offset: number): void {
    this.#available.add(offset)
  }

  /** Rejects instead of releasing a record that the brokers would then isolate differently (docs/differences.md). */
  limitReleases([first, last, ...types]: Acknowledged): Acknowledged {
    const hasFailedOften = (offset: number): boolean =>
      (this.#deliveryCounts.get(offset) ?? 0) >= ISOLATING_DELIVERY_COUNT
    const limited = types.map((type, index) => {
      const offsets = types.length === 1 ? listOffsets(first, last) : [first + index]
      return type === RELEASE && offsets.some(hasFailedOften) ? REJECT : type
    })
    return [first, last, ...limited]
  }

  /** Whether `batch_optimized` would continue after the batch that reaches `maxRecords` (docs/differences.md). */
  exceedsByBatches(maxRecords: number): boolean {
    const available = [...this.#available].sort((one, other) => one - other)
    const last = available[maxRecords - 1]
    if (last === undefined) return false
    const next = available.find((offset) => offset > batchEndOf(last))
    return next !== undefined && next <= this.#rangeEnds.get(last)!
  }
}

/** One member on both brokers. */
interface Member extends Outcomes<RawShareConsumer> {
  /** The offsets that the member holds, according to Apache Kafka's responses. */
  readonly held: Set<number>
}

/** A share group that gets the same requests on both brokers. */
class ComparedGroup implements AsyncDisposable {
  readonly #sequence: RandomSequence
  readonly #members: readonly Member[]
  /** Apache Kafka stores the start offset that an acknowledgement advances only with the next write. */
  #isStartOffsetStored = true
  readonly #inFlight = new InFlightRecords()
  #isLeaderStale = false
  #hasOffsets = false
  /** Samsa's epochs are higher by one for each reset of existing offsets (docs/differences.md). */
  #extraEpochs = 0
  /** False after a mismatch, from which on the brokers' states may differ. */
  isEqual = true

  constructor(sequence: RandomSequence) {
    const create = (side: keyof typeof sides, memberId: string) =>
      new RawShareConsumer(
        sides[side].broker,
        `random-${sequence.seed}`,
        sides[side].topic,
        memberId,
      )
    this.#sequence = sequence
    this.#members = ['first', 'second'].map((memberId) => ({
      theirs: create('theirs', memberId),
      ours: create('ours', memberId),
      held: new Set<number>(),
    }))
  }

  async resetOffsets(): Promise<void> {
    const startOffset = this.#sequence.integer(20)
    const response = await this.#send(this.#members[0]!, 'AlterShareGroupOffsets', 0, (member) =>
      member.naming({ startOffset }),
    )
    if (outcomeOf(response) !== 'NONE') return
    if (this.#hasOffsets) this.#extraEpochs++
    this.#hasOffsets = this.#isStartOffsetStored = true
    this.#isLeaderStale = this.#inFlight.endOffset > 0
  }

  /**
   * Only members of the group have sessions, and none starts after a reset of a partition that was fetched from. Apache
   * Kafka would still use the old state then (docs/differences.md).
   */
  step(): Promise<unknown> {
    const member = this.#sequence.pick(this.#members)
    const draw = this.#sequence.fraction()
    if (draw < 0.2) return this.#sendAdminRequest(member)
    if (draw < 0.3 || member.theirs.memberEpoch <= 0 || this.#isLeaderStale)
      return this.#heartbeat(member)
    if (draw < 0.35) return this.#sendWrongSessionEpoch(member)
    if (draw < 0.6 || member.theirs.sessionEpoch === 0) return this.#fetch(member)
    if (draw < 0.9) return this.#acknowledge(member)
    return this.#closeSession(member, draw < 0.96)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { theirs, ours } of this.#members) await Promise.all([theirs.close(), ours.close()])
  }

  async #sendAdminRequest(member: Member): Promise<void> {
    const draw = this.#sequence.integer(5)
    if (draw === 0) await this.#send(member, 'ShareGroupDescribe', 1)
    else if (draw === 1) await this.resetOffsets()
    else if (draw === 2) {
      const deleted = await this.#send(member, 'DeleteShareGroupOffsets', 0)
      if (outcomeOf(deleted) !== 'NONE') return
      this.#hasOffsets = false
      await this.#send(member, 'DescribeShareGroupOffsets', 1)
      await this.resetOffsets()
    } else await this.#send(member, 'DescribeShareGroupOffsets', draw - 3)
  }

  #heartbeat(member: Member): Promise<unknown> {
    const change = this.#sequence.pick<(member: RawShareConsumer) => JsonObject>([
      () => ({}),
      () => ({}),
      () => ({}),
      () => ({ rackId: 'rack' }),
      () => ({ subscribedTopicNames: null }),
      ({ topic }) => ({ subscribedTopicNames: [topic.name, 'missing'] }),
      () => ({ memberEpoch: 0 }),
      ({ memberEpoch }) => ({ memberEpoch: Math.max(0, memberEpoch - 1) }),
      ({ memberEpoch }) => ({ memberEpoch: memberEpoch + 1 }),
    ])
    return this.#send(member, 'ShareGroupHeartbeat', 1, change)
  }

  #sendWrongSessionEpoch(member: Member): Promise<unknown> {
    const { sessionEpoch } = member.theirs
    const isOld = sessionEpoch > 1 && this.#sequence.fraction() < 0.5
    const shareSessionEpoch = sessionEpoch + (isOld ? -1 : 1)
    const api = this.#sequence.pick(['ShareFetch', 'ShareAcknowledge'])
    return this.#send(member, api, 2, () => ({ shareSessionEpoch }))
  }

  #fetch(member: Member): Promise<void> {
    const sequence = this.#sequence
    const limits = {
      maxRecords: 1 + sequence.integer(8),
      batchSize: sequence.pick([3, 100]),
      shareAcquireMode: sequence.pick([BATCH_OPTIMIZED, RECORD_LIMIT]),
    }
    const differs = this.#inFlight.exceedsByBatches(limits.maxRecords)
    if (differs) limits.shareAcquireMode = RECORD_LIMIT
    const acknowledges = member.held.size > 0 && sequence.fraction() < 0.4
    const batches = acknowledges ? [this.#chooseBatch(member, [ACCEPT, REJECT, GAP])] : []
    const version = sequence.pick([1, 2, 2])
    return this.#sendBatches(member, 'ShareFetch', differs ? 2 : version, batches, limits)
  }

  #acknowledge(member: Member): Promise<void> {
    const sequence = this.#sequence
    if (sequence.fraction() < 0.8) {
      const batches = [this.#chooseBatch(member, [ACCEPT, RELEASE, RELEASE, REJECT, GAP])]
      return this.#sendBatches(member, 'ShareAcknowledge', sequence.pick([1, 2]), batches, {})
    }
    const api = sequence.pick(['ShareFetch', 'ShareAcknowledge'])
    const batches = [this.#chooseBatch(member, [RENEW, RENEW, ACCEPT])]
    return this.#sendBatches(member, api, 2, batches, { ...NO_FETCH, isRenewAck: true })
  }

  /** Acknowledges all that the member holds with the last request of its session, and optionally leaves the group. */
  async #closeSession(member: Member, leaves: boolean): Promise<void> {
    const type = this.#sequence.pick([ACCEPT, RELEASE, REJECT])
    const batches = [...member.held]
      .sort((one, other) => one - other)
      .map((offset): Acknowledged => this.#inFlight.limitReleases([offset, offset, type]))
    await this.#sendBatches(member, 'ShareAcknowledge', 2, batches, { shareSessionEpoch: -1 })
    if (!leaves) return
    await this.#send(member, 'ShareGroupHeartbeat', 1, () => ({ memberEpoch: -1 }))
    member.theirs.memberEpoch = member.ours.memberEpoch = 0
  }

  /** Chooses consecutive offsets, usually ones that the member holds, with one type for all or one for each. */
  #chooseBatch({ held }: Member, types: readonly number[]): Acknowledged {
    const sequence = this.#sequence
    const isHeld = held.size > 0 && sequence.fraction() < 0.85
    const first = isHeld ? sequence.pick([...held]) : sequence.integer(50)
    const lastMax = first + sequence.integer(6)
    let last = first
    while (last < lastMax && (!isHeld || held.has(last + 1))) last++
    // With nothing in flight, Apache Kafka throws on a batch that crosses the start offset (docs/differences.md).
    const { endOffset, hasAvailable } = this.#inFlight
    const isIdle = !hasAvailable && this.#members.every((member) => member.held.size === 0)
    if (isIdle && first < endOffset) last = Math.min(last, endOffset - 1)
    const length = sequence.pick([1, last - first + 1])
    const chosen = Array.from({ length }, () => sequence.pick(types))
    return this.#inFlight.limitReleases([first, last, ...chosen])
  }

  async #sendBatches(
    member: Member,
    api: string,
    version: number,
    batches: readonly Acknowledged[],
    fields: JsonObject,
  ): Promise<void> {
    const response = await this.#send(member, api, version, (each) => ({
      ...each.acknowledging(...batches),
      ...(api === 'ShareAcknowledge' && batches.length === 0 && { topics: [] }),
      ...fields,
    }))
    for (const [first, last, ...types] of outcomeOf(response) === 'NONE' ? batches : []) {
      this.#isStartOffsetStored = false
      for (const offset of listOffsets(first, last)) {
        const type = types[offset - first] ?? types[0]
        if (type !== RENEW && member.held.delete(offset) && type === RELEASE)
          this.#inFlight.release(offset)
      }
    }
    const acquired = valuesOf(response, /^acquiredRecords$/) as AcquiredRange[][]
    for (const range of acquired.flat()) {
      this.#inFlight.acquire(range)
      for (const offset of listOffsets(range.firstOffset, range.lastOffset)) member.held.add(offset)
    }
  }

  /** Sends a member's request to both brokers, compares the responses, and returns Apache Kafka's. */
  async #send(
    member: Member,
    api: string,
    version: number,
    change: (member: RawShareConsumer) => JsonObject = () => ({}),
  ): Promise<ResponseOrClosed> {
    const { memberId, memberEpoch, sessionEpoch: shareSessionEpoch } = member.theirs
    const changed = change(member.theirs)
    const description = JSON.stringify(changed, maskShare).replaceAll('"', '')
    this.#sequence.beginStep(`${memberId}: ${api} v${version} ${description}`)
    const [theirs, response] = await Promise.all([
      member.theirs.respond(api, version, changed),
      member.ours.respond(api, version, change(member.ours)),
    ])
    const ours = JSON.parse(JSON.stringify(response), (field, value: unknown) =>
      /^(member|group|assignment)Epoch$/.test(field) && Number(value) > 0
        ? Number(value) - this.#extraEpochs
        : value,
    ) as ResponseOrClosed
    const mask: Mask = (field, value) =>
      field === 'startOffset' && !this.#isStartOffsetStored ? undefined : maskShare(field, value)
    const request = { memberId, memberEpoch, shareSessionEpoch, ...changed }
    this.isEqual &&= this.#sequence.compare(api, request, { theirs, ours }, mask)
    return theirs
  }
}

test('random share group requests get the same responses from both brokers', async () => {
  const outcomes = await runRandomSequences(60, async (sequence) => {
    await using group = new ComparedGroup(sequence)
    await group.resetOffsets()
    for (let step = 0; step < STEPS && group.isEqual; step++) await group.step()
  })
  expect(outcomes).toEqual(
    expect.arrayContaining([
      'ShareGroupHeartbeat FENCED_MEMBER_EPOCH',
      'ShareFetch NONE',
      'ShareFetch INVALID_SHARE_SESSION_EPOCH',
      'ShareAcknowledge NONE',
      'ShareAcknowledge INVALID_RECORD_STATE',
      'AlterShareGroupOffsets NON_EMPTY_GROUP',
      'DeleteShareGroupOffsets NONE',
    ]),
  )
})
