import { Buffer } from 'node:buffer'
import type { StepBudget } from '../schema-limits.ts'
import {
  type Field,
  isDelimited,
  literalOf,
  type Message,
  messageOf,
  type Option,
  OPTION_DEPTH_MAX,
  type OptionOwner,
  type OptionValue,
} from './model.ts'
import { decodeScalar, encodeScalar, wireTypeOf } from './option-scalars.ts'
import type { Symbols } from './symbols.ts'
import {
  failDescriptor,
  LENGTH_PREFIXED,
  readFields,
  START_GROUP,
  WireReader,
  type WireValue,
  writeField,
} from './wire.ts'

/**
 * Converts options between their text and the bytes of a descriptor. Like Confluent's registry, it accepts an option
 * that nothing declares. Such an option has no number in a descriptor and no name in text, so it stays in its own form.
 */
export class OptionCodec {
  readonly #symbols: Symbols
  readonly #loadStandard: () => Symbols
  readonly #budget: StepBudget
  #standard: Symbols | undefined

  /** `loadStandard` returns the options that need no import. It is called only for a file that has options. */
  constructor(symbols: Symbols, loadStandard: () => Symbols, budget: StepBudget) {
    this.#symbols = symbols
    this.#loadStandard = loadStandard
    this.#budget = budget
  }

  /** Encodes the options that are declared and whose values fit, and returns the others as `rest`. */
  encode(
    owner: OptionOwner,
    options: readonly Option[],
    scope: string,
  ): { readonly bytes: Buffer; readonly rest: Option[] } {
    const parts: Buffer[] = []
    const rest: Option[] = []
    for (const option of options) {
      // `a.b.c = 1` means `a = { b: { c: 1 } }`.
      const value = option.path.reduceRight(
        (inner: OptionValue, name): OptionValue => ({ kind: 'message', entries: [[name, inner]] }),
        option.value,
      )
      const bytes = this.#encodeMessage(this.#typeOf(owner), value, scope)
      if (bytes === undefined) rest.push(option)
      else parts.push(bytes)
    }
    const bytes = Buffer.concat(parts)
    this.#budget.spend(bytes.length >> 4)
    return { bytes, rest }
  }

