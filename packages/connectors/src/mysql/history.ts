import type { OffsetFields } from '@samsa/connect/api'
import { type Flavor, parseGtidSet } from './binlog/gtid-set.ts'
import { compareInFiles, type Position, readPosition } from './position.ts'

/** A record of the schema history topic, in Debezium's format. */
export interface HistoryRecord {
  readonly source: { readonly server?: string }
  readonly position: OffsetFields
  readonly ts_ms?: number
  readonly databaseName?: string | null
  readonly ddl?: string | null
  readonly tableChanges?: readonly unknown[]
}

export interface StoredHistory {
  readonly records: readonly HistoryRecord[]
  /** Whether the topic has lost its oldest records. */
  readonly isTruncated: boolean
}

export interface HistoryStore {
  /** Returns no records if the topic does not exist. */
  read(): Promise<StoredHistory>
  /** Resolves when the records are durable. */
  append(records: readonly HistoryRecord[]): Promise<void>
  close(): void
}

/**
 * Marks a position whose `gtids` include the statement's own transaction. Debezium records the GTIDs before it, so
 * its record of a statement has the same GTIDs as an offset just before that statement.
 */
export const INCLUDES_OWN_GTID = 'samsa_includes_own_gtid'

/**
 * Marks a record that is not from the binlog. It gives a table the definition that it has at the position, and is applied
 * before the transaction that starts there.
 */
export const IS_DEFINITION = 'samsa_definition'

/** The first statement of every snapshot, in Debezium's history as in ours. */
export const SNAPSHOT_START = 'SET character_set_server='

export interface RecoveredHistory {
  /** The statements before the position, in order. */
  readonly past: readonly HistoryRecord[]
  /** Whether a statement after the position, which the connector will read again, has been recorded already. */
  isRecorded(before: Position, after: Position): boolean
  /** Returns, only once, the definition records that are not in `past` and apply at a position. */
  takeDefinitions(at: Position): HistoryRecord[]
  hasDefinitions(): boolean
}

/** Divides the history at a position. Returns undefined if it does not describe the tables at that position. */
export function recoverHistory(
  { records, isTruncated }: StoredHistory,
  server: string,
  flavor: Flavor,
  position: Position,
): RecoveredHistory | undefined {
  const past: HistoryRecord[] = []
  const future = new Set<string>()
  const seen = new Set<string>()
  const identify = (at: Position, includesOwn: boolean) =>
    at.gtids
      ? `${includesOwn} ${parseGtidSet(flavor, at.gtids).toString()}`
      : `${at.file} ${at.pos}`
  let definitions: HistoryRecord[] = []
  let hasStart = false
  for (const record of records) {
    if (record.source.server !== server || !record.ddl) continue
    const recorded = readPosition(record.position)
    if (record.position[IS_DEFINITION] === true) {
      // File names say nothing once GTIDs are on, because the position may be from another server.
      const predatesGtids = !recorded.gtids && Boolean(position.gtids)
      const isBefore =
        predatesGtids ||
        (isPast(flavor, recorded, true, position) && !isPast(flavor, position, true, recorded))
      ;(isBefore ? past : definitions).push(record)
      continue
    }
    const isSnapshot = Boolean(record.position['snapshot'])
    const includesOwn = isSnapshot || record.position[INCLUDES_OWN_GTID] === true
    const identity = identify(recorded, includesOwn)
    const isStart = isSnapshot && record.ddl.startsWith(SNAPSHOT_START)
    // A snapshot replaces what came before, which may even be from the binlog of a server before its restore.
    if (isStart) for (const set of [seen, future]) set.clear()
    if (isStart) definitions = []
    if (!isPast(flavor, recorded, includesOwn, position)) {
      if (!isSnapshot) future.add(identity)
      continue
    }
    if (isStart) past.length = 0
    hasStart ||= isStart
    // Debezium records a statement again if it restarts before the statement's offset is stored.
    const statement = `${identity} ${record.ddl}`
    if (isSnapshot || !seen.has(statement)) past.push(record)
    seen.add(statement)
  }
  if (past.length === 0 || (isTruncated && !hasStart)) return undefined
  return {
    past,
    takeDefinitions(at) {
      const due = definitions.filter((each) =>
        isPast(flavor, readPosition(each.position), true, at),
      )
      definitions = definitions.filter((each) => !due.includes(each))
      return due
    },
    hasDefinitions: () => definitions.length > 0,
    isRecorded: (before, after) =>
      future.has(identify(after, true)) ||
      (Boolean(before.gtids) && future.has(identify(before, false))),
  }
}

function isPast(flavor: Flavor, recorded: Position, includesOwn: boolean, at: Position): boolean {
  if (!recorded.gtids && at.gtids) return true
  if (!recorded.gtids || at.gtids === undefined) return compareInFiles(recorded, at) <= 0
  const [then, now] = [parseGtidSet(flavor, recorded.gtids), parseGtidSet(flavor, at.gtids)]
  return now.contains(then) && (includesOwn || !then.contains(now))
}
