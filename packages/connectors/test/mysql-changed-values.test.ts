import { parseConfig } from '@samsa/connect/api'
import { expect, test } from 'vitest'
import { ChangeEvents } from '../src/cdc/events.ts'
import { cdcKeys } from '../src/cdc/keys.table.ts'
import { ColumnCode } from '../src/mysql/binlog/column-codes.table.ts'
import { Cursor } from '../src/mysql/binlog/cursor.ts'
import { TableReader } from '../src/mysql/columns/table-reader.ts'
import { Catalog } from '../src/mysql/ddl/catalog.ts'
import { binlogKeys } from '../src/mysql/keys.table.ts'

function capture(column: string) {
  const properties = { 'topic.prefix': 'p' }
  const { config } = parseConfig({ ...cdcKeys, ...binlogKeys }, properties)
  const warnings: string[] = []
  const warn = (message: string) => void warnings.push(message)
  const events = new ChangeEvents({ config, properties, logger: { log() {} }, warn }, 'mysql', {
    type: 'string',
    isOptional: false,
  })
  const catalog = new Catalog('utf8mb4', false)
  catalog.apply(`CREATE TABLE t (v ${column})`, 'd')
  const reader = new TableReader(catalog.tableOf({ database: 'd', name: 't' })!, config, events)
  return { reader, warnings }
}

test('a snapshot warns once of dates with a zero month or day', () => {
  const { reader, warnings } = capture("date NOT NULL DEFAULT '0000-00-00'")
  const read = (text: string) =>
    reader.createResultReader(['v'])(Buffer.from([text.length, ...Buffer.from(text)]))
  read('1970-01-01')
  expect(warnings).toEqual([])
  read('2020-05-00')
  read('0000-00-00')
  expect(warnings).toEqual([expect.stringContaining('d.t.v are written as')])
})

test('a zero date in a key of the binlog warns that keys can collide', () => {
  const { reader, warnings } = capture('date PRIMARY KEY')
  reader.createBinlogReader(
    [{ code: ColumnCode.date, meta: 0 }],
    false,
  )(new Cursor(Buffer.alloc(4)))
  expect(warnings).toEqual([expect.stringContaining('the same key')])
})

test.for<[string, string | undefined, number]>([
  ["binary(1) DEFAULT '\uFFFD'", undefined, 1],
  ["char(1) DEFAULT '?'", '?', 1],
  ["char(1) CHARSET latin1 DEFAULT '?'", '?', 0],
  ["char(1) DEFAULT '😀'", '😀', 0],
])('%s has the default %s, with %i warnings', ([column, value, count]) => {
  const { reader, warnings } = capture(column)
  expect(reader.captured.value.fields[0]!.schema.defaultValue).toBe(value)
  expect(warnings).toHaveLength(count)
})
