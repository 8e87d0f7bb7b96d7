import { Decimal, type Schema, type Value } from '@samsa/connect/api'
import {
  formatInstant,
  mapBinary,
  mapDate,
  mapDecimal,
  mapTime,
  mapTimestamp,
  type Mapping,
} from '../cdc/modes.ts'
import { logical, optional, required, struct } from '../cdc/schemas.ts'
import type { CatalogType } from './catalog.ts'
import { mapGeometry } from './geometry.ts'
import type { PostgresConfig } from './keys.table.ts'
import {
  parseArray,
  parseBits,
  parseClock,
  parseDays,
  parseHstore,
  parseInt64,
  parseInterval,
  parseMicros,
  parseNumbers,
  parseSeconds,
  parseZonedClock,
} from './text-formats.ts'

/** A Connect schema, and the conversion of PostgreSQL's text to it, which throws if a value does not fit. */
export type TextMapping = Mapping<[text: string]>

export interface TypeContext {
  readonly config: PostgresConfig
  readonly types: ReadonlyMap<number, CatalogType>
  /** The fractional digits of `money` in the database's locale. */
  readonly moneyScale: number
  /** Called if a row has an enum value that the type lacked when it was read from PostgreSQL's catalog. */
  onNewLabel(type: CatalogType, label: string): void
}

export interface ResolvedType {
  readonly type: CatalogType
  readonly modifier: number
}

export const UNLIMITED: number = 2 ** 31 - 1

/** Resolves a PostgreSQL domain to its base type. A type dropped after the change was logged is read as text. */
export function resolveType(
  types: TypeContext['types'],
  oid: number,
  modifier: number,
): ResolvedType {
  const type = types.get(oid) ?? {
    oid,
    name: 'text',
    baseOid: 0,
    baseModifier: -1,
    elementOid: 0,
    delimiter: ',',
    labels: null,
  }
  return type.baseOid === 0
    ? { type, modifier }
    : resolveType(types, type.baseOid, type.baseModifier)
}

/** Maps a PostgreSQL type as Debezium does. An unknown one gives undefined without `include.unknown.datatypes`. */
export function mapType(
  context: TypeContext,
  { type, modifier }: ResolvedType,
): TextMapping | undefined {
  const { config } = context
  if (type.elementOid !== 0) return mapArray(context, type, modifier)
  if (type.labels !== null) return mapEnum(context, type, type.labels)
  const known =
    mapText(type.name) ??
    mapNumber(context, type.name, modifier) ??
    mapTemporal(config, type.name, modifier) ??
    mapOther(config, type.name, modifier) ??
    mapGeometry(type.name)
  if (known !== undefined || !config['include.unknown.datatypes']) return known
  const binary = mapBinary(config['binary.handling.mode'])
  return { schema: binary.schema, convert: (text) => binary.convert(Buffer.from(text)) }
}

function mapArray(
  context: TypeContext,
  array: CatalogType,
  modifier: number,
): TextMapping | undefined {
  // Debezium omits columns with arrays of some types, such as `money[]`, from change events, so Samsa does too.
  if (/^_(money|name|interval|varbit|xml|point|refcursor)$/.test(array.name)) return undefined
  const element = resolveType(context.types, array.elementOid, modifier)
  const items = mapType(context, element)
  if (items === undefined) return undefined
  if (element.type.labels !== null)
    return {
      schema: { type: 'array', isOptional: false, items: items.schema },
      convert(text) {
        const labels = parseArray(text, ',', items.convert)
        if (labels.includes(null))
          throw new RangeError("Debezium's arrays of enums cannot hold NULL")
        return labels
      },
    }
  return {
    schema: { type: 'array', isOptional: false, items: { ...items.schema, isOptional: true } },
    convert: (text) => parseArray(text, element.type.delimiter, items.convert),
  }
}

function mapEnum(context: TypeContext, type: CatalogType, labels: readonly string[]): TextMapping {
  const known = new Set(labels)
  return {
    schema: logical('string', 'io.debezium.data.Enum', { allowed: labels.join(',') }),
    convert(text) {
      if (!known.has(text)) context.onNewLabel(type, text)
      return text
    },
  }
}

const PLAIN_TEXT =
  /^(text|varchar|bpchar|char|name|citext|isbn|inet|cidr|macaddr8?|(int4|int8|num|ts|tstz|date)range)$/

