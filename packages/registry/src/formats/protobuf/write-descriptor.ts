/** Writes a FileDescriptorProto as protoc does. The field numbers are those of google/protobuf/descriptor.proto. */
import { Buffer } from 'node:buffer'
import {
  EDITIONS,
  type Enum,
  type Field,
  findOption,
  joinName,
  jsonNameOf,
  LENGTH_PREFIXED,
  type Message,
  type Oneof,
  type Option,
  type OptionCodec,
  type OptionOwner,
  type ProtoFile,
  SCALARS,
  type Scope,
  type Service,
  VARINT,
  type Visibility,
  writeDefault,
  writeField,
} from '@samsa/serde/protobuf-parser'

const LABEL_NUMBERS = { optional: 1, required: 2, repeated: 3 } as const
const TYPE_NUMBERS = { group: 10, message: 11, enum: 14 } as const
const VISIBILITY_NUMBERS = { local: 1, export: 2 } as const

type Value = Buffer | string | number | undefined

/** Encodes a message from its values by field number. */
function encode(fields: Readonly<Record<number, Value | readonly Value[]>>): Buffer {
  const parts = Object.entries(fields).flatMap(([number, values]) =>
    [values].flat().flatMap((value) => {
      if (value === undefined) return []
      if (typeof value === 'number')
        return writeField(Number(number), { wireType: VARINT, data: BigInt(value) })
      return writeField(Number(number), {
        wireType: LENGTH_PREFIXED,
        data: typeof value === 'string' ? Buffer.from(value) : value,
      })
    }),
  )
  return Buffer.concat(parts)
}

const flag = (isSet: boolean): Value => (isSet ? 1 : undefined)
const visibilityOf = (visibility: Visibility | undefined): Value =>
  visibility && VISIBILITY_NUMBERS[visibility]
const isProto3Optional = (field: Field): boolean =>
  field.label === 'optional' && field.file.syntax === 'proto3'

/** Returns the oneofs that stand for proto3's `optional`, with the names that protoc gives them. */
function createSyntheticOneofs({ fields, oneofs }: Message): Map<Field, Oneof> {
  const taken = new Set([...fields, ...oneofs].map(({ name }) => name))
  const synthetic = new Map<Field, Oneof>()
  for (const field of fields.filter(isProto3Optional)) {
    let name = field.name.startsWith('_') ? field.name : `_${field.name}`
    while (taken.has(name)) name = `X${name}`
    taken.add(name)
    synthetic.set(field, { name, options: [] })
  }
  return synthetic
}

export function writeDescriptor(file: ProtoFile, codec: OptionCodec): Buffer {
  return new DescriptorWriter(codec).writeFile(file)
}

class DescriptorWriter {
  readonly #codec: OptionCodec

  constructor(codec: OptionCodec) {
    this.#codec = codec
  }

