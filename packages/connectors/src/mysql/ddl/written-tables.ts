import type { TableName } from './table-definition.ts'
import { type Dialect, tokenizeStart, Tokens } from './tokens.ts'

interface Reference extends TableName {
  readonly alias: string
}

const MODIFIERS = ['LOW_PRIORITY', 'HIGH_PRIORITY', 'DELAYED', 'QUICK', 'IGNORE', 'HISTORY']
const JOINS = [',', 'JOIN', 'STRAIGHT_JOIN']
const AFTER_TABLE = [
  ...JOINS,
  ...'INNER CROSS LEFT RIGHT NATURAL ON USING USE IGNORE FORCE FOR'.split(' '),
]
const LAST_CLAUSES = ['WHERE', 'ORDER BY', 'LIMIT', 'RETURNING']

/**
 * Returns the tables that a statement may write to by name, or undefined if it is no DML. Tables that it only reads are
 * left out. Throws `DdlError` if it cannot be parsed.
 */
export function findWrittenTables(
  sql: string,
  database: string,
  dialect: Dialect,
  mayHaveColumn: (table: TableName, column: string) => boolean,
): TableName[] | undefined {
  const tokens = tokenizeStart(sql, dialect)
  if (tokens.accept('SET STATEMENT')) {
    tokens.skipTo('FOR')
    tokens.accept('FOR')
  }
  if (tokens.accept('WITH', 'ANALYZE FORMAT'))
    tokens.skipTo('INSERT', 'REPLACE', 'UPDATE', 'DELETE')
  tokens.accept('ANALYZE')
  // MySQL logs a call of a stored function that changed rows as SELECT or DO, which does not name the changed tables.
  if (tokens.accept('SELECT', 'DO')) return []
  if (!tokens.isAt('INSERT', 'REPLACE', 'LOAD', 'UPDATE', 'DELETE')) return undefined
  const verb = tokens.next().keyword
  while (tokens.accept(...MODIFIERS));
  if (verb === 'UPDATE') return findUpdated(tokens, database, mayHaveColumn)
  if (verb === 'DELETE') return findDeleted(tokens, database)
  if (verb === 'LOAD') tokens.skipTo('INTO TABLE')
  tokens.accept('INTO TABLE', 'INTO')
  return [parseTable(tokens, database)]
}

function findUpdated(
  tokens: Tokens,
  database: string,
  mayHaveColumn: (table: TableName, column: string) => boolean,
): TableName[] {
  const references = parseReferences(tokens.takeUntil('SET'), database)
  if (references.length === 1 || !tokens.accept('SET')) return references
  return tokens
    .takeUntil(...LAST_CLAUSES)
    .splitRest()
    .flatMap((assignment) => {
      const [column, alias] = parsePath(assignment).toReversed()
      if (alias !== undefined) return resolve(references, alias)
      return references.filter((table) => mayHaveColumn(table, column!))
    })
}

function findDeleted(tokens: Tokens, database: string): TableName[] {
  const separator = tokens.accept('FROM') ? 'USING' : 'FROM'
  const targets = parseReferences(tokens.takeUntil(separator, ...LAST_CLAUSES), database)
  if (!tokens.accept(separator)) return targets
  const references = parseReferences(tokens.takeUntil(...LAST_CLAUSES), database)
  return targets.flatMap(({ name }) => resolve(references, name))
}

/** Resolves a table alias in an UPDATE or DELETE. An unknown alias could mean any table, so it returns them all. */
function resolve(references: Reference[], alias: string): Reference[] {
  const found = references.filter((each) => each.alias.toLowerCase() === alias.toLowerCase())
  return found.length > 0 ? found : references
}

function parseReferences(tokens: Tokens, database: string): Reference[] {
  const references: Reference[] = []
  do {
    if (tokens.isAt('(')) {
      const inner = new Tokens(tokens.next().items!)
      if (!inner.isAt('SELECT', 'WITH', 'VALUES', 'TABLE'))
        references.push(...parseReferences(inner, database))
    } else {
      const table = parseTable(tokens, database)
      tokens.accept('PARTITION (', '(')
      tokens.accept('AS')
      const hasAlias = tokens.hasMore() && !tokens.isAt(...AFTER_TABLE)
      references.push({ ...table, alias: hasAlias ? tokens.name() : table.name })
    }
    do tokens.skipTo('FOR JOIN', ...JOINS)
    while (tokens.accept('FOR JOIN'))
  } while (tokens.accept(...JOINS))
  return references
}

function parseTable(tokens: Tokens, defaultDatabase: string): TableName {
  const [name, database = defaultDatabase] = parsePath(tokens).toReversed()
  return { database, name: name! }
}

function parsePath(tokens: Tokens): string[] {
  const names = [tokens.name()]
  while (tokens.accept('.') && !tokens.accept('*')) names.push(tokens.name())
  return names
}
