import type { Prng } from '@samsa/testkit'

/** The names of the columns of each table that exists. */
export type Tables = ReadonlyMap<string, readonly string[]>

export const CAPTURED: readonly string[] = ['t', 'u', '1t']
const NAMES = [...CAPTURED, 'other', 'staging']
const COLUMNS =
  'a b c d e A é 1st key first after period vector comment system type x`y x.y _x'.split(' ')
const CHARSETS = ['latin1', 'utf8mb4', 'utf8', 'cp1250', 'cp1257', 'binary']
const split = (text: string) => text.split(/\s*\|\s*/)
const TEXTS =
  split(`char(9) | varchar(20) | character varying(300) | text | text(70) | tinytext | long | long varchar |
  long char varying | nchar(9) | national varchar(9) | nchar varcharacter(9) | char(9) binary | varchar(9) ascii | char(9) byte |
  enum('a','é','c ') | enum('it''s','a\\\\b',"q") | set('x','y','z')`)
const OTHERS =
  split(`int | int | int(5) unsigned | integer signed | tinyint zerofill | int1 | middleint unsigned | bigint |
  serial | bool | bit | bit(9) | decimal | dec(9,2) unsigned | numeric(5) | fixed(7, 3) | float | float(30) | float(7,2) | real |
  double precision | date | time(3) | datetime | datetime(6) | timestamp | timestamp(2) | year | sql_tsi_year | json | blob | blob(9) |
  enum(x'61',0x62,b'1100011') CHARSET latin1 | binary(3) | varbinary(9) | long varbinary | uuid | inet6 | int AS (1 + 1) | int GENERATED ALWAYS AS (2) STORED |
  timestamp DEFAULT now() ON UPDATE current_timestamp | int AUTO_INCREMENT UNIQUE | int SERIAL DEFAULT VALUE`)
const ATTRIBUTES =
  split(`NOT NULL | NOT NULL | NOT NULL UNIQUE | NULL | UNIQUE KEY | PRIMARY KEY | KEY | DEFAULT NULL | DEFAULT '1' |
  DEFAULT -1 | DEFAULT (1 + 1) | COMMENT 'a, (b' | COMMENT 'c:\\' | INVISIBLE | CHECK (1 > 0) | /*!50100 NOT NULL */ |
  /*!99999 NOT NULL */ | /*M! NOT NULL */ | /*M!100100 UNIQUE */ | /*!80023 NOT NULL */ | /* NOT NULL */ | COLUMN_FORMAT FIXED`)
const SETTINGS =
  split(`sql_mode = '' | sql_mode = '' | sql_mode = 'ANSI' | sql_mode = 'NO_BACKSLASH_ESCAPES' |
  character_set_server = cp1250 |
  sql_generate_invisible_primary_key = 1 | sql_generate_invisible_primary_key = 0`)

export const quote = (name: string): string => `\`${name.replaceAll('`', '``')}\``

/** Generates DDL in the syntax of MySQL and of MariaDB. The server rejects much of it, which the caller ignores. */
export class RandomDdl {
  readonly #random: Prng
  readonly #database: string
  #columns: readonly string[] = []

  constructor(random: Prng, database: string) {
    this.#random = random
    this.#database = database
  }

  /** Returns one statement, or the steps of an online schema change. */
  next(tables: Tables): string[] {
    const name = this.#pick([...tables.keys(), 't'])
    this.#columns = tables.get(name) ?? ['a']
    const [table, other] = [this.#table(name), this.#table(this.#pick(NAMES))]
    const alter = (which: string) => `ALTER TABLE ${which} ${this.#list(3, () => this.#clause())}`
    const copy = this.#pick([`_${name}_new`, `_${name}_gho`, `lhmn_${name}`])
    if (this.#random.integer(2) === 0 && tables.size > 1) return [alter(table)]
    const swap = [
      `DROP TABLE IF EXISTS ${copy}, _old`,
      `CREATE TABLE ${copy} LIKE ${table}`,
      alter(copy),
    ]
    return this.#pick([
      [this.create(other)],
      [this.create(other)],
      [this.create(other)],
      [...swap, `RENAME /* tool */ TABLE ${table} TO _old, ${copy} TO ${table}`, 'DROP TABLE _old'],
      [...swap, `ALTER TABLE ${table} RENAME _old`, `ALTER TABLE ${copy} RENAME TO ${table}`],
      [
        `CREATE TABLE ${other} ${this.#pick([`LIKE ${table}`, `(LIKE ${table})`, `AS SELECT * FROM ${table}`])}`,
      ],
      [`RENAME TABLE ${this.#maybe('IF EXISTS')} ${table} TO ${other}`],
      [`RENAME TABLE ${table} TO x, ${other} TO ${table}, x TO ${other}`],
      [`RENAME TABLE ${table} TO away.x`, alter('away.x'), `RENAME TABLE away.x TO ${table}`],
      [`DROP TABLE IF EXISTS ${other}`],
      [
        `CREATE TEMPORARY TABLE ${table} (z int); ALTER TABLE ${table} ADD y int; DROP TABLE ${table}`,
      ],
      [
        `CREATE ${this.#maybe('OR REPLACE')} UNIQUE INDEX ${this.#index()} ON ${table} (${this.#old()})`,
      ],
      [`DROP INDEX ${this.#index()} ON ${table}`],
      [`ALTER DATABASE ${this.#maybe(this.#database)} ${this.#charset()}`],
      [
        'DROP DATABASE away',
        'CREATE DATABASE away',
        this.create('away.y'),
        `RENAME TABLE away.y TO ${other}`,
      ],
      [`SET ${this.#pick(SETTINGS)}`],
      [`SET ${this.#pick(SETTINGS)}`],
    ])
  }

