// Decides which tables the JDBC source reads, and which incrementing and timestamp columns reveal their new rows.
import { ConfigError } from '@samsa/connect/api'
import { compileNameFilter, compilePatterns, type NameFilter } from '../../cdc/filters.ts'
import type { JdbcUrl } from '../database/jdbc-url.ts'
import type { ListedTable } from '../database/session.ts'
import type { SourceConfig } from './keys.table.ts'

export type SourceTable = Pick<ListedTable, 'schema' | 'name'>

function listQualifiedNames(url: JdbcUrl, { schema, name }: SourceTable): string[] {
  return [`${schema}.${name}`, `${url.database}.${schema}.${name}`]
}

/** Compiles the JDBC source's table filters. Throws `ConfigError` if they are invalid or contradict each other. */
export function createTableFilter(
  config: SourceConfig,
  url: JdbcUrl,
): (table: ListedTable) => boolean {
  const isIncluded = compilePatterns('table.include.list', config['table.include.list'])
  const isExcluded = compilePatterns('table.exclude.list', config['table.exclude.list'])
  const patternKey = url.dialect === 'postgres' ? 'schema.pattern' : 'catalog.pattern'
  const isInSchema = compileLike(patternKey, config[patternKey] || '%')
  const unquote = (names: readonly string[]) => names.map((name) => name.replaceAll(/["`]/g, ''))
  const [allowed, denied] = [unquote(config['table.whitelist']), unquote(config['table.blacklist'])]
  if (allowed.length > 0 && denied.length > 0)
    throw new ConfigError('table.blacklist', 'Set table.whitelist or table.blacklist, not both.')
  if (config.query !== '' && (allowed.length + denied.length > 0 || isIncluded || isExcluded))
    throw new ConfigError('query', 'Set query or a list of tables, not both.')
  return (table) => {
    const qualified = listQualifiedNames(url, table)
    const isIn = (list: string[]) => [table.name, ...qualified].some((name) => list.includes(name))
    return (
      (config['table.types'] as readonly string[]).includes(table.type) &&
      isInSchema(table.schema) &&
      (allowed.length > 0 ? isIn(allowed) : !isIn(denied)) &&
      (isIncluded === undefined || qualified.some(isIncluded)) &&
      (isExcluded === undefined || !qualified.some(isExcluded))
    )
  }
}

function compileLike(key: string, pattern: string): NameFilter {
  const translate = (token: string) =>
    token === '%'
      ? '.*'
      : token === '_'
        ? '.'
        : `\\x{${token.codePointAt(token.length - 1)!.toString(16)}}`
  return compileNameFilter(key, pattern.replaceAll(/\\.|[\0-/:-@[-`{-~]/g, translate))
}

export interface TrackedNames {
  /** The incrementing column's name. Empty selects the auto-increment column; undefined means `mode` uses none. */
  readonly incrementing: string | undefined
  readonly timestamps: readonly string[]
}

/** Returns the incrementing and timestamp columns of a table, or else of `query`. A bad config throws `ConfigError`. */
export function findTrackedNames(
  config: SourceConfig,
  url: JdbcUrl,
  table?: SourceTable,
): TrackedNames {
  const names = table === undefined ? [] : listQualifiedNames(url, table)
  const findMapped = (key: 'incrementing.column.mapping' | 'timestamp.columns.mapping') => {
    const matching = config[key].filter((entry) => {
      if (!entry.includes(':')) throw new ConfigError(key, `An entry of ${key} lacks its colon.`)
      return names.some(compileNameFilter(key, entry.slice(0, entry.lastIndexOf(':'))))
    })
    return matching[0]?.replace(/^.*:\s*\[?|\]$/g, '').split(/\s*\|\s*/)
  }
  const incrementing =
    findMapped('incrementing.column.mapping')?.[0] ?? config['incrementing.column.name']
  const timestamps = findMapped('timestamp.columns.mapping') ?? config['timestamp.column.name']
  const hasTimestamps = config.mode.startsWith('timestamp')
  const mayBeMapped =
    table === undefined && config.query === '' && config['timestamp.columns.mapping'].length > 0
  if (hasTimestamps && timestamps.length === 0 && !mayBeMapped)
    throw new ConfigError(
      'timestamp.column.name',
      `mode=${config.mode} needs timestamp.column.name${table ? ` for ${names[0]}` : ''}.`,
    )
  return {
    incrementing: config.mode.endsWith('incrementing') ? incrementing : undefined,
    timestamps: hasTimestamps ? timestamps : [],
  }
}
