import { ClientError, type ConsumedRecord, Consumer } from '@samsa/client'
import type { ClientIncarnation, ClientWorkload } from '../cluster-client.ts'
import { GroupMember, type GroupRun, REBALANCE_MS, signatureOf } from '../groups/member.ts'
import { PARTITIONS, TOPIC, valueOf } from '../producing.ts'
import { GROUP, recordPositions, recordReads } from '../reading.ts'
import {
  type ProducerSession,
  TIMEOUT_MS_MAX,
  type TransactionRun,
  withSession,
} from './producer-session.ts'

/** The output topic. Consumers copy each record of the input topic to the partition with the same number here. */
export const OUTPUT = 'copies'
/** In the output topic, a record's value is a unique name, this separator, and the input record's value. */
export const COPY_OF = '<'
const PAUSE_MS_MAX = 700
const POLL_MS = 500

export const workloadEvents = {
  stalled: 'a producer stalls beyond its transaction timeout',
  abandoned: 'a transaction is abandoned for good',
  lateWrites: 'writes arrive after their transaction was aborted',
  stalledMember: 'a group member stalls beyond its rebalance timeout',
} as const

function sendSome({ random }: ClientIncarnation, session: ProducerSession): Promise<unknown> {
  const length = random.between(1, 3)
  return Promise.all(Array.from({ length }, () => session.send(TOPIC, random.integer(PARTITIONS))))
}

async function writeTransaction(
  incarnation: ClientIncarnation,
  run: TransactionRun,
  session: ProducerSession,
): Promise<void> {
  const { random } = incarnation
  session.begin()
  if (random.chance(0.06)) {
    run.countEvent(workloadEvents.lateWrites)
    return session.network.withholdProduce(async () => {
      void sendSome(incarnation, session)
      await incarnation.sleep(20)
      await session.abort()
    })
  }
  if (random.chance(0.5)) {
    await sendSome(incarnation, session)
    const stalls = random.chance(0.06)
    if (stalls) run.countEvent(workloadEvents.stalled)
    await incarnation.sleep(stalls ? TIMEOUT_MS_MAX + random.integer(1000) : random.integer(400))
  }
  const sending = sendSome(incarnation, session)
  if (random.chance(0.7)) await sending
  await (random.chance(0.25) ? session.abort() : session.commit())
}

/** Writes transactions to the input topic, and starts a new producer whenever it is fenced. */
export function writerWorkload(run: TransactionRun, transactionalId: string): ClientWorkload {
  return async (incarnation) => {
    const { random } = incarnation
    while (!incarnation.isOver) {
      await withSession(incarnation, run, { transactionalId }, async (session) => {
        while (!incarnation.isOver) {
          await writeTransaction(incarnation, run, session)
          // Sometimes skip the pause, so that the next transaction begins while the previous one's markers are
          // still being written.
          if (random.chance(0.7)) await incarnation.sleep(random.integer(PAUSE_MS_MAX))
        }
      })
    }
  }
}

/**
 * A client that occasionally starts a transaction and leaves it open. It either takes over another producer's
 * transactional ID, which fences that producer, or uses a new ID. The transaction must be aborted by the next
 * producer with that ID, or by its timeout.
 */
export function intruderWorkload(run: TransactionRun, transactionalId: string): ClientWorkload {
  return async (incarnation) => {
    const { name, random } = incarnation
    for (let round = 0; !incarnation.isOver; round++) {
      await incarnation.sleep(random.integer(4000))
      const isOwnId = random.chance(0.3)
      const id = isOwnId ? `${name}-${round}` : transactionalId
      await withSession(incarnation, run, { transactionalId: id }, async (session) => {
        if (random.chance(0.5)) await writeTransaction(incarnation, run, session)
        session.begin()
        await sendSome(incarnation, session)
        if (isOwnId) run.countEvent(workloadEvents.abandoned)
      })
    }
  }
}

/**
 * Copies the input topic to the output topic as a group member. Each transaction holds the copied records and the
 * consumed offsets.
 */
