// Adds prepared statements, in MySQL's binary protocol, to the connection class of the change capture connectors.
import type { Connection } from '../../mysql/connection.ts'
import type { Parameter } from './session.ts'

const COM_STMT_PREPARE = 0x16
const COM_STMT_EXECUTE = 0x17
const COM_STMT_SEND_LONG_DATA = 0x18
const COM_STMT_CLOSE = 0x19
const TYPE = { double: 5, null: 6, integer: 8, decimal: 246, blob: 252, text: 253 }
const UNSIGNED = 0x8000
/**
 * A prepared statement's parameter above this length is sent separately with COM_STMT_SEND_LONG_DATA, because the
 * COM_STMT_EXECUTE packet holds less than 16 MB.
 */
const INLINE_LENGTH_MAX = 1 << 16
const PART_BYTES_MAX = 1 << 20
/** The fixed fields of COM_STMT_EXECUTE and COM_STMT_SEND_LONG_DATA take less than this. */
const HEADER_BYTES = 12

export interface Prepared {
  readonly id: number
  /** The column definition packets of the statement's result. */
  readonly columns: readonly Buffer[]
}

export async function prepareStatement(connection: Connection, sql: string): Promise<Prepared> {
  connection.send(Buffer.concat([Buffer.of(COM_STMT_PREPARE), Buffer.from(sql)]))
  const payloads = await connection.receive()
  const head = payloads[0]!
  const [columnCount, parameterCount] = [head.readUInt16LE(5), head.readUInt16LE(7)]
  // MySQL responds to a prepare with parameter and column definitions. Each non-empty list ends with an EOF packet.
  const start = 1 + parameterCount + Math.sign(parameterCount)
  while (payloads.length < start + columnCount + Math.sign(columnCount))
    for (const payload of await connection.receive()) payloads.push(payload)
  return { id: head.readUInt32LE(1), columns: payloads.slice(start, start + columnCount) }
}

export function closeStatement(connection: Connection, id: number): void {
  connection.send(startCommand(COM_STMT_CLOSE, id, 5))
}

/** Runs a statement that has no result, and returns the server's OK packet. */
export async function executeStatement(
  connection: Connection,
  id: number,
  parameters: readonly Parameter[],
  packetBytesMax: number,
): Promise<Buffer> {
  const partBytes = Math.min(PART_BYTES_MAX, packetBytesMax - HEADER_BYTES)
  const nullsAt = 10
  const typesAt = nullsAt + ((parameters.length + 7) >> 3) + 1
  let at = typesAt + 2 * parameters.length
  const values = parameters.map(simplify)
  const size = values.reduce<number>((sum, value) => sum + measure(value), at)
  const command = startCommand(COM_STMT_EXECUTE, id, size)
  // Sets COM_STMT_EXECUTE's iteration count to 1, and its flag that the types of the parameters follow.
  command[6] = command[typesAt - 1] = 1
  for (const [index, value] of values.entries()) {
    command.writeUInt16LE(typeOf(parameters[index]!, value), typesAt + 2 * index)
    if (value === null) command[nullsAt + (index >> 3)]! |= 1 << (index & 7)
    else if (typeof value === 'number') at = command.writeDoubleLE(value, at)
    else if (typeof value === 'bigint') at = command.writeBigInt64LE(BigInt.asIntN(64, value), at)
    else if (value.length > INLINE_LENGTH_MAX) sendAhead(connection, id, index, value, partBytes)
    else {
      // A string or blob parameter is prefixed with MySQL's marker 0xfd and its length in three bytes.
      const length = typeof value === 'string' ? command.write(value, at + 4) : value.length
      if (typeof value !== 'string') command.set(value, at + 4)
      at = command.writeUInt32LE(length * 256 + 0xfd, at) + length
    }
  }
  connection.send(command.subarray(0, at))
  return (await connection.receive())[0]!
}

/** Returns the `max_allowed_packet` that parameters need. It limits COM_STMT_EXECUTE, and each value sent ahead. */
export function measurePacket(parameters: readonly Parameter[]): number {
  // Each parameter has a two-byte type and a bit in the null bitmap.
  let commandBytes = HEADER_BYTES + 2 * parameters.length + ((parameters.length + 7) >> 3)
  let longBytes = 0
  for (const parameter of parameters) {
    const value = typeof parameter === 'number' ? parameter : simplify(parameter)
    if (value === null) continue
    if (typeof value === 'number' || typeof value === 'bigint') commandBytes += 8
    else if (value.length > INLINE_LENGTH_MAX)
      longBytes = Math.max(longBytes, Buffer.byteLength(value))
    else commandBytes += 4 + Buffer.byteLength(value)
  }
  return Math.max(commandBytes, longBytes)
}

type WireValue = null | string | number | bigint | Uint8Array

function simplify(value: Parameter): WireValue {
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : value
  if (typeof value === 'bigint')
    return value >= -(2n ** 63n) && value < 2n ** 64n ? value : value.toString()
  if (value === null || typeof value === 'string' || value instanceof Uint8Array) return value
  return value.toString()
}

function typeOf(given: Parameter, value: WireValue): number {
  if (value === null) return TYPE.null
  if (typeof value === 'number') return TYPE.double
  if (typeof value === 'bigint') return value < 2n ** 63n ? TYPE.integer : TYPE.integer | UNSIGNED
  if (typeof value !== 'string') return TYPE.blob
  return typeof given === 'string' ? TYPE.text : TYPE.decimal
}

/** Returns an upper bound of a parameter's encoded size. UTF-8 takes at most three bytes for each UTF-16 unit. */
function measure(value: WireValue): number {
  if (value === null || typeof value === 'number' || typeof value === 'bigint') return 8
  return value.length > INLINE_LENGTH_MAX ? 0 : 4 + 3 * value.length
}

function sendAhead(
  connection: Connection,
  id: number,
  index: number,
  value: string | Uint8Array,
  partBytes: number,
) {
  const bytes = typeof value === 'string' ? Buffer.from(value) : value
  const head = startCommand(COM_STMT_SEND_LONG_DATA, id, 7)
  head.writeUInt16LE(index, 5)
  for (let at = 0; at < bytes.length; at += partBytes)
    connection.send(Buffer.concat([head, bytes.subarray(at, at + partBytes)]))
}

function startCommand(code: number, id: number, size: number): Buffer {
  const command = Buffer.alloc(size)
  command[0] = code
  command.writeUInt32LE(id, 1)
  return command
}
