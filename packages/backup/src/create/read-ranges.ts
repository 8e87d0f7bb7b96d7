/**
 * Decides which offsets of each partition belong to a backup.
 *
 * A range ends at the high watermark. The last stable offset would not do: an open transaction can hold it below the
 * output of a group whose offsets are in the backup. The transactions that are open are left out instead. The
 * partitions cannot be read at one instant, so a transaction is known to be whole or absent only if its coordinator
 * reports the same state before and after, and is not writing markers.
 */
import { type Clock, sleep, type TopicPartition } from '@samsa/base'
import type { Admin, ClientError, IsolationLevel, TransactionDescription } from '@samsa/client'
import type { OpenTransaction } from '../format/manifest.ts'
import { isUnsupported } from './read-settings.ts'
import { type SourceTopic, storesProgress, storesSchemas } from './topic-roles.ts'

/** How long to look for a moment at which no transaction is committing. */
const SEARCH_MS_MAX = 1500
const SEARCH_PAUSE_MS = 7
const MARKERS_MS_MAX = 15_000
const MARKERS_PAUSE_MS = 50

export interface PartitionRange extends TopicPartition {
  readonly source: SourceTopic
  startOffset: number
  endOffset: number
  /** Every committed record below this offset is in the range. */
  stableOffset: number
  openTransactions: readonly OpenTransaction[]
  /** If set, the offsets are unknown. */
  failure: ClientError | undefined
}

export interface Ranges {
  readonly ranges: readonly PartitionRange[]
  readonly partialTransactions: readonly string[]
}

type Transactions = ReadonlyMap<string, TransactionDescription | undefined>

export async function readStartOffsets(
  admin: Admin,
  topics: readonly SourceTopic[],
): Promise<PartitionRange[]> {
  const ranges = topics.flatMap((source) =>
    Array.from({ length: source.partitionCount }, (_, partition): PartitionRange => ({
      topic: source.name,
      partition,
      source,
      startOffset: 0,
      endOffset: 0,
      stableOffset: 0,
      openTransactions: [],
      failure: undefined,
    })),
  )
  await fillOffsets(admin, ranges, 'startOffset')
  return ranges
}

/** A commit is acknowledged before its markers are written, and only they make its group offsets visible. */
export async function awaitCommitMarkers(admin: Admin, clock: Clock): Promise<void> {
  const deadlineMs = clock.monotonicMs() + MARKERS_MS_MAX
  const listCommitting = async () => new Set(await listTransactionalIds(admin, ['PrepareCommit']))
  let pending = await listCommitting()
  while (pending.size > 0 && clock.monotonicMs() < deadlineMs) {
    await sleep(clock, MARKERS_PAUSE_MS)
    pending = pending.intersection(await listCommitting())
  }
}

/** Completes the ranges, at the moment with the fewest committing transactions that it finds. */
export async function readEndOffsets(
  admin: Admin,
  clock: Clock,
  starts: readonly PartitionRange[],
): Promise<Ranges> {
  const deadlineMs = clock.monotonicMs() + SEARCH_MS_MAX
  let best = await readEndsOnce(admin, starts)
  while (best.partialTransactions.length > 0 && clock.monotonicMs() < deadlineMs) {
    await sleep(clock, SEARCH_PAUSE_MS)
    const next = await readEndsOnce(admin, starts)
    if (next.partialTransactions.length < best.partialTransactions.length) best = next
  }
  return best
}

async function readEndsOnce(admin: Admin, starts: readonly PartitionRange[]): Promise<Ranges> {
  const ranges = starts.map((range) => ({ ...range }))
  const stages = Map.groupBy(ranges, ({ source, partition }) => {
    if (storesProgress(source, partition)) return 'progress'
    return storesSchemas(source) ? 'schemas' : 'records'
  })
  await fillOffsets(admin, ranges, 'stableOffset', 'read_committed')
  const before = await describeTransactions(admin)
  for (const stage of ['progress', 'records', 'schemas'] as const)
    await fillOffsets(admin, stages.get(stage) ?? [], 'endOffset')
  const progressWriters = await fillOpenTransactions(admin, ranges)
  const after = await describeTransactions(admin)
  const partial = new Set(
    [...after.keys()].filter((id) => !isSteady(before.get(id), after.get(id))),
  )
  const byProducer = new Map([...before.values()].map((it) => [it?.producerId, it]))
  for (const range of ranges) {
    // A transaction stays in if the backup may have the offsets that it committed, for a group or a connector.
    range.openTransactions = range.openTransactions.filter(({ producerId }) => {
      const transaction = byProducer.get(producerId)
      if (transaction === undefined) partial.add(`producer ID ${producerId}`)
      if (transaction === undefined || transaction.state === 'PrepareCommit') return false
      return !(partial.has(transaction.transactionalId) && progressWriters.has(producerId))
    })
  }
  return { ranges, partialTransactions: [...partial].sort() }
}

function isSteady(before?: TransactionDescription, after?: TransactionDescription): boolean {
  if (before === undefined || after === undefined || before.state === 'PrepareCommit') return false
  const fields = ['state', 'producerId', 'producerEpoch', 'startTimeMs'] as const
  return fields.every((field) => before[field] === after[field])
}

async function fillOffsets(
  admin: Admin,
  ranges: readonly PartitionRange[],
  field: 'startOffset' | 'endOffset' | 'stableOffset',
  isolationLevel?: IsolationLevel,
): Promise<void> {
  const at = field === 'startOffset' ? 'earliest' : 'latest'
  const readable = ranges.filter(({ failure }) => failure === undefined)
  const queries = readable.map(({ topic, partition }) => ({ topic, partition, at }) as const)
  for (const [index, outcome] of (await admin.listOffsets(queries, isolationLevel)).entries()) {
    if (outcome.ok) readable[index]![field] = outcome.value.offset
    else readable[index]!.failure = outcome.failure
  }
}

/** Returns the producers that may have an unfinished transaction in a partition that stores progress. */
async function fillOpenTransactions(
  admin: Admin,
  ranges: readonly PartitionRange[],
): Promise<ReadonlySet<number>> {
  const progressWriters = new Set<number>()
  const unstable = ranges.filter((it) => it.failure === undefined && it.stableOffset < it.endOffset)
  for (const [index, outcome] of (await admin.describeProducers(unstable)).entries()) {
    const range = unstable[index]!
    if (outcome.ok) {
      if (storesProgress(range.source, range.partition))
        for (const { producerId } of outcome.value) progressWriters.add(producerId)
      range.openTransactions = outcome.value
        .filter(({ startOffset }) => startOffset >= 0 && startOffset < range.endOffset)
        .map(({ producerId, startOffset }) => ({ producerId, firstOffset: startOffset }))
    } else if (!isUnsupported(outcome.failure)) range.failure = outcome.failure
  }
  return progressWriters
}

async function listTransactionalIds(admin: Admin, states?: readonly string[]): Promise<string[]> {
  const listed = await admin.listTransactions({ states }).catch((error: unknown) => {
    if (isUnsupported(error)) return []
    throw error
  })
  return listed.map(({ transactionalId }) => transactionalId)
}

async function describeTransactions(admin: Admin): Promise<Transactions> {
  const outcomes = await admin.describeTransactions(await listTransactionalIds(admin))
  return new Map([...outcomes].map(([id, outcome]) => [id, outcome.ok ? outcome.value : undefined]))
}
