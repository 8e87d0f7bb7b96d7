import type { BatchTools } from '@samsa/protocol'
import type { DisasterWorld } from './disaster-world.ts'
import type { Recovery } from './recoveries.ts'
import {
  decodeLog,
  readBatches,
  segmentsIn,
  type StoredLog,
  type StoredRecord,
} from './stored-logs.ts'
import type { AcknowledgedRecord, Ledger } from './writers.ts'

export const LOST_EVERYWHERE = 'an acknowledged record is missing from every replica in a recovery'

export interface FinalPartitionState {
  readonly ledger: Ledger
  readonly recoveries: readonly Recovery[]
  /** The log as read by a consumer. */
  readonly consumed: StoredLog
  readonly replicas: readonly number[]
}

/**
 * Checks a partition's final log. Throws if a deleted key has reappeared, if replicas differ, or if a record was
 * lost although a replica still had it at each unclean election.
 */
export function checkRecords(
  world: DisasterWorld,
  finalState: FinalPartitionState,
  tools: BatchTools,
): void {
  const { consumed, ledger, replicas } = finalState
  const { isCompacted, name } = ledger.partition
  const expected = contentOf(consumed, isCompacted)
  checkLog(world, finalState, consumed, 'for a consumer')
  for (const node of world.brokers.filter(({ id }) => replicas.includes(id))) {
    const directories = world
      .settingsOf(node)
      .logDirs.map((path) => `${path}/${name}`)
      .filter((directory) => segmentsIn(node.files, directory).length > 0)
    if (directories.length !== 1)
      throw new Error(`${name} has ${directories.length} directories on ${node.name}, expected 1`)
    const log = decodeLog(readBatches(node.files, directories[0]!, tools), tools)
    checkLog(world, finalState, log, `on ${node.name}`)
    const content = contentOf(log, isCompacted)
    const [difference] = content.symmetricDifference(expected)
    if (difference === undefined) continue
    const who = content.has(difference)
      ? `${node.name} but not the leader`
      : `the leader but not ${node.name}`
    throw new Error(`${name}: ${who} has ${difference}`)
  }
}

function checkLog(
  world: DisasterWorld,
  { consumed, ledger, recoveries }: FinalPartitionState,
  log: StoredLog,
  where: string,
): void {
  const { isCompacted, name } = ledger.partition
  const latest = latestByKey(log)
  const isKept = ({ key, offset, value }: AcknowledgedRecord): boolean => {
    if (!isCompacted) return log.records.get(offset)?.value === value
    const found = latest.get(key)
    if (value !== null) return ledger.deletedKeys.has(key) || found?.value === value
    // A tombstone may be followed by a value for its key, because a produce request that timed out can still arrive
    // later.
    return found === undefined || found.value === null || found.offset > offset
  }
  for (const record of ledger.acknowledged.filter((it) => !isKept(it))) {
    const isLostEverywhere = recoveries.some(
      ({ atMs, logs }) =>
        atMs > record.sentAtMs && !logs.some((it) => has(it, record, isCompacted)),
    )
    if (!isLostEverywhere) {
      const { key, offset, sentAtMs, value } = record
      const what =
        value === null ? `deleted key ${key} has reappeared` : `acknowledged key ${key} is lost`
      throw new Error(
        `${name}: ${what} ${where} (offset ${offset}, sent at ${(sentAtMs / 1000).toFixed(3)} s)`,
      )
    }
    if (log === consumed) world.countEvent(LOST_EVERYWHERE)
  }
}

/**
 * Whether the log contains the record. In a compacted log, a missing tombstone counts as present, because the
 * cleaner may have removed it. A value whose key was never deleted must still be there.
 */
function has(log: StoredLog, { key, offset, value }: StoredRecord, isCompacted: boolean): boolean {
  if (isCompacted && value !== null) return latestByKey(log).get(key)?.value === value
  const found = log.records.get(offset)
  if (found === undefined) return isCompacted && offset < log.endOffset
  return found.key === key && found.value === value
}

function latestByKey({ records }: StoredLog): ReadonlyMap<string, StoredRecord> {
  return new Map(records.values().map((record) => [record.key, record]))
}

/**
 * Returns the records to compare between replicas. For a compacted log these are only the latest value of each key,
 * because replicas compact independently.
 */
function contentOf(log: StoredLog, isCompacted: boolean): Set<string> {
  const values = (isCompacted ? latestByKey(log) : log.records)
    .values()
    .filter(({ value }) => value !== null)
  return new Set(values.map(({ offset, value }) => `"${value}" at offset ${offset}`))
}
