import { BrokerError } from '@samsa/base'
import { Consumer } from '@samsa/client'
import type { ClusterWorld } from '../cluster/cluster-world.ts'
import { textOf } from '../cluster/disasters/stored-logs.ts'
import { DELETED_BELOW, ROUNDS, TOPICS, type WrittenRecord } from './stopped-cluster.ts'

/** Something that was acknowledged and that clients cannot read. */
export interface Missing {
  readonly partition: string
  /** The record's offset, if consumers skipped it without an error. */
  readonly skippedOffset?: number
  /** Whether it is the newest record of its partition. */
  readonly isLast?: boolean
}

/** Reads all records, offsets and transactional IDs. Throws if a consumer gets an aborted or deleted record. */
export async function readBack(
  world: ClusterWorld,
  written: readonly WrittenRecord[],
): Promise<Missing[]> {
  const missing: Missing[] = []
  for (const topic of TOPICS) {
    const ofTopic = written.filter((record) => record.topic === topic)
    missing.push(...(await readTopic(world, topic, ofTopic)))
  }
  const ids = (prefix: string) => Array.from({ length: ROUNDS }, (_, round) => prefix + round)
  const offsets = await world.admin.listGroupOffsets(ids('g'))
  const isCurrent = ids('g').every((id, round) => {
    const outcome = offsets.get(id)!
    return outcome.ok && Number(outcome.value[0]?.offset) === round
  })
  if (!isCurrent) missing.push({ partition: '__consumer_offsets-0' })
  const transactions = await world.admin.describeTransactions(ids('t'))
  if (!transactions.values().every((it) => it.ok && it.value.state === 'CompleteCommit')) {
    missing.push({ partition: '__transaction_state-0' })
  }
  return missing
}

async function readTopic(
  { operator }: ClusterWorld,
  topic: string,
  written: readonly WrittenRecord[],
): Promise<Missing[]> {
  const isVisible = ({ offset, value }: Pick<WrittenRecord, 'offset' | 'value'>): boolean =>
    !/^(aborted|open)/.test(value) &&
    !(topic === 'plain' && offset < DELETED_BELOW && value.startsWith('committed'))
  const read = new Map<number, string>()
  const options = { offsetReset: 'earliest', isolationLevel: 'read_committed' } as const
  await using consumer = new Consumer({ ...operator.options, ...options })
  try {
    await consumer.assign([{ topic, partition: 0 }])
    const lastOffset = written.at(-1)!.offset
    for (let idle = 0; idle < 3 && !read.has(lastOffset);) {
      const records = await consumer.poll(500)
      for (const { offset, value } of records) read.set(offset, textOf(value))
      if (records.length === 0) idle++
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
  }
  for (const [offset, value] of read) {
    if (!isVisible({ offset, value })) throw new Error(`${topic} exposes "${value}" at ${offset}`)
  }
  const visible = written.filter(isVisible)
  const expected = topic === 'plain' ? visible : new Map(visible.map((it) => [it.key, it])).values()
  const readUpTo = Math.max(...read.keys())
  return [...expected]
    .filter(({ offset, value }) => read.get(offset) !== value)
    .map(({ offset }) => ({
      partition: `${topic}-0`,
      isLast: offset === written.at(-1)!.offset && !read.has(offset),
      ...(offset < readUpTo && { skippedOffset: offset }),
    }))
}
