/**
 * Reads the gauges and sums of an OpenTelemetry `MetricsData` message, which is the payload of PushTelemetry. The field
 * numbers are those of https://github.com/open-telemetry/opentelemetry-proto, in `metrics/v1` and `common/v1`.
 */
import { BrokerError } from '@samsa/base'

export type Attribute = readonly [key: string, value: string]

export interface OtlpMetric {
  readonly name: string
  /** Whether the metric is a monotonic sum. */
  readonly isCounter: boolean
  /** Whether each value is the change since the previous push. */
  readonly isDelta: boolean
  /** The attributes of the client that reports the metric. Metrics of one resource share the array. */
  readonly resource: readonly Attribute[]
  /** Decodes the data points as they are iterated. Undefined for histograms and summaries, which KIP-714 does not use. */
  readonly points: Iterable<OtlpPoint> | undefined
}

export interface OtlpPoint {
  readonly attributes: readonly Attribute[]
  readonly value: number
}

export class InvalidOtlpError extends BrokerError {
  override readonly name = 'InvalidOtlpError'
  readonly code = 'TELEMETRY_INVALID_PAYLOAD'

  constructor(problem: string, position: number) {
    super(`The payload is not OpenTelemetry's MetricsData: ${problem} at byte ${position}.`)
  }
}

/** The payload has far more fields than any client sends, so decoding it would stall the node. */
export class OtlpTooLargeError extends BrokerError {
  override readonly name = 'OtlpTooLargeError'
  readonly code = 'TELEMETRY_TOO_MANY_FIELDS'

  constructor() {
    super('The payload has too many fields.')
  }
}

/** Limit on the work for one payload, in units of reading one field. A Java client's metric costs about 80. */
const COST_MAX = 300_000
const SCAN_COST = 8

const VARINT = 0
const FIXED_64 = 1
const LENGTH_PREFIXED = 2
const FIXED_32 = 5
const VARINT_BYTES_MAX = 10

/** A Protobuf tag is a field number and a wire type. A field with an unexpected wire type is therefore skipped. */
const tag = (field: number, wireType: number = LENGTH_PREFIXED): number => field * 8 + wireType

const metricsData = { resourceMetrics: tag(1) }
const resourceMetrics = { resource: tag(1), scopeMetrics: tag(2) }
const resource = { attributes: tag(1) }
const scopeMetrics = { metrics: tag(2) }
const metric = { name: tag(1), gauge: tag(5), sum: tag(7) }
/** A `Gauge` has only the first of these fields. */
const sum = { dataPoints: tag(1), temporality: tag(2, VARINT), isMonotonic: tag(3, VARINT) }
const dataPoint = { asDouble: tag(4, FIXED_64), asInt: tag(6, FIXED_64), attributes: tag(7) }
const keyValue = { key: tag(1), value: tag(2) }
const anyValue = {
  string: tag(1),
  bool: tag(2, VARINT),
  int: tag(3, VARINT),
  double: tag(4, FIXED_64),
}
const TEMPORALITY_DELTA = 1

interface Payload {
  readonly bytes: Buffer
  costLeft: number
}

/** A cursor over the fields of one Protobuf message. */
class Fields {
  tag = 0
  readonly #payload: Payload
  readonly #bytes: Buffer
  readonly #end: number
  /** Where the current field's value starts and ends. */
  #valueAt: number
  #at: number

  constructor(payload: Payload, start: number, end: number) {
    this.#payload = payload
    this.#bytes = payload.bytes
    this.#end = end
    this.#valueAt = start
    this.#at = start
  }

