import type { Tokens } from './tokens.ts'

export const PRIMARY = 'primary'

export interface Index {
  /** The index's name, in lower case. */
  readonly name: string
  /** The names of the indexed columns, with an empty string for a part of the index that is an expression. */
  readonly columns: readonly string[]
  readonly isUnique: boolean
}

type NewIndex = Omit<Index, 'name'> & { readonly name: string | undefined }

/**
 * Collects the index changes of one CREATE or ALTER TABLE. Only a unique index can supply the Kafka record key. Other
 * indexes are tracked too, because MySQL avoids their names when it generates a name for an unnamed index.
 */
export class IndexEditor {
  readonly #added: NewIndex[] = []
  readonly #dropped = new Set<string>()
  readonly #renamed = new Map<string, string>()

  add(index: NewIndex): void {
    this.#added.push({ ...index, name: index.name?.toLowerCase() })
  }

  /** Parses an index or constraint in CREATE TABLE or ALTER TABLE … ADD. */
  parse(tokens: Tokens): void {
    let name: string | undefined
    if (tokens.accept('CONSTRAINT')) {
      tokens.accept('IF NOT EXISTS')
      if (!tokens.isAt('PRIMARY KEY', 'UNIQUE', 'FOREIGN KEY', 'CHECK')) name = tokens.name()
    }
    if (tokens.isAt('FOREIGN KEY', 'CHECK', 'PERIOD FOR')) return
    const isPrimary = tokens.accept('PRIMARY')
    const isUnique = isPrimary || tokens.accept('UNIQUE')
    tokens.accept('FULLTEXT', 'SPATIAL', 'VECTOR')
    tokens.accept('INDEX', 'KEY')
    const mayExist = tokens.accept('IF NOT EXISTS')
    if (!tokens.isAt('(', 'USING')) name = tokens.name()
    const columns = parseKeyColumns(tokens)
    if (mayExist) name ??= columns[0]
    this.add({ name: isPrimary ? PRIMARY : name, columns, isUnique })
  }

  drop(name: string): void {
    this.#dropped.add(name.toLowerCase())
  }

  rename(from: string, to: string): void {
    this.#renamed.set(from.toLowerCase(), to.toLowerCase())
  }

  /** Returns a table's indexes after the DDL. `kept` are the old ones, with column renames and drops applied. */
  finish(kept: readonly Index[]): Index[] {
    const indexes = kept
      .filter(({ name, columns }) => columns.length > 0 && !this.#dropped.has(name))
      .map((index) => ({ ...index, name: this.#renamed.get(index.name) ?? index.name }))
    const isTaken = (name: string) => indexes.some((index) => index.name === name)
    for (const index of this.#added) {
      const base = index.columns[0]?.toLowerCase() || 'functional_index'
      let name = index.name ?? base
      if (index.name === undefined)
        for (let number = 2; name === PRIMARY || isTaken(name); number++) name = `${base}_${number}`
      // An index whose name is taken is skipped: the server can have accepted that DDL only with IF NOT EXISTS.
      if (!isTaken(name)) indexes.push({ ...index, name })
    }
    return indexes
  }
}

export function parseKeyColumns(tokens: Tokens): readonly string[] {
  tokens.skipTo('(')
  return tokens.list().map((part) => (part.isAt('(') ? '' : part.name()))
}