  writeFile(file: ProtoFile): Buffer {
    const imports = file.imports.filter(({ modifier }) => modifier !== 'option')
    const indexesOf = (wanted: string): number[] =>
      imports.flatMap(({ modifier }, index) => (modifier === wanted ? [index] : []))
    const syntax = EDITIONS.has(file.syntax) ? 'editions' : file.syntax
    return encode({
      // The text has no file name, and clients replace this one.
      1: 'default',
      2: file.fullName || undefined,
      3: imports.map(({ name }) => name),
      4: file.messages.map((message) => this.#writeMessage(message)),
      5: file.enums.map((type) => this.#writeEnum(type)),
      6: file.services.map((service) =>
        this.#writeService(service, joinName(file.fullName, service.name)),
      ),
      7: this.#writeExtensions(file),
      8: this.#writeOptions('File', file.options, file.fullName),
      10: indexesOf('public'),
      11: indexesOf('weak'),
      12: syntax === 'proto2' ? undefined : syntax,
      14: EDITIONS.get(file.syntax),
      15: file.imports.filter(({ modifier }) => modifier === 'option').map(({ name }) => name),
    })
  }

  #writeOptions(owner: OptionOwner, options: readonly Option[], scope: string): Value {
    const { bytes } = this.#codec.encode(owner, options, scope)
    return bytes.length > 0 ? bytes : undefined
  }

  /** `features` are those of a map field, which protoc repeats on the key and the value of its entry. */
  #writeMessage(message: Message, features: readonly Option[] = []): Buffer {
    const scope = message.fullName
    const synthetic = createSyntheticOneofs(message)
    const oneofs = [...message.oneofs, ...synthetic.values()]
    const indexes = new Map<Oneof | undefined, number>(oneofs.map((oneof, index) => [oneof, index]))
    const reserved = message.reserved.flat()
    const fields =
      features.length === 0
        ? message.fields
        : message.fields.map((field) => ({ ...field, options: [...features] }))
    const mapFeatures = new Map(
      message.fields
        .filter(({ form }) => form === 'map')
        .map(({ target, options }) => [
          target,
          options.filter(({ path }) => path[0] === 'features'),
        ]),
    )
    return encode({
      1: message.name,
      2: fields.map((field) =>
        this.#writeField(field, scope, undefined, indexes.get(field.oneof ?? synthetic.get(field))),
      ),
      3: message.messages.map((nested) => this.#writeMessage(nested, mapFeatures.get(nested))),
      4: message.enums.map((type) => this.#writeEnum(type)),
      5: message.extensionRanges.flatMap(({ ranges, options }) =>
        ranges.map(({ start, end }) =>
          encode({ 1: start, 2: end + 1, 3: this.#writeOptions('ExtensionRange', options, scope) }),
        ),
      ),
      6: this.#writeExtensions(message),
      7: this.#writeOptions('Message', message.options, scope),
      8: oneofs.map(({ name, options }) =>
        encode({ 1: name, 2: this.#writeOptions('Oneof', options, scope) }),
      ),
      9: reserved
        .filter((item) => typeof item !== 'string')
        .map(({ start, end }) => encode({ 1: start, 2: end + 1 })),
      10: reserved.filter((item) => typeof item === 'string'),
      11: visibilityOf(message.visibility),
    })
  }

  #writeExtensions(scope: Scope): Buffer[] {
    return scope.extends.flatMap(({ fields, target }) =>
      fields.map((field) =>
        this.#writeField(field, scope.fullName, `.${target!.fullName}`, undefined),
      ),
    )
  }

  #writeField(field: Field, scope: string, extendee: Value, oneofIndex: Value): Buffer {
    const { target } = field
    const defaultValue = findOption(field.options, 'default')
    return encode({
      1: field.name,
      2: extendee,
      3: field.number,
      4: LABEL_NUMBERS[field.label ?? 'optional'],
      5:
        target === undefined
          ? SCALARS.get(field.type)
          : TYPE_NUMBERS[field.form === 'group' ? 'group' : target.kind],
      6: target && `.${target.fullName}`,
      7: defaultValue && writeDefault(field, defaultValue),
      8: this.#writeOptions('Field', field.options, scope),
      9: oneofIndex,
      10: jsonNameOf(field),
      17: flag(isProto3Optional(field)),
    })
  }

  #writeEnum(type: Enum): Buffer {
    const reserved = type.reserved.flat()
    return encode({
      1: type.name,
      2: type.values.map(({ name, number, options }) =>
        encode({ 1: name, 2: number, 3: this.#writeOptions('EnumValue', options, type.fullName) }),
      ),
      3: this.#writeOptions('Enum', type.options, type.fullName),
      4: reserved
        .filter((item) => typeof item !== 'string')
        .map(({ start, end }) => encode({ 1: start, 2: end })),
      5: reserved.filter((item) => typeof item === 'string'),
      6: visibilityOf(type.visibility),
    })
  }

  #writeService(service: Service, scope: string): Buffer {
    const methods = service.methods.map(({ name, input, output, options }) =>
      encode({
        1: name,
        2: `.${input.target!.fullName}`,
        3: `.${output.target!.fullName}`,
        4: this.#writeOptions('Method', options, scope),
        5: flag(input.isStream),
        6: flag(output.isStream),
      }),
    )
    return encode({
      1: service.name,
      2: methods,
      3: this.#writeOptions('Service', service.options, scope),
    })
  }
}
