import { createHash, getHashes } from 'node:crypto'
import { ConfigError, type Properties, type Schema, type Value } from '@samsa/connect/api'
import { compilePattern, compilePatterns, createNameFilter, type NameFilter } from './filters.ts'
import type { CdcConfig } from './keys.table.ts'
import { qualifiedName, type Column, type Table, type TableId } from './table.ts'

/** How a column appears in the value of an event. */
export interface ColumnView {
  readonly schema: Schema
  readonly mask?: ((value: Value) => Value) | undefined
}

type Rule = (column: Column, schema: Schema) => ColumnView

/** The keys that choose, mask and describe columns. The constructor throws `ConfigError`. */
export class ColumnRules {
  readonly #isIncluded: NameFilter
  readonly #hasIncludeList: boolean
  readonly #masks: { matches: NameFilter; rule: Rule }[] = []
  readonly #keys: { matches: NameFilter; columns: NameFilter[] }[]
  readonly #propagatesColumn: NameFilter | undefined
  readonly #propagatesType: NameFilter | undefined
  readonly #hasComments: boolean

  constructor(config: CdcConfig, properties: Properties) {
    const compile = (key: `${'column' | 'datatype'}.propagate.source.type`) =>
      compilePatterns(key, config[key])
    this.#isIncluded = createNameFilter(
      'column',
      config['column.include.list'],
      config['column.exclude.list'],
    )
    this.#hasIncludeList = Boolean(config['column.include.list']?.trim())
    this.#propagatesColumn = compile('column.propagate.source.type')
    this.#propagatesType = compile('datatype.propagate.source.type')
    this.#hasComments = config['include.schema.comments']
    this.#keys = parseKeyColumns(config['message.key.columns'] ?? '')
    // Sorting puts masks before truncation, so that a column that matches both is never shown.
    for (const key of Object.keys(properties).toSorted()) {
      const rule = parseMask(key)
      const matches = rule && compilePatterns(key, properties[key])
      if (rule !== undefined && matches !== undefined) this.#masks.push({ matches, rule })
    }
  }

  /** Returns the columns of a table's record keys. */
  findKeyColumns(table: Table): Column[] {
    const chosen = this.#keys
      .filter(({ matches }) => matches(qualifiedName(table)))
      .flatMap(({ columns }) =>
        columns.flatMap((matches) => table.columns.filter(({ name }) => matches(name))),
      )
    if (chosen.length > 0) return [...new Set(chosen)]
    return table.primaryKey.flatMap((name) =>
      table.columns.filter((column) => column.name === name),
    )
  }

  /** `tables` are a table and its aliases. A list applies if it names the column in any of them. */
  isIncluded(tables: readonly TableId[], column: string): boolean {
    const names = tables.map((table) => `${qualifiedName(table)}.${column}`)
    return this.#hasIncludeList ? names.some(this.#isIncluded) : names.every(this.#isIncluded)
  }

  /** Returns undefined for a column that values do not contain. */
  buildView(table: Table, column: Column): ColumnView | undefined {
    const name = `${qualifiedName(table)}.${column.name}`
    const tables = [table, ...(table.aliases ?? [])]
    const names = tables.map((each) => `${qualifiedName(each)}.${column.name}`)
    if (column.schema === undefined || !this.isIncluded(tables, column.name)) return undefined
    const comment = this.#hasComments ? column.comment : undefined
    const schema = comment === undefined ? column.schema : { ...column.schema, doc: comment }
    const view = this.#masks.find(({ matches }) => names.some(matches))?.rule(column, schema) ?? {
      schema,
    }
    if (
      !this.#propagatesColumn?.(name) &&
      !this.#propagatesType?.(`${qualifiedName(table)}.${column.typeName}`)
    )
      return view
    const facts = {
      type: column.typeName.toUpperCase(),
      length: column.length,
      scale: column.scale,
      comment,
      name: column.name,
    }
    const parameters = Object.entries(facts)
      .filter(([, value]) => value !== undefined)
      .map(([fact, value]) => [`__debezium.source.column.${fact}`, String(value)] as const)
    return { ...view, schema: addParameters(view.schema, Object.fromEntries(parameters)) }
  }
}

function addParameters(schema: Schema, parameters: Properties): Schema {
  return { ...schema, parameters: { ...schema.parameters, ...parameters } }
}

function parseKeyColumns(text: string): { matches: NameFilter; columns: NameFilter[] }[] {
  const key = 'message.key.columns'
  return text
    .split(';')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => {
      const [table, columns, ...rest] = entry.split(':')
      if (!table || !columns || rest.length > 0)
        throw new ConfigError(key, `'${entry}' in ${key} must have the form table:column,column.`)
      return {
        matches: compilePattern(key, table),
        columns: columns.split(',').map((column) => compilePattern(key, column)),
      }
    })
}

function parseMask(key: string): Rule | undefined {
  const [, truncated] = /^column\.truncate\.to\.(\d{1,9})\.chars$/.exec(key) ?? []
  if (truncated !== undefined) return createTruncation(Number(truncated))
  const [, stars] = /^column\.mask\.with\.(\d{1,6})\.chars$/.exec(key) ?? []
  if (stars !== undefined) {
    const text = '*'.repeat(Number(stars))
    return createMask(() => text)
  }
  const [, v2, name, salt] =
    /^column\.mask\.hash\.(v2\.)?([^.]+)\.with\.salt\.(.+)$/.exec(key) ?? []
  if (name === undefined || salt === undefined) {
    if (!/^column\.(mask|truncate)\./.test(key)) return undefined
    throw new ConfigError(
      key,
      `${key} is not column.mask.with.N.chars, column.mask.hash.ALGORITHM.with.salt.SALT or column.truncate.to.N.chars.`,
    )
  }
  const algorithm = name.toLowerCase().replace(/^sha-/, 'sha').replace('/', '-')
  if (!getHashes().includes(algorithm))
    throw new ConfigError(key, `The hash algorithm ${name} is unknown. Use SHA-256, for example.`)
  return createMask((value, { length }) => {
    if (typeof value !== 'string') return null
    const hash = createHash(algorithm)
      .update(salt)
      .update(v2 ? value : serializeAsJava(value))
    return hash.digest('hex').slice(0, length || undefined)
  })
}

function createMask(mask: (value: Value, column: Column) => Value): Rule {
  return (column, schema) => ({
    schema: addParameters(schema, { masked: 'true' }),
    mask: column.isText ? (value) => mask(value, column) : undefined,
  })
}

function createTruncation(length: number): Rule {
  return (column, schema) => {
    if (column.length !== undefined && column.length <= length) return { schema }
    return {
      schema: addParameters(schema, { truncateLength: String(length) }),
      mask: (value) =>
        typeof value === 'string' || value instanceof Uint8Array ? value.slice(0, length) : value,
    }
  }
}

/** The first version of the hash covers Java's serialized form of a string: a header, then modified UTF-8. */
function serializeAsJava(text: string): Buffer {
  const bytes: number[] = []
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index)
    if (unit > 0 && unit < 0x80) bytes.push(unit)
    else if (unit < 0x800) bytes.push(0xc0 | (unit >> 6), 0x80 | (unit & 63))
    else bytes.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 63), 0x80 | (unit & 63))
  }
  const size = bytes.length.toString(16)
  const header =
    bytes.length > 0xffff ? `7c${size.padStart(16, '0')}` : `74${size.padStart(4, '0')}`
  return Buffer.concat([Buffer.from(`aced0005${header}`, 'hex'), Buffer.from(bytes)])
}