  /** Moves to the next field; false at the end of the message. */
  next(): boolean {
    if (this.#at === this.#end) return false
    if (--this.#payload.costLeft < 0) throw new OtlpTooLargeError()
    this.tag = this.#readVarint()
    const wireType = this.tag % 8
    const length = wireType === LENGTH_PREFIXED ? this.#readVarint() : 0
    this.#valueAt = this.#at
    if (wireType === VARINT) this.#readVarint()
    else if (wireType === FIXED_64) this.#skip(8)
    else if (wireType === FIXED_32) this.#skip(4)
    else if (wireType === LENGTH_PREFIXED) this.#skip(length)
    else throw new InvalidOtlpError(`unknown wire type ${wireType}`, this.#at)
    return true
  }

  /** Returns the values of a repeated field whose type is a message, without moving this cursor. */
  *messages(wanted: number): Generator<Fields> {
    this.#payload.costLeft -= SCAN_COST
    const fields = new Fields(this.#payload, this.#at, this.#end)
    while (fields.next()) if (fields.tag === wanted) yield fields.message()
  }

  message(): Fields {
    return new Fields(this.#payload, this.#valueAt, this.#at)
  }

  string(): string {
    return this.#bytes.toString('utf8', this.#valueAt, this.#at)
  }

  double(): number {
    return this.#bytes.readDoubleLE(this.#valueAt)
  }

  fixedInteger(): number {
    return Number(this.#bytes.readBigInt64LE(this.#valueAt))
  }

  integer(): number {
    let value = 0n
    for (let at = this.#at - 1; at >= this.#valueAt; at--)
      value = (value << 7n) | BigInt(this.#bytes[at]! & 0x7f)
    return Number(BigInt.asIntN(64, value))
  }

  #readVarint(): number {
    let value = 0
    for (let count = 0, factor = 1; count < VARINT_BYTES_MAX; count++, factor *= 128) {
      this.#skip(1)
      const byte = this.#bytes[this.#at - 1]!
      value += (byte & 0x7f) * factor
      if (byte < 0x80) return value
    }
    throw new InvalidOtlpError('a varint is too long', this.#at)
  }

  #skip(count: number): void {
    if (count > this.#end - this.#at) throw new InvalidOtlpError('a field is truncated', this.#at)
    this.#at += count
  }
}

/** Decodes metrics as they are iterated, so that a caller can stop at its limits. Throws `InvalidOtlpError` or `OtlpTooLargeError`. */
export function* readMetrics(payload: Uint8Array): Generator<OtlpMetric> {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length)
  const data = new Fields({ bytes, costLeft: COST_MAX }, 0, bytes.length)
  for (const ofResource of data.messages(metricsData.resourceMetrics)) {
    const attributes: Attribute[] = []
    for (const message of ofResource.messages(resourceMetrics.resource))
      for (const pair of message.messages(resource.attributes)) addAttribute(attributes, pair)
    for (const ofScope of ofResource.messages(resourceMetrics.scopeMetrics))
      for (const fields of ofScope.messages(scopeMetrics.metrics))
        yield readMetric(fields, attributes)
  }
}

function readMetric(fields: Fields, attributes: readonly Attribute[]): OtlpMetric {
  let [name, isCounter, isDelta] = ['', false, false]
  let points: Iterable<OtlpPoint> | undefined
  while (fields.next()) {
    if (fields.tag === metric.name) name = fields.string()
    if (fields.tag === metric.gauge || fields.tag === metric.sum)
      points = readPoints(fields.message())
    if (fields.tag !== metric.sum) continue
    for (const ofSum = fields.message(); ofSum.next();) {
      if (ofSum.tag === sum.temporality) isDelta = ofSum.integer() === TEMPORALITY_DELTA
      if (ofSum.tag === sum.isMonotonic) isCounter = ofSum.integer() !== 0
    }
  }
  return { name, isCounter, isDelta, resource: attributes, points }
}

function* readPoints(gaugeOrSum: Fields): Generator<OtlpPoint> {
  for (const fields of gaugeOrSum.messages(sum.dataPoints)) {
    const attributes: Attribute[] = []
    let value = NaN
    while (fields.next()) {
      if (fields.tag === dataPoint.asDouble) value = fields.double()
      else if (fields.tag === dataPoint.asInt) value = fields.fixedInteger()
      else if (fields.tag === dataPoint.attributes) addAttribute(attributes, fields.message())
    }
    yield { attributes, value }
  }
}

/** Leaves out an attribute without a key, or whose value is empty, a list or bytes. */
function addAttribute(attributes: Attribute[], pair: Fields): void {
  let [key, value] = ['', '']
  while (pair.next()) {
    if (pair.tag === keyValue.key) key = pair.string()
    else if (pair.tag === keyValue.value) value = readScalar(pair.message())
  }
  if (key !== '' && value !== '') attributes.push([key, value])
}

function readScalar(fields: Fields): string {
  while (fields.next()) {
    if (fields.tag === anyValue.string) return fields.string()
    if (fields.tag === anyValue.bool) return String(fields.integer() !== 0)
    if (fields.tag === anyValue.int) return String(fields.integer())
    if (fields.tag === anyValue.double) return String(fields.double())
  }
  return ''
}
