import { BrokerError } from '@samsa/base'
import { Consumer } from '@samsa/client'
import type { ClusterWorld } from '../../cluster/cluster-world.ts'
import { textOf } from '../../cluster/disasters/stored-logs.ts'
import type { Missing } from '../read-back.ts'
import type { WrittenRecord } from '../stopped-cluster.ts'
import { DELETED_BELOW, TOPIC } from './tiered-cluster.ts'

/** Longer than a failed remote read is held. */
const POLL_MS = 700
/** The first poll also waits for the remote metadata. */
const FIRST_POLL_MS = 3000

/**
 * Reads the tiered topic with read_committed. If a consumer is blocked, another continues with the next segment, so
 * that the records after a damaged segment are checked too. Throws if one gets an aborted, deleted or changed record.
 */
export async function readBack(
  world: ClusterWorld,
  written: readonly WrittenRecord[],
  baseOffsets: readonly number[],
): Promise<Missing[]> {
  const visible = written.filter(
    ({ offset, value }) =>
      !/^(aborted|open)/.test(value) && (offset >= DELETED_BELOW || value.startsWith('later')),
  )
  const last = visible.at(-1)!
  const offsets = new Map(visible.map(({ offset, value }) => [value, offset]))
  const read = new Set<string>()
  const passed: { readonly from: number; readonly to: number }[] = []
  for (let from: number | undefined = 0; from !== undefined && !read.has(last.value);) {
    let to: number = from
    for (const [value, offset] of await readFrom(world, from, last.value)) {
      if (offsets.get(value) !== offset) throw new Error(`${TOPIC} exposes "${value}" at ${offset}`)
      read.add(value)
      to = offset + 1
    }
    passed.push({ from, to })
    from = baseOffsets.find((baseOffset) => baseOffset > Math.max(to, DELETED_BELOW))
  }
  return visible
    .filter(({ value }) => !read.has(value))
    .map(({ offset, value }) => ({
      partition: `${TOPIC}-0`,
      isLast: value === last.value,
      ...(passed.some(({ from, to }) => from <= offset && offset < to) && {
        skippedOffset: offset,
      }),
    }))
}

/** Returns the offsets of the records by their values. */
async function readFrom(
  world: ClusterWorld,
  from: number,
  lastValue: string,
): Promise<Map<string, number>> {
  const read = new Map<string, number>()
  const offsetReset = from === 0 ? 'earliest' : 'latest'
  const options = { offsetReset, isolationLevel: 'read_committed' } as const
  await using consumer = new Consumer({ ...world.operator.options, ...options })
  try {
    await consumer.assign([{ topic: TOPIC, partition: 0 }])
    if (from > 0) consumer.seek({ topic: TOPIC, partition: 0 }, from)
    for (
      let waitMs = from === 0 ? FIRST_POLL_MS : POLL_MS;
      !read.has(lastValue);
      waitMs = POLL_MS
    ) {
      const records = await consumer.poll(waitMs)
      if (records.length === 0) break
      for (const { offset, value } of records) read.set(textOf(value).trim(), offset)
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    world.trace(`the read from offset ${from} fails: ${error.message}`)
  }
  return read
}
