import { ConfigError, RetriableError } from '@samsa/connect/api'
import { compileNameFilter, type NameFilter } from '../cdc/filters.ts'
import { qualifiedName } from '../cdc/table.ts'
import { listTables, type ListedTable } from './catalog.ts'
import { quoteName, sqlStateOf } from './connection.ts'
import type { PostgresConfig } from './keys.table.ts'
import { listChains } from './routes.ts'
import type { Task } from './task.ts'

export interface Publication {
  readonly isForAllTables: boolean
  /** Whether the changes of partitions are reported as those of their partitioned table. */
  readonly isViaRoot: boolean
  /** The transaction that last changed the publication's options, name or owner. */
  readonly xid: string
  readonly publishes: Readonly<Record<string, boolean>>
  /** The tables under whose names the publication reports changes (`pg_publication_tables`), by OID. */
  readonly tables: Readonly<
    Record<number, { readonly hasRowFilter: boolean; readonly omittedColumns: readonly string[] }>
  >
  /** The OID of the publication's entry for each table and schema. A changed or re-added entry gets a new OID. */
  readonly tableEntries: Readonly<Record<number, number>>
  readonly schemaEntries: Readonly<Record<number, number>>
}

export function readPublication({
  sql,
  config,
  serverVersion,
}: Task): Promise<Publication | undefined> {
  // Publications have row filters, column lists and schemas since PostgreSQL 15, and generated columns since 18.
  const since = (version: number, text: string, otherwise: string) =>
    serverVersion >= version ? text : otherwise
  const query = `
    SELECT json_build_object('isForAllTables', puballtables, 'isViaRoot', pubviaroot, 'xid', p.xmin,
      'publishes', json_build_object('insert', pubinsert, 'update', pubupdate, 'delete', pubdelete, 'truncate', pubtruncate),
      'tables', coalesce((SELECT json_object_agg(c.oid, json_build_object(
          'hasRowFilter', ${since(15, 'rowfilter IS NOT NULL', 'false')},
          'omittedColumns', ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
            AND (${since(15, 'attname <> ALL(attnames)', 'false')} OR ${since(18, 'false', "attgenerated <> ''")}))))
        FROM pg_publication_tables t JOIN pg_namespace n ON nspname = schemaname
        JOIN pg_class c ON relnamespace = n.oid AND relname = tablename WHERE t.pubname = p.pubname), '{}'),
      'tableEntries', coalesce((SELECT json_object_agg(prrelid, oid::int8) FROM pg_publication_rel WHERE prpubid = p.oid), '{}'),
      'schemaEntries', coalesce(${since(15, '(SELECT json_object_agg(pnnspid, oid::int8) FROM pg_publication_namespace WHERE pnpubid = p.oid)', 'NULL')}, '{}'::json))
    FROM pg_publication p WHERE pubname = $1`
  return sql.queryJson<Publication>(query, [config['publication.name']])
}

/** Creates or updates the publication, and sets replica identities. */
export async function preparePublication(
  task: Task,
  existing: Publication | undefined,
): Promise<void> {
  const { config, sql, context } = task
  const name = config['publication.name']
  const all = (await listTables(sql)).filter((table) => !table.isForeign)
  const statement = await planPublication(task, existing, all)
  if (statement !== undefined) {
    await sql.query(statement).catch((error: Error) => {
      // duplicate_object and unique_violation mean that another connector has just made the same change to the
      // publication. A retry will find that change already made.
      if (['42710', '23505'].includes(sqlStateOf(error) ?? ''))
        throw new RetriableError(error.message, { cause: error })
      if (sqlStateOf(error) !== '42501') throw error
      const advice = `Create the publication ${name} as a superuser, or set publication.autocreate.mode=filtered if the user owns the tables.`
      throw new Error(`${error.message} ${advice}`, { cause: error })
    })
    context.logger.log('info', `publication ${existing === undefined ? 'created' : 'updated'}`, {
      publication: name,
    })
  }
  await setReplicaIdentities(task, all)
  const unmatched = task.filter.explainUnmatched(all)
  if (unmatched !== undefined) context.warn(unmatched)
}

