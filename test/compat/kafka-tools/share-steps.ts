import { valueOf } from '@samsa/client'
import { ShareConsumer, type ShareRecord } from '@samsa/client/share'
import { eventually } from '../../support/eventually.ts'
import type { SetUpContext } from './tool-cases.ts'

/** Broker configs with which share groups work on one node of either broker, and react quickly. */
export const shareOverrides: readonly string[] = [
  'offsets.topic.num.partitions=1',
  'share.coordinator.state.topic.num.partitions=1',
  'share.coordinator.state.topic.replication.factor=1',
  'share.coordinator.state.topic.min.isr=1',
  'group.share.min.heartbeat.interval.ms=50',
  'group.share.heartbeat.interval.ms=50',
]

/** Creates a share group without members, with one start offset for each of a topic's first partitions. */
export async function createShareGroup(
  { admin }: SetUpContext,
  groupId: string,
  topic: string,
  offsets: readonly number[],
): Promise<void> {
  const starts = offsets.map((offset, partition) => ({ topic, partition, offset }))
  for (const outcome of await admin.alterShareGroupOffsets(groupId, starts)) valueOf(outcome)
}

/** Starts a member that accepts this many records, and stays in its group until the last step. */
export async function joinShareGroup(
  { client, defer }: SetUpContext,
  groupId: string,
  topic: string,
  count: number,
): Promise<void> {
  const consumer = new ShareConsumer({ ...client, groupId, fetchWaitMsMax: 20 })
  defer(() => consumer.abort())
  consumer.subscribe([topic])
  const records: ShareRecord[] = []
  await eventually(`${count} records`, async () => {
    records.push(...(await consumer.poll(20)))
    return records.length >= count || undefined
  })
  for (const { error } of await consumer.acknowledge(records, 'accept')) if (error) throw error
}
