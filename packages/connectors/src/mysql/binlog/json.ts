import { ColumnCode } from './column-codes.table.ts'
import { BinlogError, Cursor } from './cursor.ts'
import { createDecimalReader } from './decimal.ts'

/** Limits the recursion on corrupt binary JSON. MySQL itself rejects documents nested more than 100 levels deep. */
const DEPTH_MAX = 150
const LITERALS = ['null', 'true', 'false']

/**
 * Converts MySQL's binary JSON to text without blanks. Numbers keep all their digits. The format is described in
 * https://dev.mysql.com/doc/dev/mysql-server/latest/json__binary_8h.html.
 */
export function formatBinaryJson(bytes: Buffer): string {
  return bytes.length === 0 ? 'null' : formatValue(bytes[0]!, new Cursor(bytes, 1), 0)
}

function formatValue(type: number, cursor: Cursor, depth: number): string {
  if (type <= 3) return formatContainer(type <= 1, type % 2 === 0 ? 2 : 4, cursor, depth + 1)
  switch (type) {
    case 4:
      return LITERALS[cursor.byte()] ?? 'null'
    case 5:
    case 7:
      return String(cursor.int(type - 3))
    case 6:
    case 8:
      return String(cursor.uint(type - 4))
    case 9:
    case 10:
      return String(cursor.int64(type === 10))
    case 11: {
      const text = String(cursor.bytes.readDoubleLE(cursor.skip(8)))
      return /[.e]/.test(text) ? text : `${text}.0`
    }
    case 12:
      return JSON.stringify(cursor.text(readLength(cursor)))
    case 15:
      return formatOpaque(cursor.byte(), new Cursor(cursor.slice(readLength(cursor))))
    default:
      throw new BinlogError(`A JSON value has the unknown type ${type}.`)
  }
}

function formatContainer(isObject: boolean, width: number, cursor: Cursor, depth: number): string {
  if (depth > DEPTH_MAX) throw new BinlogError('A JSON value is nested too deeply.')
  const { bytes, at: start } = cursor
  const count = cursor.uint(width)
  // Skips the size in bytes of the JSON object or array.
  cursor.skip(width)
  const keys = new Cursor(bytes, cursor.skip(isObject ? count * (width + 2) : 0))
  let text = ''
  for (let index = 0; index < count; index++) {
    if (index > 0) text += ','
    if (isObject)
      text += `${JSON.stringify(new Cursor(bytes, start + keys.uint(width)).text(keys.uint(2)))}:`
    const type = cursor.byte()
    // In MySQL's binary JSON, a literal or small integer is stored in the field that would hold its offset.
    const isInline = type >= 4 && type <= (width === 4 ? 8 : 6)
    const at = isInline ? cursor.skip(width) : start + cursor.uint(width)
    text += formatValue(type, new Cursor(bytes, at), depth)
  }
  return isObject ? `{${text}}` : `[${text}]`
}

function readLength(cursor: Cursor): number {
  let length = 0
  for (let factor = 1; ; factor *= 128) {
    const byte = cursor.byte()
    length += (byte & 0x7f) * factor
    if (byte < 0x80) return length
  }
}

const pad = (value: bigint, digits = 2) => String(value).padStart(digits, '0')

/** Formats a value in MySQL's binary JSON whose SQL type JSON lacks, such as a decimal, a date or a blob. */
function formatOpaque(code: number, cursor: Cursor): string {
  if (code === ColumnCode.decimal)
    return createDecimalReader(cursor.byte(), cursor.byte())(cursor).toString()
  const { date, oldTime, oldDatetime, oldTimestamp } = ColumnCode
  if (![date, oldTime, oldDatetime, oldTimestamp].some((each) => each === code))
    return `"${cursor.rest().toString('base64')}"`
  const signed = BigInt(cursor.int64(false))
  const packed = signed < 0n ? -signed : signed
  const bits = (shift: bigint, count: number) => BigInt.asUintN(count, packed >> shift)
  const fraction = bits(0n, 24) === 0n ? '' : `.${pad(bits(0n, 24), 6).replace(/0+$/, '')}`
  const hours = bits(36n, code === oldTime ? 10 : 5)
  const time = `${pad(hours)}:${pad(bits(30n, 6))}:${pad(bits(24n, 6))}${fraction}`
  if (code === oldTime) return `"${signed < 0n ? '-' : ''}${time}"`
  const months = bits(46n, 17)
  const day = `${pad(months / 13n, 4)}-${pad(months % 13n)}-${pad(bits(41n, 5))}`
  return code === date ? `"${day}"` : `"${day} ${time}"`
}
