import type { ConsumerOptions } from '@samsa/client'
import { BridgeError } from '../bridge-error.ts'
import {
  type EmbeddedFormat,
  embeddedFormats,
  type SchemaEmbeddedFormat,
  schemaFormats,
} from '../formats/embedded-format.ts'
import type { SchemaRecords } from '../formats/schema-records.ts'

/** The settings in a request to create a consumer instance, after schema validation. */
export interface RequestedOptions {
  readonly name?: string
  readonly format?: string
  readonly 'auto.offset.reset'?: string
  readonly 'enable.auto.commit'?: boolean
  readonly 'fetch.min.bytes'?: number
  readonly 'consumer.request.timeout.ms'?: number
  readonly 'isolation.level'?: string
}

/** The bridge-wide defaults for consumer instances. */
export interface InstanceDefaults {
  readonly commitsAutomatically: boolean
  readonly commitIntervalMs: number
  /** Decodes Avro, JSON Schema and Protobuf records; undefined if no schema registry is configured. */
  readonly schemaRecords?: SchemaRecords | undefined
}

export interface InstanceOptions extends InstanceDefaults {
  readonly format: EmbeddedFormat | SchemaEmbeddedFormat
  /** With `auto.offset.reset=by_duration`, how far back in time a partition without a committed offset starts. */
  readonly resetAgeMs: number | undefined
  readonly consumer: ConsumerOptions
}

const BY_DURATION =
  /^by_duration:P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i
const UNITS_MS = [86_400_000, 3_600_000, 60_000, 1000]

/** Applies a request's settings on top of the bridge's. Throws `BridgeError` with the messages of Kafka's consumer. */
export function readInstanceOptions(
  requested: RequestedOptions,
  consumer: ConsumerOptions,
  defaults: InstanceDefaults,
): InstanceOptions {
  const formats = [...embeddedFormats, ...(defaults.schemaRecords ? schemaFormats : [])]
  const format = formats.find((it) => it === (requested.format ?? 'binary').toLowerCase())
  if (format === undefined) throw new BridgeError('invalid', 'Invalid format type.', 'format')
  const { resetAgeMs, ...reset } = readOffsetReset(requested['auto.offset.reset'])
  const fetchBytesMin = requested['fetch.min.bytes']
  const requestMsMax = requested['consumer.request.timeout.ms']
  return {
    ...defaults,
    commitsAutomatically: requested['enable.auto.commit'] ?? defaults.commitsAutomatically,
    format,
    resetAgeMs,
    consumer: {
      ...consumer,
      ...reset,
      ...readIsolationLevel(requested['isolation.level']),
      ...(fetchBytesMin !== undefined && { fetchBytesMin }),
      // The fetch wait is capped at half the request timeout, or a Fetch of an idle partition could always time out.
      ...(requestMsMax !== undefined && {
        requestMsMax,
        fetchWaitMsMax: Math.min(consumer.fetchWaitMsMax ?? 500, Math.ceil(requestMsMax / 2)),
      }),
    },
  }
}

function readOffsetReset(
  text: string | undefined,
): Pick<ConsumerOptions, 'offsetReset'> & { readonly resetAgeMs?: number } {
  if (text === undefined) return {}
  const name = text.toLowerCase()
  if (name === 'earliest' || name === 'latest' || name === 'none') return { offsetReset: name }
  const parts = BY_DURATION.exec(text)
  if (parts !== null) {
    const ageMs = UNITS_MS.reduce((sum, unit, at) => sum + unit * Number(parts[at + 1] ?? 0), 0)
    return { offsetReset: 'latest', resetAgeMs: Math.round(ageMs) }
  }
  const key = 'auto.offset.reset'
  const choices = "'earliest', 'latest', 'none' or of the format 'by_duration:<PnDTnHnMn.nS.>'"
  const reason = `Invalid value \`${text}\` for configuration ${key}. The value must be either ${choices}.`
  throw invalidValue(key, text, reason)
}

function readIsolationLevel(text: string | undefined): Pick<ConsumerOptions, 'isolationLevel'> {
  if (text === undefined) return {}
  const name = text.toLowerCase()
  if (name === 'read_committed' || name === 'read_uncommitted') return { isolationLevel: name }
  const reason = 'String must be one of: read_committed, read_uncommitted'
  throw invalidValue('isolation.level', text, reason)
}

function invalidValue(key: string, text: string, reason: string): BridgeError {
  const message = `Invalid value ${text} for configuration ${key}: ${reason}`
  return new BridgeError('invalid', message, key)
}