async function planPublication(
  { config, sql, filter }: Task,
  existing: Publication | undefined,
  all: readonly ListedTable[],
): Promise<string | undefined> {
  const name = config['publication.name']
  const mode = config['publication.autocreate.mode']
  const tables = all.filter((table) => table.isLogged && filter.isCaptured(table))
  const list = (some: readonly ListedTable[]) =>
    some.map((table) => `ONLY ${quoteName(table.namespace, table.name)}`).join(', ')
  if (mode === 'filtered' && tables.length === 0)
    throw new Error(
      `No table matches the include and exclude lists, so the publication ${name} would be empty. Create the tables, or correct table.include.list.`,
    )
  if (existing === undefined) {
    if (mode === 'disabled')
      throw new Error(
        `The publication ${name} does not exist. Create it, or change publication.autocreate.mode.`,
      )
    const scope = {
      all_tables: 'FOR ALL TABLES',
      filtered: `FOR TABLE ${list(tables)}`,
      no_tables: '',
    }[mode]
    return `CREATE PUBLICATION ${quoteName(name)} ${scope} WITH (publish_via_partition_root = ${config['publish.via.partition.root']})`
  }
  if (mode !== 'filtered' || existing.isForAllTables) return undefined
  // The publication is changed with ADD and DROP: SET TABLE would remove row filters, column lists and others' tables.
  const slots = await sql.query(
    'SELECT slot_name FROM pg_replication_slots WHERE database = current_database()',
  )
  const isOnlyReader = slots.length === 1 && slots[0]!['slot_name'] === config['slot.name']
  const changes = {
    ADD: tables.filter(({ oid }) => !(oid in existing.tableEntries)),
    DROP: all.filter(
      (table) => isOnlyReader && table.oid in existing.tableEntries && !filter.isCaptured(table),
    ),
  }
  const statements = Object.entries(changes)
    .filter(([, some]) => some.length > 0)
    .map(([verb, some]) => `ALTER PUBLICATION ${quoteName(name)} ${verb} TABLE ${list(some)}`)
  return statements.join('; ') || undefined
}

interface IdentityRule {
  readonly matches: NameFilter
  readonly kind: string
  readonly index: string | undefined
}

/** Parses `replica.identity.autoset.values`, and throws `ConfigError` if it is invalid. */
export function parseReplicaIdentities(config: PostgresConfig): IdentityRule[] {
  const key = 'replica.identity.autoset.values'
  return config[key].map((entry) => {
    const [, pattern, kind = 'INDEX', index] =
      /^(.+):\s*(?:(DEFAULT|FULL|NOTHING)|INDEX\s+(\S+))$/i.exec(entry) ?? []
    if (pattern === undefined)
      throw new ConfigError(
        key,
        `'${entry}' in ${key} must be a table pattern, a colon, and DEFAULT, FULL, NOTHING or INDEX name.`,
      )
    return { matches: compileNameFilter(key, pattern), kind: kind.toLowerCase(), index }
  })
}

async function setReplicaIdentities(
  { config, sql, filter }: Task,
  tables: readonly ListedTable[],
): Promise<void> {
  const rules = parseReplicaIdentities(config)
  const findRule = (table: ListedTable) =>
    filter.isCaptured(table)
      ? rules.find(({ matches }) => matches(qualifiedName(table)))
      : undefined
  // REPLICA IDENTITY FULL is also set on a table's partitions, because only their own setting affects the WAL.
  const inherited = new Map(
    listChains(tables).map((chain) => [
      chain[0]!,
      chain.map(findRule).find((rule) => rule?.kind === 'full'),
    ]),
  )
  for (const table of tables) {
    const rule = findRule(table) ?? (filter.isExcluded(table) ? undefined : inherited.get(table))
    if (rule === undefined) continue
    // ALTER TABLE locks the table exclusively, so it runs only if the replica identity differs from the config.
    const [current] = await sql.query(
      `SELECT t.relreplident AS kind, i.relname AS index FROM pg_class t
       LEFT JOIN pg_index ON indrelid = t.oid AND indisreplident LEFT JOIN pg_class i ON i.oid = indexrelid WHERE t.oid = $1`,
      [table.oid],
    )
    if (current?.['kind'] === rule.kind[0] && (current?.['index'] ?? undefined) === rule.index)
      continue
    const identity = rule.index === undefined ? rule.kind : `USING INDEX ${quoteName(rule.index)}`
    await sql.query(
      `ALTER TABLE ${quoteName(table.namespace, table.name)} REPLICA IDENTITY ${identity}`,
    )
  }
}
