/** Models the checks that Apache Kafka 4.3 makes when it loads the records of consumer, share and streams groups from `__consumer_offsets`. */
import { ok } from 'node:assert/strict'
import {
  BatchView,
  type ConsumerGroupCurrentMemberAssignmentValue,
  type GroupCoordinatorKey,
  type GroupMetadataValue,
  groupRecords,
  records,
  type ShareGroupCurrentMemberAssignmentValue,
  type StreamsGroupCurrentMemberAssignmentValue,
} from '@samsa/protocol'
import type { CoordinatorRecord } from '../../src/runtime/operation.ts'
import { tools } from './group-bench.ts'

export function readRecords(batches: readonly Uint8Array[]): CoordinatorRecord[] {
  return batches
    .map((bytes) => new BatchView(bytes))
    .filter(({ isControl }) => !isControl)
    .flatMap((batch) =>
      Array.from(records(batch, tools.compression), ({ key, value }) => ({ key: key!, value })),
    )
}

/** Simulates log compaction of the first `count` records: among those, only the last record of each key is kept. */
export function compact(
  all: readonly CoordinatorRecord[],
  count: number = all.length,
): CoordinatorRecord[] {
  const keys = all.slice(0, count).map(({ key }) => Buffer.from(key).toString('latin1'))
  const last = new Map(keys.map((key, index) => [key, index]))
  return all.filter((_record, index) => index >= count || last.get(keys[index]!) === index)
}

class LoadedGroup {
  readonly members = new Map<string, { epoch: number; partitions: string[] }>()
  readonly targets = new Set<string>()
  readonly partitionEpochs = new Map<string, number>()
  hasAssignmentEpoch = true

  setCurrent(memberId: string, epoch: number, partitions: string[]): void {
    const before = this.members.get(memberId)
    for (const name of before?.partitions ?? []) {
      if (this.partitionEpochs.get(name) === before?.epoch) this.partitionEpochs.delete(name)
    }
    for (const name of partitions) {
      const ownedAt = this.partitionEpochs.get(name) ?? -Infinity
      ok(ownedAt < epoch, `${name} is still owned at epoch ${ownedAt}`)
      this.partitionEpochs.set(name, epoch)
    }
    this.members.set(memberId, { epoch, partitions })
  }

  replayValue(key: GroupCoordinatorKey, value: Uint8Array): void {
    if (key.type === 6) this.hasAssignmentEpoch = true
    else if (key.type === 7) this.targets.add(key.message.memberId)
    else if (key.type === 5 && !this.members.has(key.message.memberId)) {
      this.setCurrent(key.message.memberId, 0, [])
    } else if (key.type === 14) {
      const current = groupRecords.decodeValue(14, value)
        .message as ShareGroupCurrentMemberAssignmentValue
      // The members of a share group may have the same partitions.
      this.setCurrent(key.message.memberId, current.memberEpoch, [])
    } else if (key.type === 22) {
      const current = groupRecords.decodeValue(22, value)
        .message as StreamsGroupCurrentMemberAssignmentValue
      this.setCurrent(key.message.memberId, current.memberEpoch, [])
    } else if (key.type === 8) {
      const current = groupRecords.decodeValue(8, value)
        .message as ConsumerGroupCurrentMemberAssignmentValue
      const names = [...current.assignedPartitions, ...current.partitionsPendingRevocation].flatMap(
        ({ topicId, partitions }) => partitions.map((index) => `${topicId}-${index}`),
      )
      this.setCurrent(key.message.memberId, current.memberEpoch, names)
    }
  }

  replayTombstone(key: GroupCoordinatorKey): void {
    const { members, targets } = this
    if (key.type === 7) targets.delete(key.message.memberId)
    else if (
      (key.type === 8 || key.type === 14 || key.type === 22) &&
      members.has(key.message.memberId)
    ) {
      this.setCurrent(key.message.memberId, -1, [])
    } else if (key.type === 5 && members.has(key.message.memberId)) {
      const { memberId } = key.message
      ok(members.get(memberId)!.epoch === -1, `deleted member ${memberId} has an assignment`)
      ok(!targets.has(memberId), `deleted member ${memberId} has a target`)
      members.delete(memberId)
    } else if (key.type === 6) {
      ok(targets.size === 0, 'the deleted target assignment has members')
      this.hasAssignmentEpoch = false
    } else if (key.type === 3) {
      ok(members.size + targets.size === 0, 'the deleted group has members')
      ok(!this.hasAssignmentEpoch, 'the deleted group has an assignment epoch')
    }
  }
}

/** The share and streams group key types that get the same checks as a consumer group's. */
const CONSUMER_TYPES: ReadonlyMap<number, number> = new Map([
  [10, 5],
  [11, 3],
  [12, 6],
  [13, 7],
  [17, 3],
  [19, 5],
  [20, 6],
  [21, 7],
])

/** Throws if Apache Kafka would fail to load these `__consumer_offsets` records. They must all belong to one group. */
export function checkApacheCanLoad(all: readonly CoordinatorRecord[]): void {
  let group: LoadedGroup | 'classic' | undefined
  for (const { key: bytes, value } of all) {
    const decoded = groupRecords.decodeKey(bytes)!
    const key = {
      ...decoded,
      type: CONSUMER_TYPES.get(decoded.type) ?? decoded.type,
    } as GroupCoordinatorKey
    if (key.type === 2) {
      const stored = value && (groupRecords.decodeValue(2, value).message as GroupMetadataValue)
      // Treat a classic group without a protocol type as absent, because a consumer group may replace it.
      group = stored === null || stored.protocolType === '' ? undefined : 'classic'
    } else if (key.type > 2) {
      ok(group !== 'classic', `a classic group is followed by a record of type ${key.type}`)
      if (value === null) {
        group?.replayTombstone(key)
        if (key.type === 3) group = undefined
      } else {
        const loaded: LoadedGroup = group ?? new LoadedGroup()
        loaded.replayValue(key, value)
        group = loaded
      }
    }
  }
}