  create(table: string): string {
    const verb = this.#pick(['TABLE', 'TABLE', 'TABLE IF NOT EXISTS', 'OR REPLACE TABLE'])
    const columns = this.#list(3, () => `${this.#new()} ${this.#type()}`)
    return `CREATE ${verb} ${table} (id int ${this.#maybe('PRIMARY KEY')}, ${columns}) ${this.#maybe(this.#charset())}`
  }

  #clause(): string {
    const place = this.#pick(['', '', 'FIRST', `AFTER ${this.#old()}`])
    const column = this.#maybe('COLUMN')
    const [old, fresh, type] = [this.#old(), this.#new(), this.#type()]
    const ifExists = this.#maybe('IF EXISTS')
    const key = `(${this.#list(2, () => this.#old())})`
    return this.#pick([
      `ADD ${column} ${fresh} ${type} ${place}`,
      `ADD ${column} ${this.#maybe('IF NOT EXISTS')} ${fresh} ${type} ${place}`,
      `ADD ${column} (${fresh} ${type}, ${this.#new()} ${this.#type()})`,
      `DROP ${column} ${ifExists} ${old}`,
      `DROP ${old}, ADD ${old} ${type}`,
      `MODIFY ${column} ${ifExists} ${old} ${type} ${place}`,
      `MODIFY ${old} int ${this.#pick(['NULL', 'NOT NULL'])}`,
      `CHANGE ${column} ${ifExists} ${old} ${fresh} ${type} ${place}`,
      `RENAME COLUMN ${old} TO ${fresh}`,
      `ALTER ${column} ${old} ${this.#pick(['SET DEFAULT 1', 'DROP DEFAULT', 'SET INVISIBLE'])}`,
      `ADD ${this.#maybe(`CONSTRAINT ${this.#index()}`)} ${this.#pick(['PRIMARY KEY', 'UNIQUE'])} ${key}`,
      `ADD ${this.#pick(['UNIQUE KEY', 'INDEX'])} ${this.#maybe('IF NOT EXISTS')} ${this.#maybe(this.#index())} ${key}`,
      `DROP ${this.#pick(['INDEX', 'KEY', 'CONSTRAINT'])} ${ifExists} ${this.#index()}`,
      'DROP PRIMARY KEY',
      `RENAME INDEX ${this.#index()} TO ${this.#index()}`,
      // The servers garble the members of an ENUM when they convert them to binary, or to or from UTF-16.
      `CONVERT TO CHARACTER SET ${this.#pick(CHARSETS).replace('binary', 'DEFAULT')}`,
      `${this.#maybe('DEFAULT')} ${this.#charset()}`,
      `RENAME ${this.#maybe('TO')} ${this.#table(this.#pick(NAMES))}`,
      this.#pick([
        'ENGINE InnoDB',
        'FORCE',
        'ALGORITHM = COPY',
        "COMMENT 'ADD x int'",
        `ORDER BY ${old}`,
        'FORCE PARTITION BY KEY (id)',
        `MODIFY ${old} ${type} REMOVE PARTITIONING`,
      ]),
    ])
  }

  #type(): string {
    const type = this.#pick([
      this.#pick(OTHERS),
      `${this.#pick(TEXTS)} ${this.#maybe(this.#charset())}`,
    ])
    return `${type} ${this.#maybe(this.#pick(ATTRIBUTES))} ${this.#maybe(this.#pick(ATTRIBUTES))}`
  }

  #charset(): string {
    const charset = this.#pick(CHARSETS)
    return this.#pick([
      `CHARSET ${charset}`,
      `CHARACTER SET '${charset}'`,
      `COLLATE ${charset}_bin`,
    ])
  }

  #table(name: string): string {
    return this.#maybe(`${this.#database}.`) + this.#pick([name, quote(name)])
  }

  #old(): string {
    return this.#spell(this.#pick(this.#columns))
  }

  #new(): string {
    return this.#spell(this.#pick(COLUMNS))
  }

  #index(): string {
    return this.#pick(['i', 'j', '`PRIMARY`', this.#old(), this.#old(), 'id_2'])
  }

  #spell(name: string): string {
    return this.#pick([
      quote(name),
      quote(name.toUpperCase()),
      /[`.]/.test(name) ? quote(name) : name,
    ])
  }

  #list(countMax: number, create: () => string): string {
    return Array.from({ length: 1 + this.#random.integer(countMax) }, create).join(', ')
  }

  #maybe(text: string): string {
    return this.#pick([text, '', '', ''])
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.integer(items.length)]!
  }
}
