/**
 * Decides which table's topic gets the rows of a PostgreSQL table or partition. Snapshots, streaming and the check of
 * the publication follow one rule: start at the table under whose name the publication reports the changes, and take
 * the nearest captured table among it and its partitioned ancestors.
 */
import type { TableFilter } from '../cdc/filters.ts'
import type { TableId } from '../cdc/table.ts'
import type { ListedTable } from './catalog.ts'
import { quoteName } from './connection.ts'

export interface Route {
  /** A table or leaf partition, followed by the partitioned tables above it, nearest first. */
  readonly chain: readonly ListedTable[]
  /** The captured table whose topic gets a table's changes: that table itself or, for a partition, maybe a parent. */
  readonly target: ListedTable
  /** The table or parent table under whose name pgoutput sends the changes. Undefined if they are not published. */
  readonly published: ListedTable | undefined
}

/** A table, with any partitions, that a snapshot reads into one topic. */
export interface SnapshotTable extends ListedTable {
  /** The table partitions that the snapshot's query skips, because they are excluded or have topics of their own. */
  readonly omittedOids: readonly number[]
}

/** Returns the nearest captured table among a partition and its parents, unless an excluded one comes before it. */
export function findTarget<Table extends TableId>(
  filter: TableFilter,
  chain: readonly Table[],
): Table | undefined {
  const first = chain.find((table) => filter.isCaptured(table) || filter.isExcluded(table))
  return first && filter.isCaptured(first) ? first : undefined
}

export function listChains(tables: readonly ListedTable[]): ListedTable[][] {
  const byOid = new Map(tables.map((table) => [table.oid, table]))
  const climb = (table: ListedTable | undefined): ListedTable[] =>
    table === undefined
      ? []
      : [table, ...(table.isPartition ? climb(byOid.get(table.parentOids[0]!)) : [])]
  return tables.filter((table) => !table.isPartitioned).map(climb)
}

export function listRoutes(
  filter: TableFilter,
  tables: readonly ListedTable[],
  isPublished: (table: ListedTable) => boolean,
): Route[] {
  return listChains(tables).flatMap((chain) => {
    const at = chain.findLastIndex(isPublished)
    const target = findTarget(filter, chain.slice(Math.max(0, at))) ?? findTarget(filter, chain)
    return target === undefined || target.isForeign ? [] : [{ chain, target, published: chain[at] }]
  })
}

/**
 * Returns the tables that a snapshot must read so that each row appears once, in the topic that will get its changes. A
 * table partition is read if `isWanted` accepts it or one of its ancestors.
 */
export function listSnapshotTables(
  filter: TableFilter,
  tables: readonly ListedTable[],
  isPublished: (table: ListedTable) => boolean,
  isWanted: (table: ListedTable) => boolean = () => true,
): SnapshotTable[] {
  const routes = listRoutes(filter, tables, isPublished).filter(({ chain }) => chain.some(isWanted))
  const targets = new Map(routes.map(({ chain, target }) => [chain[0]!, target]))
  const omitted = new Map(routes.map(({ target }) => [target, [] as number[]]))
  for (const [leaf, ...ancestors] of listChains(tables))
    for (const ancestor of ancestors)
      if (targets.get(leaf!) !== ancestor) omitted.get(ancestor)?.push(leaf!.oid)
  return tables.flatMap((table) =>
    omitted.has(table) ? [{ ...table, omittedOids: omitted.get(table)! }] : [],
  )
}

/** Returns `table WHERE condition` for a snapshot's SELECT. The caller can append more conditions with AND. */
export function buildFrom({ namespace, name, isPartitioned, omittedOids }: SnapshotTable): string {
  const condition = omittedOids.length === 0 ? 'true' : `tableoid NOT IN (${omittedOids.join()})`
  return `${isPartitioned ? '' : 'ONLY '}${quoteName(namespace, name)} WHERE ${condition}`
}
