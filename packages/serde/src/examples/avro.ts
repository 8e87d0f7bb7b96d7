import {
  type AvroType,
  branchNameOf,
  type FixedType,
  logicalTypeOf,
  namesBranches,
  type PrimitiveType,
  printedScaleOf,
  type RecordType,
  type UnionType,
} from '../avro/model.ts'
import { type Json, JsonNumber, narrowInteger, setMember } from '../json.ts'
import { SCHEMA_DEPTH_MAX } from '../schema-limits.ts'
import { EXAMPLE_TEXT, EXAMPLE_UUID, type ExampleOptions } from './example.ts'

const DAY_MS = 86_400_000
const SCALARS = {
  null: null,
  boolean: true,
  int: 1,
  long: 1,
  float: 1.5,
  double: 1.5,
  string: EXAMPLE_TEXT,
  bytes: EXAMPLE_TEXT,
}

/** Returns plain JSON, or undefined if the type has no value, like a record that must contain itself. */
export function buildAvroExample(root: AvroType, options: ExampleOptions): Json | undefined {
  const { budget, optionalDepthMax } = options
  const open = new Set<RecordType>()
  const buildRecord = (type: RecordType): Json | undefined => {
    const record: Record<string, Json> = {}
    for (const field of type.fields.values()) {
      budget.spend(field.name.length)
      const value = build(field.type)
      if (value === undefined) return undefined
      setMember(record, field.name, value)
    }
    return record
  }
  const buildUnion = (type: UnionType): Json | undefined => {
    budget.spend(type.branches.length)
    const isOptional = type.branches.some(({ kind }) => kind === 'null')
    if (isOptional && open.size >= optionalDepthMax) return null
    for (const branch of type.branches) {
      const value = build(branch)
      if (value !== undefined && value !== null)
        return namesBranches(type) ? { [branchNameOf(branch)]: value } : value
    }
    return isOptional ? null : undefined
  }
  const build = (type: AvroType): Json | undefined => {
    budget.spend()
    if (type.kind === 'union') return buildUnion(type)
    if (type.kind === 'enum') return type.symbols.values().next().value
    if ('element' in type) {
      const item = open.size < optionalDepthMax ? build(type.element) : undefined
      if (item === undefined) return type.kind === 'array' ? [] : {}
      return type.kind === 'array' ? [item] : { key: item }
    }
    if (type.kind !== 'record') return buildScalar(type, options)
    if (open.has(type) || open.size > SCHEMA_DEPTH_MAX) return undefined
    open.add(type)
    const record = buildRecord(type)
    open.delete(type)
    return record
  }
  return build(root)
}

function buildScalar(type: PrimitiveType | FixedType, { budget, nowMs }: ExampleOptions): Json {
  const scale = printedScaleOf(type)
  budget.spend((scale ?? 0) + (type.kind === 'fixed' ? type.size : 0))
  // Only zero fits every precision.
  if (scale !== undefined) return scale === 0 ? 0 : new JsonNumber(`0.${'0'.repeat(scale)}`)
  const logical = logicalTypeOf(type) ?? ''
  if (type.kind === 'fixed') return (logical === 'duration' ? '\0' : 'a').repeat(type.size)
  if (logical === 'uuid') return EXAMPLE_UUID
  if (logical === 'date') return Math.floor(nowMs / DAY_MS)
  // The unscaled value 1 as Avro bytes, followed by the scale 0 as an Avro int.
  if (logical === 'big-decimal') return '\x02\x01\x00'
  if (!logical.includes('time')) return SCALARS[type.kind]
  const perMs = logical.endsWith('nanos') ? 1_000_000n : logical.endsWith('micros') ? 1000n : 1n
  return narrowInteger(BigInt(logical.includes('timestamp') ? nowMs : nowMs % DAY_MS) * perMs)
}