export function copierWorkload(
  run: TransactionRun,
  groups: GroupRun,
  transactionalId: string,
): ClientWorkload {
  // The transaction timeout is several rebalance timeouts long, so that a transaction can outlast a rebalance.
  const settings = { transactionalId, timeoutMsMax: 4 * REBALANCE_MS }
  const options = { groupId: GROUP, isolationLevel: 'read_committed' } as const
  return async (incarnation) => {
    const { random } = incarnation
    while (!incarnation.isOver) {
      await withSession(incarnation, run, settings, async (session) => {
        // Start a new consumer with each new producer, so that it resumes from the committed offsets.
        await using member = new GroupMember(incarnation, groups, transactionalId, options)
        const { consumer } = member
        member.subscribe(random.chance(0.3) ? new RegExp(`^${TOPIC}$`) : [TOPIC], {
          onAssigned: (partitions) => recordPositions(incarnation, consumer, partitions),
        })
        while (!incarnation.isOver && !member.isDue) {
          const records = await member.poll()
          if (records.length === 0) continue
          recordReads(incarnation, records)
          await copy(incarnation, run, session, consumer, records)
          await incarnation.sleep(random.integer(PAUSE_MS_MAX))
        }
      })
    }
  }
}

async function copy(
  incarnation: ClientIncarnation,
  run: TransactionRun,
  session: ProducerSession,
  consumer: Consumer,
  records: readonly ConsumedRecord[],
): Promise<void> {
  const { random } = incarnation
  const member = consumer.groupMetadata()
  const metadata = signatureOf(member)
  const byPartition = [...Map.groupBy(records, ({ partition }) => partition).values()]
  // In this test, a group member occasionally stalls beyond the rebalance timeout, so that another member takes
  // over its partitions. It stalls either before adding its offsets to the transaction, or before committing the
  // transaction.
  const mayStall = async (): Promise<void> => {
    if (!random.chance(0.04)) return
    run.countEvent(workloadEvents.stalledMember)
    await incarnation.sleep(REBALANCE_MS + random.integer(2500))
  }
  await mayStall()
  session.begin()
  const sending = records.map((it) => session.send(OUTPUT, it.partition, COPY_OF + valueOf(it)))
  // Commit the leader epoch too. Without it, the partition's next consumer may fetch from a former leader that
  // lacks the offset, and reset to the start of the log.
  const offsets = byPartition
    .map((ofPartition) => ofPartition.at(-1)!)
    .map(({ offset, partition, topic, leaderEpoch }) => ({
      topic,
      partition,
      offset: offset + 1,
      leaderEpoch,
      metadata,
    }))
  await Promise.all([...sending, session.sendOffsets(offsets, member)])
  await mayStall()
  if (random.chance(0.3)) await incarnation.sleep(random.integer(300))
  if (random.chance(0.2)) await session.abort()
  else if (await session.commit()) return
  for (const [first] of byPartition) consumer.seek(first!, first!.offset)
  recordPositions(incarnation, consumer, consumer.assignment)
}

async function poll(
  incarnation: ClientIncarnation,
  consumer: Consumer,
): Promise<readonly ConsumedRecord[]> {
  try {
    const records = await consumer.poll(POLL_MS)
    recordReads(incarnation, records)
    return records
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    await incarnation.sleep(100)
    return []
  }
}

async function fromTheStart(
  incarnation: ClientIncarnation,
  topics: readonly string[],
): Promise<Consumer> {
  const settings = { offsetReset: 'earliest', isolationLevel: 'read_committed' } as const
  const consumer = new Consumer({ ...incarnation.options, ...settings, operationMsMax: 120_000 })
  await consumer.assignTopics(topics)
  for (const partition of consumer.assignment) consumer.seek(partition, 0)
  recordPositions(incarnation, consumer, consumer.assignment)
  return consumer
}

/**
 * Keeps reading the input and output topics with read_committed, so that it sees each record as soon as it is
 * stable.
 */
export const committedReaderWorkload: ClientWorkload = async (incarnation) => {
  await using consumer = await fromTheStart(incarnation, [TOPIC, OUTPUT])
  while (!incarnation.isOver) await poll(incarnation, consumer)
}

/** Reads a topic to its end with read_committed, and adds the records to the given array. */
export function auditWorkload(topic: string, found: ConsumedRecord[]): ClientWorkload {
  return async (incarnation) => {
    await using consumer = await fromTheStart(incarnation, [topic])
    for await (const records of consumer.readToEnd()) {
      recordReads(incarnation, records)
      found.push(...records)
    }
    for (const partition of consumer.assignment) {
      const offset = consumer.position(partition)
      incarnation.record({ kind: 'end', client: incarnation.name, ...partition, offset })
    }
  }
}
