import { Buffer } from 'node:buffer'
import avro from 'avsc'
import { type Json, narrowInteger, setMember } from '../json.ts'
import { measureAvro } from './measure.ts'
import {
  type AvroType,
  branchNameOf,
  type EnumType,
  type RecordType,
  type UnionType,
} from './model.ts'

/** Encoded values share allocations of this size. The avsc library's `toBuffer` would allocate for each. */
const SLAB_BYTES = 16_384

type Members = Record<string, unknown>

/** An Avro type as rewritten for the avsc library, with functions that convert values to and from that form. */
interface Adapter {
  /** The name by which the avsc library identifies this type as a branch of an Avro union. */
  readonly name: string
  readonly schema: Json
  readonly toAvsc: (value: unknown) => unknown
  readonly fromAvsc: (value: unknown) => unknown
}

/**
 * Avro's binary encoding. avsc rejects many names that Avro for Java accepts. The encoding contains no names, so avsc
 * gets a copy of the schema with generated ones.
 */
export class AvroBinary {
  readonly #root: AvroType
  readonly #adapter: Adapter
  readonly #codec: avro.Type
  #slab = Buffer.alloc(0)
  #usedBytes = 0

  constructor(root: AvroType) {
    this.#root = root
    this.#adapter = new AdapterBuilder().build(root)
    this.#codec = avro.Type.forSchema(this.#adapter.schema as avro.Schema, {
      wrapUnions: true,
      registry: { long: createExactLong() },
    })
  }

  encode(value: unknown): Buffer {
    const adapted = this.#adapter.toAvsc(value)
    let start = this.#usedBytes
    // The result is the end of the value, or minus the number of bytes that are lacking.
    let end = this.#codec.encode(adapted, this.#slab, start)
    if (end < 0) {
      const sizeBytes = this.#slab.length - start - end
      if (sizeBytes > SLAB_BYTES) return this.#codec.toBuffer(adapted)
      this.#slab = Buffer.alloc(SLAB_BYTES)
      start = this.#usedBytes = 0
      end = this.#codec.encode(adapted, this.#slab, start)
    }
    this.#usedBytes = end
    return this.#slab.subarray(start, end)
  }

  decode(payload: Buffer): unknown {
    const bytes = payload.subarray(0, measureAvro(this.#root, payload))
    return this.#adapter.fromAvsc(this.#codec.fromBuffer(bytes))
  }
}

/** Creates an Avro long type that keeps all 64 bits, because the avsc library's own throws above 2^53. */
function createExactLong(): avro.Type {
  return avro.types.LongType.__with({
    fromBuffer: (bytes: Buffer) => narrowInteger(bytes.readBigInt64LE()),
    toBuffer(value: number | bigint) {
      const bytes = Buffer.allocUnsafe(8)
      bytes.writeBigInt64LE(BigInt(value))
      return bytes
    },
    fromJSON: (value: unknown) => value,
    toJSON: (value: unknown) => value,
    isValid: (value: unknown) =>
      typeof value === 'bigint' ? BigInt.asIntN(64, value) === value : Number.isSafeInteger(value),
    compare: (a: bigint, b: bigint) => Number(a > b) - Number(a < b),
  })
}

const UNCHANGED = { toAvsc: (value: unknown) => value, fromAvsc: (value: unknown) => value }

/** Replaces lone surrogates, as in a truncated string, because the avsc library would write invalid UTF-8. */
function toWellFormed(value: unknown): unknown {
  return typeof value === 'string' ? value.toWellFormed() : value
}

class AdapterBuilder {
  readonly #named = new Map<AvroType, Adapter>()

  build(type: AvroType): Adapter {
    const known = this.#named.get(type)
    if (known !== undefined) return { ...known, schema: known.name }
    const { kind } = type
    if (kind === 'record') return this.#buildRecord(type)
    if (kind === 'enum') return this.#buildEnum(type)
    if (kind === 'fixed') return this.#define(type, { type: kind, size: type.size }, UNCHANGED)
    if (kind === 'union') return this.#buildUnion(type)
    if (kind === 'map') return this.#buildMap(type, this.build(type.element))
    if (kind === 'string') return { name: kind, schema: kind, ...UNCHANGED, toAvsc: toWellFormed }
    if (kind !== 'array') return { name: kind, schema: kind, ...UNCHANGED }
    const items = this.build(type.element)
    return {
      name: kind,
      schema: { type: kind, items: items.schema },
      toAvsc: (value) => (value as unknown[]).map((item) => items.toAvsc(item)),
      fromAvsc: (value) => (value as unknown[]).map((item) => items.fromAvsc(item)),
    }
  }

  #define(type: AvroType, schema: Record<string, Json>, conversions: typeof UNCHANGED): Adapter {
    const name = `T${this.#named.size}`
    const adapter = { name, schema: { ...schema, name }, ...conversions }
    this.#named.set(type, adapter)
    return adapter
  }

  #buildRecord(type: RecordType): Adapter {
    const fields: Json[] = []
    const members: { name: string; alias: string; adapter: Adapter }[] = []
    // An Avro record can be recursive, so its type is registered before its fields are built.
    const record = this.#define(
      type,
      { type: 'record', fields },
      {
        toAvsc(value) {
          const renamed: Members = {}
          for (const { name, alias, adapter } of members)
            renamed[alias] = adapter.toAvsc((value as Members)[name])
          return renamed
        },
        fromAvsc(value) {
          const renamed: Members = {}
          for (const { name, alias, adapter } of members)
            setMember(renamed, name, adapter.fromAvsc((value as Members)[alias]))
          return renamed
        },
      },
    )
    for (const [index, field] of [...type.fields.values()].entries()) {
      const [alias, adapter] = [`f${index}`, this.build(field.type)]
      fields.push({ name: alias, type: adapter.schema })
      members.push({ name: field.name, alias, adapter })
    }
    return record
  }

  /** Maps an Avro enum to a record with one int. The bytes are the same, and avsc has no symbol names to reject. */
  #buildEnum(type: EnumType): Adapter {
    const symbols = [...type.symbols]
    const indexes = new Map(symbols.map((symbol, index) => [symbol, index]))
    const schema = { type: 'record', fields: [{ name: 'index', type: 'int' }] }
    return this.#define(type, schema, {
      toAvsc: (value) => ({ index: indexes.get(value as string) }),
      fromAvsc: (value) => symbols[(value as { index: number }).index],
    })
  }

  /** Encodes an Avro map as an array of entries, which has the same bytes, since avsc loses the key `__proto__`. */
  #buildMap(type: AvroType, values: Adapter): Adapter {
    const fields = [
      { name: 'key', type: 'string' },
      { name: 'item', type: values.schema },
    ]
    const items = { type: 'record', name: `Entry${this.#named.size}`, fields }
    const schema = { type: 'record', fields: [{ name: 'entries', type: { type: 'array', items } }] }
    return this.#define(type, schema, {
      toAvsc: (value) => ({
        entries: Object.entries(value as Members).map(([key, item]) => ({
          key: toWellFormed(key),
          item: values.toAvsc(item),
        })),
      }),
      fromAvsc(value) {
        const members: Members = {}
        for (const { key, item } of (value as { entries: { key: string; item: unknown }[] })
          .entries)
          setMember(members, key, values.fromAvsc(item))
        return members
      },
    })
  }

  #buildUnion(type: UnionType): Adapter {
    const branches = type.branches.map((each) => ({
      name: branchNameOf(each),
      adapter: this.build(each),
    }))
    return {
      name: 'union',
      // The avsc library rejects an empty Avro union, so it gets a dummy int branch that no value uses.
      schema: branches.length === 0 ? ['int'] : branches.map(({ adapter }) => adapter.schema),
      toAvsc(value) {
        if (value === null) return null
        for (const { name, adapter } of branches)
          if (Object.hasOwn(value as Members, name))
            return { [adapter.name]: adapter.toAvsc((value as Members)[name]) }
        throw new Error('a union has no such branch')
      },
      fromAvsc(value) {
        if (value === null) return null
        const { name, adapter } = branches.find((each) => each.adapter.name in (value as Members))!
        return { [name]: adapter.fromAvsc((value as Members)[adapter.name]) }
      },
    }
  }
}