const namedTexts: ReadonlyMap<string, string> = new Map(
  Object.entries({
    json: 'Json',
    jsonb: 'Json',
    xml: 'Xml',
    uuid: 'Uuid',
    ltree: 'Ltree',
    tsvector: 'Tsvector',
  }),
)

function mapText(type: string): TextMapping | undefined {
  const name = namedTexts.get(type)
  if (name === undefined && !PLAIN_TEXT.test(type)) return undefined
  return {
    schema: name === undefined ? required('string') : logical('string', `io.debezium.data.${name}`),
    convert: String,
  }
}

function mapNumber(
  { config, moneyScale }: TypeContext,
  type: string,
  modifier: number,
): TextMapping | undefined {
  const mode = config['decimal.handling.mode']
  switch (type) {
    case 'int2':
    case 'int4':
      return { schema: required(type === 'int2' ? 'int16' : 'int32'), convert: Number }
    case 'int8':
    case 'oid':
      return { schema: required('int64'), convert: parseInt64 }
    case 'float4':
    case 'float8':
      return { schema: required(type === 'float4' ? 'float32' : 'float64'), convert: Number }
    case 'numeric': {
      const { schema, convert } = mapDecimal(mode, ...readNumericModifier(modifier))
      return {
        schema,
        convert: (text) =>
          text.charCodeAt(text.length - 1) > 57 ? convertSpecial(mode, text) : convert(text),
      }
    }
    case 'money': {
      const { schema, convert } = mapDecimal(mode, undefined, config['money.fraction.digits'])
      const readUnits = (text: string) =>
        BigInt(text.replaceAll(/\D/g, '')) * (/[-(]/.test(text) ? -1n : 1n)
      return {
        schema,
        convert: (text) => convert(new Decimal(readUnits(text), moneyScale).toString()),
      }
    }
    default:
      return undefined
  }
}

export function readNumericModifier(
  modifier: number,
): [precision: number | undefined, scale: number | undefined] {
  // The type modifier of `numeric`, less 4, has the precision in its high 16 bits and a signed scale in its low 11.
  return modifier < 0
    ? [undefined, undefined]
    : [(modifier - 4) >> 16, ((modifier - 4) << 21) >> 21]
}

function convertSpecial(mode: PostgresConfig['decimal.handling.mode'], text: string): Value {
  if (mode === 'double') return Number(text)
  if (mode === 'precise')
    throw new RangeError(`${text} needs decimal.handling.mode=double or string`)
  return text === 'NaN' ? 'NAN' : `${text.startsWith('-') ? 'NEGATIVE' : 'POSITIVE'}_INFINITY`
}

function mapTemporal(
  config: PostgresConfig,
  type: string,
  modifier: number,
): TextMapping | undefined {
  const mode = config['time.precision.mode']
  const digits = modifier < 0 ? 6 : modifier
  switch (type) {
    case 'date': {
      const { schema, convert } = mapDate(mode)
      return {
        schema,
        convert: (text) =>
          isInfinite(text) ? convertInfinity(schema, text) : convert(parseDays(text)),
      }
    }
    case 'time': {
      const { schema, convert } = mapTime(mode, digits)
      return { schema, convert: (text) => convert(parseClock(text, 0) * 1e6 + parseMicros(text)) }
    }
    case 'timestamp': {
      const { schema, convert } = mapTimestamp(mode, digits)
      return {
        schema,
        convert: (text) =>
          isInfinite(text)
            ? convertInfinity(schema, text)
            : convert(parseSeconds(text), parseMicros(text)),
      }
    }
    case 'timetz':
      return {
        schema: logical('string', 'io.debezium.time.ZonedTime'),
        convert: (text) =>
          text === '24:00:00+00'
            ? '24:00:00Z'
            : formatInstant(parseZonedClock(text), parseMicros(text)).slice(11),
      }
    case 'timestamptz':
      return {
        schema: logical('string', 'io.debezium.time.ZonedTimestamp'),
        convert: (text) => convertZonedTimestamp(text, digits),
      }
    case 'interval':
      return config['interval.handling.mode'] === 'string'
        ? { schema: logical('string', 'io.debezium.time.Interval'), convert: formatInterval }
        : {
            schema: logical('int64', 'io.debezium.time.MicroDuration'),
            convert: countIntervalMicros,
          }
    default:
      return undefined
  }
}

function isInfinite(text: string): boolean {
  return text.endsWith('y')
}

function convertInfinity({ type, name }: Schema, text: string): Value {
  if (type === 'string') return text
  if (type === 'int32') return text === 'infinity' ? 2 ** 31 - 1 : -(2 ** 31)
  // An infinite timestamp in milliseconds gets the JDBC driver's special value, which sinks turn back into infinity.
  if (name?.endsWith('.Timestamp'))
    return text === 'infinity' ? 9_223_372_036_825_200_000n : -9_223_372_036_832_400_000n
  return text === 'infinity' ? 2n ** 63n - 1n : -(2n ** 63n)
}

function convertZonedTimestamp(text: string, digits: number): string {
  if (isInfinite(text)) return text
  if (text[4] !== '-' || !text.endsWith('+00'))
    return formatInstant(parseSeconds(text), parseMicros(text), digits)
  const fraction = digits === 0 ? '' : `.${text.slice(20, -3).padEnd(digits, '0')}`
  return `${text.slice(0, 10)}T${text.slice(11, 19)}${fraction}Z`
}

function formatInterval(text: string): string {
  const [years, months, days, hours, minutes, seconds] = parseInterval(text)
  return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`
}

function countIntervalMicros(text: string): Value {
  const [years = 0, months = 0, days = 0, hours = 0, minutes = 0, seconds = 0] = parseInterval(text)
  // To convert an interval to microseconds, a month counts as a twelfth of 365.25 days.
  const whole = (years * 12 + months) * 2_629_800 + days * 86_400 + hours * 3600 + minutes * 60
  const micros = BigInt(whole) * 1_000_000n + BigInt(Math.round(seconds * 1e6))
  if (BigInt.asIntN(64, micros) !== micros)
    throw new RangeError('the interval needs interval.handling.mode=string')
  return parseInt64(String(micros))
}

function mapOther(config: PostgresConfig, type: string, modifier: number): TextMapping | undefined {
  switch (type) {
    case 'bool':
      return { schema: required('boolean'), convert: (text) => text.startsWith('t') }
    case 'bit':
    case 'varbit':
      if (modifier === 1) return { schema: required('boolean'), convert: (text) => text === '1' }
      return {
        schema: logical('bytes', 'io.debezium.data.Bits', {
          length: String(modifier < 0 ? UNLIMITED : modifier),
        }),
        convert: parseBits,
      }
    case 'bytea': {
      const { schema, convert } = mapBinary(config['binary.handling.mode'])
      return { schema, convert: (text) => convert(Buffer.from(text.slice(2), 'hex')) }
    }
    case 'hstore':
      if (config['hstore.handling.mode'] === 'map')
        return {
          schema: {
            type: 'map',
            isOptional: false,
            keys: required('string'),
            values: optional('string'),
          },
          convert: parseHstore,
        }
      return {
        schema: logical('string', 'io.debezium.data.Json'),
        convert: (text) => JSON.stringify(Object.fromEntries(parseHstore(text))),
      }
    case 'vector':
    case 'halfvec': {
      const [name, items] =
        type === 'vector' ? ['Double', required('float64')] : ['Float', required('float32')]
      return {
        schema: {
          type: 'array',
          isOptional: false,
          name: `io.debezium.data.${name}Vector`,
          version: 1,
          items,
        },
        convert: parseNumbers,
      }
    }
    case 'sparsevec':
      return mapSparseVector()
    default:
      return undefined
  }
}

function mapSparseVector(): TextMapping {
  const vector: Schema = {
    type: 'map',
    isOptional: false,
    keys: required('int16'),
    values: required('float64'),
  }
  return {
    schema: {
      ...struct(
        'io.debezium.data.SparseDoubleVector',
        { dimensions: required('int16'), vector },
        1,
      ),
      doc: 'Sparse double vector',
    },
    convert(text) {
      const numbers = parseNumbers(text)
      const dimensions = numbers.pop()!
      if (dimensions >= 2 ** 15) throw new RangeError('the vector has more than 32767 dimensions')
      const entries = new Map<number, number>()
      for (let at = 0; at < numbers.length; at += 2) entries.set(numbers[at]!, numbers[at + 1]!)
      return { dimensions, vector: entries }
    },
  }
}
