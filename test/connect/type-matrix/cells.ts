// Reads a column from any of the databases in a form that can be compared. It shares no conversion with the connectors.
import type { Session } from '@samsa/connectors/sink-testing'
import { isJsonArray, isJsonObject, type Json, numberTextOf, parseJson } from '@samsa/serde'
import type { Family } from './edges.table.ts'

export interface Reading {
  readonly family: Family
  readonly isArray: boolean
  /** The source's logical type, which gives the unit of a time that is stored as an integer. */
  readonly logicalName: string
}

const DAY_MICROS = 86_400_000_000n

/** Returns the values of a table's only column besides `id`, by ID. */
export async function readCells(
  session: Session,
  table: string,
  reading: Reading,
): Promise<Map<number, string | null>> {
  const cells = new Map<number, string | null>()
  const column = (await session.describeTable([table]))?.find(({ name }) => name !== 'id')
  if (column === undefined) return cells
  let cell = session.quote(column.name)
  if (column.type === 'float') cell = `CAST(${cell} AS DOUBLE)`
  if (
    session.dialect === 'postgres' &&
    (reading.isArray || (column.type === 'hstore' && reading.family === 'json'))
  )
    cell = `to_json(${cell})`
  const sql = `SELECT id, ${cell} AS cell FROM ${table}`
  await session.run('BEGIN')
  const rows = await Array.fromAsync(session.read(sql, await session.describeQuery(sql), 1000))
  await session.run('COMMIT')
  const normalizeItem = (item: Json): unknown => {
    if (isJsonArray(item)) return item.map(normalizeItem)
    return item === null
      ? null
      : normalize(numberTextOf(item) ?? (item as string), column.type, reading)
  }
  for (const [id, text = null] of rows.flat())
    if (text === null) cells.set(Number(id), null)
    else
      cells.set(
        Number(id),
        reading.isArray
          ? JSON.stringify(normalizeItem(parseJson(text)))
          : normalize(text, column.type, reading),
      )
  return cells
}

function normalize(text: string, type: string, { family, logicalName }: Reading): string | null {
  const bytes = text.startsWith('\\x') ? Buffer.from(text.slice(2), 'hex') : undefined
  switch (family) {
    case 'text':
      return text
    case 'number':
      return normalizeNumber(text)
    case 'float':
      return String(Math.fround(Number(text)))
    case 'double':
      return String(Number(text))
    case 'boolean':
      return String(/^t$|1$/.test(text))
    case 'bits':
      // Debezium's bits are little-endian, and stay so in a binary column.
      if (bytes === undefined) return String(BigInt(`0b0${text}`))
      return String(
        BigInt(`0x0${Buffer.from(type === 'bit' ? bytes : bytes.toReversed()).toString('hex')}`),
      )
    case 'year':
      // Debezium's number for the year 0000 is 1900.
      return /^(0|1900)/.test(text) ? null : text.slice(0, 4)
    case 'time':
      return normalizeTime(text, logicalName)
    case 'json':
      return JSON.stringify(normalizeJson(parseJson(text)))
    case 'point':
      if (bytes === undefined) return `0,${text.slice(1, -1).split(',').map(Number).join()}`
      return [bytes.readUInt32LE(0), bytes.readDoubleLE(9), bytes.readDoubleLE(17)].join()
  }
}

function normalizeNumber(text: string): string {
  if (/n/i.test(text)) return text.toLowerCase().replace('positive_', '').replace('negative_', '-')
  return text.replaceAll(/[$,]|^0+(?=\d)/g, '').replace(/\.0*$|(\.\d*[1-9])0+$/, '$1')
}

function normalizeJson(json: Json | undefined): unknown {
  if (isJsonArray(json)) return json.map(normalizeJson)
  if (isJsonObject(json))
    return {
      members: Object.keys(json)
        .toSorted()
        .map((key) => [key, normalizeJson(json[key])]),
    }
  return { number: numberTextOf(json), other: numberTextOf(json) ? undefined : json }
}

const toMicros = (seconds: string | undefined) => BigInt(Math.round(Number(seconds ?? 0) * 1e6))

/** Returns microseconds since 1970 or since midnight. MySQL's zero date counts as null. */
function normalizeTime(text: string, logicalName: string): string | null {
  if (text.startsWith('0000-00-00')) return null
  if (/infinity|^\d+-\d\d-00/.test(text)) return text
  if (/^-?(214748364\d|92233720368\d{8})$/.test(text)) return text.replace(/\d+/, 'infinity')
  if (/^-?\d+$/.test(text))
    return String(
      BigInt(text) *
        (logicalName.endsWith('Date') ? DAY_MICROS : logicalName.includes('Micro') ? 1n : 1000n),
    )
  if (text.startsWith('P')) {
    const parts = /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)D)?T?(?:(\d+)H)?(?:(\d+)M)?(?:(.+)S)?$/.exec(
      text,
    )!
    // Debezium's month is a twelfth of 365.25 days.
    const units = [31_557_600n, 2_629_800n, 86_400n, 3600n, 60n, 1n]
    return String(units.reduce((sum, unit, index) => sum + unit * toMicros(parts[index + 1]), 0n))
  }
  const [, sign, hours, minutes, seconds, zoneHours, zoneMinutes] =
    /(^-)?(\d+):(\d\d):([\d.]+)(?:\+(\d\d):(\d\d))?/.exec(text) ?? []
  const clock =
    (toMicros(hours) - toMicros(zoneHours)) * 3600n +
    (toMicros(minutes) - toMicros(zoneMinutes)) * 60n +
    toMicros(seconds)
  const [, given, month, day] = /^([+-]?\d+)-(\d\d)-(\d\d)/.exec(text) ?? []
  if (given === undefined) return String(sign ? -clock : clock)
  const year = text.endsWith('BC') ? 1 - Number(given) : Number(given)
  const cycles = Math.floor(year / 400) - 5
  const days =
    Date.UTC(year - cycles * 400, Number(month) - 1, Number(day)) / 86_400_000 + cycles * 146_097
  return String(BigInt(days) * DAY_MICROS + clock)
}