  /** Decodes options in the order of their numbers, with full names and one spelling for each value. */
  decode(owner: OptionOwner, bytes: Buffer): Option[] {
    if (bytes.length === 0) return []
    return this.#decodeFields(this.#typeOf(owner), bytes, 1).flatMap(([field, values]) => {
      const name = field.isExtension ? `(${field.fullName})` : field.name
      return values.flatMap((value): Option[] => {
        if (name !== 'features' || value.kind !== 'message') return [{ path: [name], value }]
        return value.entries.flatMap(([key, inner]) =>
          (inner.kind === 'list' ? inner.items : [inner]).map((item) => ({
            path: [name, key.replace(/^\[(.*)\]$/, '($1)')],
            value: item,
          })),
        )
      })
    })
  }

  #getStandard(): Symbols {
    return (this.#standard ??= this.#loadStandard())
  }

  #typeOf(owner: OptionOwner): Message {
    const type = this.#getStandard().findType(`google.protobuf.${owner}Options`) as Message
    // Text cannot set this field, in which a compiler keeps the options that it has not resolved.
    return { ...type, fields: type.fields.filter(({ name }) => name !== 'uninterpreted_option') }
  }

  #findByName(type: Message, name: string, scope: string): Field | undefined {
    if (!/^[([]/.test(name))
      return type.fields.find(
        (field) => field.name === name || (field.form === 'group' && field.target!.name === name),
      )
    const find = (symbols: Symbols): Field | undefined =>
      symbols.findExtension(type.fullName, name.slice(1, -1), scope, this.#budget)
    const own = find(this.#symbols)
    if (own !== undefined) return own
    const standard = find(this.#getStandard())
    return standard && this.#findByNumber(type, standard.number) === standard ? standard : undefined
  }

  #findByNumber(type: Message, number: number): Field | undefined {
    return (
      type.fields.find((field) => field.number === number) ??
      this.#symbols.extensionsOf(type.fullName).get(number) ??
      this.#getStandard().extensionsOf(type.fullName).get(number)
    )
  }

  /** Pays for searching a message's fields, and for searching the enum values or file options behind one of them. */
  #spend(type: Message, field: Field | undefined, valueCount: number): void {
    const searched =
      field?.target?.kind === 'enum'
        ? field.target.values.length
        : (field?.file.options.length ?? 0)
    this.#budget.spend((type.fields.length >> 4) + valueCount * (1 + (searched >> 4)))
  }

  #encodeMessage(type: Message, value: OptionValue, scope: string): Buffer | undefined {
    if (value.kind !== 'message') return undefined
    const parts: Buffer[] = []
    for (const [name, member] of value.entries) {
      const field = this.#findByName(type, name, scope)
      const items = member.kind === 'list' ? member.items : [member]
      this.#spend(type, field, items.length)
      if (field === undefined || (member.kind === 'list' && field.label !== 'repeated'))
        return undefined
      for (const item of items) {
        const encoded = this.#encodeValue(field, item, scope)
        if (encoded === undefined) return undefined
        parts.push(writeField(field.number, encoded))
      }
    }
    return Buffer.concat(parts)
  }

  #encodeValue(field: Field, value: OptionValue, scope: string): WireValue | undefined {
    const type = messageOf(field)
    if (type === undefined) return encodeScalar(field, value)
    const data = this.#encodeMessage(type, value, scope)
    return data && { wireType: isDelimited(field) ? START_GROUP : LENGTH_PREFIXED, data }
  }

  #decodeFields(type: Message, bytes: Buffer, depth: number): [Field, OptionValue[]][] {
    const decoded: [Field, OptionValue[]][] = []
    for (const [number, encoded] of [...readFields(bytes, this.#budget)].sort(
      ([a], [b]) => a - b,
    )) {
      if (depth >= OPTION_DEPTH_MAX)
        failDescriptor(`an option has ${OPTION_DEPTH_MAX} or more levels`)
      const field = this.#findByNumber(type, number)
      this.#spend(type, field, encoded.length)
      if (field === undefined) continue
      const values =
        messageOf(field) === undefined
          ? this.#decodeScalars(type, field, encoded)
          : this.#decodeMessages(field, encoded, depth)
      // One byte can become a long name on an indented line.
      for (const value of values)
        this.#budget.spend(
          4 * depth + ((field.fullName.length + (literalOf(value)?.length ?? 0)) >> 3),
        )
      if (values.length > 0) decoded.push([field, values])
    }
    return decoded
  }

  #decodeScalars(type: Message, field: Field, encoded: readonly WireValue[]): OptionValue[] {
    const wireType = wireTypeOf(field)
    const values: WireValue[] = []
    for (const value of encoded) {
      if (value.wireType === wireType) values.push(value)
      else if (value.wireType === LENGTH_PREFIXED && field.label === 'repeated')
        for (const packed = new WireReader(value.data as Buffer, this.#budget); !packed.isAtEnd;)
          values.push(packed.readValue(wireType))
    }
    this.#spend(type, field, values.length)
    if (field.label === 'repeated') return values.map((value) => decodeScalar(field, value))
    const last = values.at(-1)
    // protoc does not write a zero for a field without presence, so a zero must equal an absent value.
    const hasPresence = field.isExtension || field.oneof !== undefined || field.label !== undefined
    const isImplicit = type.form === 'map' || (field.file.syntax === 'proto3' && !hasPresence)
    return last === undefined || (isImplicit && isZero(last)) ? [] : [decodeScalar(field, last)]
  }

  #decodeMessages(field: Field, encoded: readonly WireValue[], depth: number): OptionValue[] {
    const parts = encoded
      .filter(({ wireType }) => wireType === LENGTH_PREFIXED || wireType === START_GROUP)
      .map(({ data }) => data as Buffer)
    // The occurrences of a singular message are merged, which is the same as joining their bytes.
    const messages =
      field.label === 'repeated' || parts.length === 0 ? parts : [Buffer.concat(parts)]
    const values = messages.map((bytes) => ({
      kind: 'message' as const,
      entries: this.#decodeFields(messageOf(field)!, bytes, depth + 1).map(([member, items]) =>
        toEntry(member, items),
      ),
    }))
    return field.form === 'map' ? sortByKey(values) : values
  }
}

function isZero({ wireType, data }: WireValue): boolean {
  if (typeof data === 'bigint') return data === 0n
  return wireType === LENGTH_PREFIXED ? data.length === 0 : data.every((byte) => byte === 0)
}

function toEntry(field: Field, items: readonly OptionValue[]): readonly [string, OptionValue] {
  const name = field.form === 'group' ? field.target!.name : field.name
  return [
    field.isExtension ? `[${field.fullName}]` : name,
    field.label === 'repeated' ? { kind: 'list', items } : items[0]!,
  ]
}

/** Each language writes the entries of a map in an order of its own. The last entry for a key wins. */
function sortByKey(
  entries: readonly (OptionValue & { readonly kind: 'message' })[],
): OptionValue[] {
  const byKey = new Map<string, OptionValue>()
  for (const entry of entries) {
    const key = entry.entries.find(([name]) => name === 'key')?.[1]
    if (key?.kind === 'string') byKey.set(key.bytes.toString('latin1'), entry)
    else byKey.set(key?.kind === 'literal' ? key.text : '', entry)
  }
  return [...byKey.keys()].sort().map((key) => byKey.get(key)!)
}
