import type { ConsumedRecord } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import type { OutputBuffer } from '../../records/output-buffer.ts'
import { JavaException } from '../java-exception.ts'
import { formatDouble } from '../java-text.ts'
import { isTrue, type Properties } from '../record-clients.ts'
import { formatCommittedOffset, OLD_OFFSETS_FORMATTER } from './console-consumer-offsets.ts'

/** A consumer's record, or a share consumer's, which has a delivery count. */
export type PrintedRecord = Omit<ConsumedRecord, 'highWatermark'> & {
  readonly deliveryCount?: number
}

/** Appends a record to the output. Throws `JavaException` if a deserializer rejects it. */
export type Formatter = (record: PrintedRecord, output: OutputBuffer) => void
type FieldWriter = (bytes: Uint8Array | null, output: OutputBuffer) => void

export const DEFAULT_FORMATTER = 'org.apache.kafka.tools.consumer.DefaultMessageFormatter'
const NO_OP_FORMATTER = 'org.apache.kafka.tools.consumer.NoOpMessageFormatter'
const DESERIALIZER = /^org\.apache\.kafka\.common\.serialization\.(\w+)Deserializer$/
const FLOAT_DIGITS_MAX = 9

interface Deserializer {
  readonly sizeBytes?: number
  readonly read: (bytes: Buffer) => string | number | bigint
}

const deserializers = new Map<string, Deserializer>([
  ['String', { read: (bytes) => bytes.toString() }],
  ['Short', { sizeBytes: 2, read: (bytes) => bytes.readInt16BE() }],
  ['Integer', { sizeBytes: 4, read: (bytes) => bytes.readInt32BE() }],
  ['Long', { sizeBytes: 8, read: (bytes) => bytes.readBigInt64BE() }],
  ['Float', { sizeBytes: 4, read: (bytes) => formatDouble(shortenFloat(bytes.readFloatBE())) }],
  ['Double', { sizeBytes: 8, read: (bytes) => formatDouble(bytes.readDoubleBE()) }],
  ['Bytes', { read: (bytes) => bytes.toString('latin1').replaceAll(/[^ -[\]-~]/g, escapeByte) }],
])

/** Creates the equivalent of one of Apache Kafka's message formatters. */
export function createFormatter(className: string, properties: Properties): Formatter {
  if (className === NO_OP_FORMATTER) return () => {}
  if (className === OLD_OFFSETS_FORMATTER)
    return ({ key, value }, output) => output.text(formatCommittedOffset(key, value))
  if (className !== DEFAULT_FORMATTER) throw unsupportedClass(`--formatter ${className}`)
  const keySeparator = Buffer.from(properties.get('key.separator') ?? '\t')
  const lineSeparator = Buffer.from(properties.get('line.separator') ?? '\n')
  const columns = Object.entries(createColumns(properties))
    .filter(([name]) => isTrue(properties, `print.${name}`, name === 'value'))
    .map(([, column]) => column)
  return (record, output) => {
    for (let at = 0; at < columns.length; at++) {
      columns[at]!(record, output)
      output.bytes(at === columns.length - 1 ? lineSeparator : keySeparator)
    }
  }
}

/** The columns in the order in which they are printed. */
function createColumns(properties: Properties): Readonly<Record<string, Formatter>> {
  const writeKey = createFieldWriter(properties, 'key.deserializer')
  const writeValue = createFieldWriter(properties, 'value.deserializer')
  const writeHeader = createFieldWriter(properties, 'headers.deserializer')
  const headersSeparator = properties.get('headers.separator') ?? ','
  return {
    timestamp: ({ isLogAppendTime, exactTimestamp }, output) =>
      output.text(`${isLogAppendTime === true ? 'LogAppendTime' : 'CreateTime'}:${exactTimestamp}`),
    partition: ({ partition }, output) => output.text(`Partition:${partition}`),
    offset: ({ offset }, output) => output.text(`Offset:${offset}`),
    delivery: ({ deliveryCount }, output) =>
      output.text(`Delivery:${deliveryCount ?? 'NOT_PRESENT'}`),
    // Apache Kafka's console consumers do not pass the leader epoch to their formatter.
    epoch: (_, output) => output.text('Epoch:NOT_PRESENT'),
    headers: ({ headers }, output) => {
      if (headers.length === 0) output.text('NO_HEADERS')
      for (const [index, { key, value }] of headers.entries()) {
        if (index > 0) output.text(headersSeparator)
        output.bytes(key)
        output.text(':')
        writeHeader(value, output)
      }
    },
    key: ({ key }, output) => writeKey(key, output),
    value: ({ value }, output) => writeValue(value, output),
  }
}

/** As in Apache Kafka's formatter, a deserializer receives `null.literal` in place of null. */
function createFieldWriter(properties: Properties, key: string): FieldWriter {
  const nullLiteral = Buffer.from(properties.get('null.literal') ?? 'null')
  const className = properties.get(key)
  const type = DESERIALIZER.exec(className ?? '')?.[1] ?? ''
  if (className === undefined || type === 'ByteArray') {
    return (bytes, output) => output.bytes(bytes ?? nullLiteral)
  }
  const deserializer = deserializers.get(type)
  if (deserializer === undefined) throw unsupportedClass(`${key}=${className}`)
  if (properties.has(`${key}.deserializer.encoding`)) {
    throw unsupportedClass(`${key}.deserializer.encoding`)
  }
  return (nullable, output) => {
    const { buffer, byteOffset, length } = nullable ?? nullLiteral
    const { sizeBytes = length, read } = deserializer
    if (length !== sizeBytes) {
      const message = `Size of data received by ${type}Deserializer is not ${sizeBytes}`
      throw new JavaException('SerializationException', message)
    }
    output.text(String(read(Buffer.from(buffer, byteOffset, length))))
  }
}

function unsupportedClass(what: string): CommandError {
  return new CommandError(
    `Samsa's console consumer does not support ${what}: it cannot load Java classes.`,
  )
}

function escapeByte(character: string): string {
  return `\\x${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
}

/** Returns the number with the fewest digits, but at least two, that rounds to the same 32-bit float. */
function shortenFloat(value: number): number {
  for (let digits = 2; digits <= FLOAT_DIGITS_MAX && value !== 0; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return value
}
