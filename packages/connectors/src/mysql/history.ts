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
  /** Whether the schema history topic has lost its oldest records: its log start offset is above 0. */
  readonly isTruncated: boolean
}

export interface HistoryStore {
  /** Reads the whole schema history topic. Returns no records if the topic does not exist. */
  read(): Promise<StoredHistory>
  /** Appends to the schema history topic, and resolves when the records are durable. */
  append(records: readonly HistoryRecord[]): Promise<void>
  close(): void
}

/**
 * Marks a schema history record whose `gtids` include its own DDL statement. Debezium records only the GTIDs before the
 * statement, so its record has the same GTIDs as a source offset just before that statement.
 */
export const INCLUDES_OWN_GTID = 'samsa_includes_own_gtid'

/**
 * Marks a schema history record that the connector generated to store a table's whole definition, as opposed to DDL
 * that it read from the binlog. The definition takes effect before the transaction at the record's binlog position.
 */
export const IS_DEFINITION = 'samsa_definition'

/** The statement that marks the start of each snapshot in the schema history topic, in Debezium as in Samsa. */
export const SNAPSHOT_START = 'SET character_set_server='

export interface RecoveredHistory {
  /** The schema history's DDL statements before the binlog position at which the task resumes, in order. */
  readonly past: readonly HistoryRecord[]
  /** Whether the schema history already has a DDL statement that the task reads again after a restart. */
  isRecorded(before: Position, after: Position): boolean
  /**
   * Returns the table definitions in the schema history that take effect at or before the binlog position `at`, except
   * for those that were already applied or returned.
   */
  takeDefinitions(at: Position): HistoryRecord[]
  hasDefinitions(): boolean
}

/** Splits the schema history at the binlog position to resume from. Returns undefined if its earlier part is lost. */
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
      // If the source offset has GTIDs and a schema history record has none, the record is taken to be older. Their
      // binlog file positions are not compared, because after a failover they are from different servers.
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
    // A snapshot supersedes all earlier schema history, which may even be from before the database was restored.
    if (isStart) for (const set of [seen, future]) set.clear()
    if (isStart) definitions = []
    if (!isPast(flavor, recorded, includesOwn, position)) {
      if (!isSnapshot) future.add(identity)
      continue
    }
    if (isStart) past.length = 0
    hasStart ||= isStart
    // Duplicate DDL is skipped. Debezium writes it to the history again if it restarts before committing its offset.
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
