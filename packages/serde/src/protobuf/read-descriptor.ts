/** Reads a FileDescriptorProto. The field numbers are those of google/protobuf/descriptor.proto. */
import { Buffer } from 'node:buffer'
import type { StepBudget } from '../schema-limits.ts'
import { readDefault } from './literals.ts'
import {
  createEnum,
  createField,
  createFile,
  createMessage,
  EDITIONS,
  hasVisibility,
  type Enum,
  type Field,
  FIELD_NUMBER_MAX,
  type Label,
  type Message,
  MESSAGE_DEPTH_MAX,
  type MethodType,
  type Oneof,
  type Option,
  type OptionOwner,
  type ProtoFile,
  type Range,
  SCALARS,
  type Scope,
  type Service,
  toCamelCase,
  type Visibility,
} from './model.ts'
import {
  failDescriptor,
  LENGTH_PREFIXED,
  readFields,
  VARINT,
  WireReader,
  type WireValue,
} from './wire.ts'

/** Options in binary form. They can be decoded into `into` only after the file's imports are known. */
export interface EncodedOptions {
  readonly owner: OptionOwner
  readonly bytes: Buffer
  readonly into: Option[]
}

const TYPE_GROUP = 10
const LABELS: readonly (Label | undefined)[] = [undefined, 'optional', 'required', 'repeated']
const VISIBILITIES: readonly (Visibility | undefined)[] = [undefined, 'local', 'export']
const SCALAR_NAMES: ReadonlyMap<number, string> = new Map(
  [...SCALARS].map(([name, number]) => [number, name]),
)

/** One message of a descriptor, with its fields by number. */
class Part {
  readonly #fields: ReadonlyMap<number, readonly WireValue[]>
  readonly #budget: StepBudget

  constructor(bytes: Buffer, budget: StepBudget) {
    this.#fields = readFields(bytes, budget)
    this.#budget = budget
  }

  buffers(number: number): Buffer[] {
    return (this.#fields.get(number) ?? []).map(({ wireType, data }) =>
      wireType === LENGTH_PREFIXED
        ? (data as Buffer)
        : failDescriptor(`field ${number} has the wrong wire type`),
    )
  }

  parts(number: number): Part[] {
    return this.buffers(number).map((bytes) => new Part(bytes, this.#budget))
  }

  text(number: number): string {
    return this.buffers(number).at(-1)?.toString() ?? ''
  }

  /** Returns a name that is safe to write into `.proto` text. */
  name(number: number, isDotted: boolean = false): string {
    const name = this.text(number)
    const words = isDotted ? name.replace(/^\./, '').split('.') : [name]
    if (words.every((word) => /^[A-Za-z_]\w*$/.test(word))) return name
    failDescriptor(`${JSON.stringify(name.slice(0, 40))} is not a valid name`)
  }

  integers(number: number): number[] {
    const integers: number[] = []
    const add = ({ data }: WireValue): number =>
      integers.push(Number(BigInt.asIntN(32, data as bigint)))
    for (const value of this.#fields.get(number) ?? []) {
      if (value.wireType === VARINT) add(value)
      else if (value.wireType !== LENGTH_PREFIXED)
        failDescriptor(`field ${number} has the wrong wire type`)
      else
        for (const reader = new WireReader(value.data as Buffer, this.#budget); !reader.isAtEnd;)
          add(reader.readValue(VARINT))
    }
    return integers
  }

  integer(number: number): number {
    return this.integers(number).at(-1) ?? 0
  }
}

export function readDescriptor(
  bytes: Buffer,
  budget: StepBudget,
): { readonly file: ProtoFile; readonly encoded: readonly EncodedOptions[] } {
  const reader = new DescriptorReader()
  reader.readFile(new Part(bytes, budget))
  return reader
}

/** The end of a message's range is exclusive in a descriptor, and beyond the largest field number in a message set. */
function readMessageRange(part: Part): Range {
  return { start: part.integer(1), end: Math.min(part.integer(2) - 1, FIELD_NUMBER_MAX) }
}

function readMethodType(part: Part, type: number, streaming: number): MethodType {
  return { type: part.name(type, true), isStream: part.integer(streaming) !== 0, target: undefined }
}

class DescriptorReader {
  readonly file: ProtoFile = createFile()
  readonly encoded: EncodedOptions[] = []

  readFile(part: Part): void {
    const { file } = this
    const syntax = part.text(12) || 'proto2'
    const edition = [...EDITIONS].find(([, number]) => number === part.integer(14))?.[0]
    if (syntax === 'editions' ? edition === undefined : syntax !== 'proto2' && syntax !== 'proto3')
      failDescriptor(`use proto2, proto3, or edition ${[...EDITIONS.keys()].join(' or ')}`)
    file.syntax = syntax === 'editions' ? edition! : syntax
    file.hasSyntaxStatement = true
    if (part.text(2) !== '') file.fullName = part.name(2, true).replace(/^\./, '')
    const [publics, weaks] = [new Set(part.integers(10)), new Set(part.integers(11))]
    for (const [index, name] of part.buffers(3).entries()) {
      const weak = weaks.has(index) ? 'weak' : undefined
      file.imports.push({ name: name.toString(), modifier: publics.has(index) ? 'public' : weak })
    }
    for (const name of part.buffers(15))
      file.imports.push({ name: name.toString(), modifier: 'option' })
    for (const each of part.parts(4)) file.messages.push(this.#readMessage(each, 1))
    for (const each of part.parts(5)) file.enums.push(this.#readEnum(each))
    for (const each of part.parts(6)) file.services.push(this.#readService(each))
    this.#readExtensions(part.parts(7), file)
    this.#readOptions(part, 8, 'File', file.options)
    if ([1, 2, 3, 4, 5, 6, 7, 8, 12].every((number) => part.buffers(number).length === 0))
      failDescriptor('it declares nothing')
  }

  #readOptions(part: Part, number: number, owner: OptionOwner, into: Option[] = []): Option[] {
    const bytes = Buffer.concat(part.buffers(number))
    if (bytes.length > 0) this.encoded.push({ owner, bytes, into })
    return into
  }

  #readVisibility(part: Part, number: number): Visibility | undefined {
    return hasVisibility(this.file) ? VISIBILITIES[part.integer(number)] : undefined
  }

  #readMessage(part: Part, depth: number): Message {
    // A map in the deepest message has its entry one level below.
    if (depth > MESSAGE_DEPTH_MAX + 1)
      failDescriptor(`messages are nested more than ${MESSAGE_DEPTH_MAX} deep`)
    const message = createMessage(this.file, part.name(1))
    const oneofs = part
      .parts(8)
      .map((each): Oneof => ({ name: each.name(1), options: this.#readOptions(each, 2, 'Oneof') }))
    for (const each of part.parts(2)) {
      const index = each.integer(17) === 0 ? each.integers(9).at(-1) : undefined
      const field = this.#readField(each)
      if (index !== undefined) {
        field.oneof =
          oneofs[index] ?? failDescriptor(`field ${field.name} is in a oneof that does not exist`)
        if (field.label === 'optional') field.label = undefined
      }
      message.fields.push(field)
    }
    const used = new Set(message.fields.map(({ oneof }) => oneof))
    for (const oneof of oneofs) if (used.has(oneof)) message.oneofs.push(oneof)
    for (const each of part.parts(3)) message.messages.push(this.#readMessage(each, depth + 1))
    for (const each of part.parts(4)) message.enums.push(this.#readEnum(each))
    for (const each of part.parts(5))
      message.extensionRanges.push({
        ranges: [readMessageRange(each)],
        options: this.#readOptions(each, 3, 'ExtensionRange'),
      })
    this.#readExtensions(part.parts(6), message)
    this.#readOptions(part, 7, 'Message', message.options)
    for (const each of part.parts(9)) message.reserved.push([readMessageRange(each)])
    for (const name of part.buffers(10)) message.reserved.push([name.toString()])
    message.visibility = this.#readVisibility(part, 11)
    return message
  }

  #readField(part: Part): Field {
    const { syntax } = this.file
    const typeNumber = part.integer(5)
    const type = SCALAR_NAMES.get(typeNumber) ?? part.name(6, true)
    const field = createField(this.file, type, part.name(1), part.integer(3))
    field.label = LABELS[part.integer(4)] ?? 'optional'
    const isOptionalWritten = syntax === 'proto2' || (syntax === 'proto3' && part.integer(17) !== 0)
    if (field.label === 'optional' && !isOptionalWritten) field.label = undefined
    if (typeNumber === TYPE_GROUP && !EDITIONS.has(syntax)) field.form = 'group'
    const defaultValue = part.buffers(7).at(-1)
    // Some generators write an empty default for every field.
    const isEmptyAllowed =
      syntax !== 'proto3' && field.label !== 'repeated' && (type === 'string' || type === 'bytes')
    if (defaultValue !== undefined && (defaultValue.length > 0 || isEmptyAllowed))
      field.options.push({ path: ['default'], value: readDefault(type, defaultValue) })
    const jsonName = part.text(10)
    if (jsonName !== '' && jsonName !== toCamelCase(field.name))
      field.options.push({
        path: ['json_name'],
        value: { kind: 'string', bytes: Buffer.from(jsonName) },
      })
    this.#readOptions(part, 8, 'Field', field.options)
    return field
  }

  #readExtensions(parts: readonly Part[], scope: Scope): void {
    for (const part of parts) {
      const type = part.name(2, true)
      if (scope.extends.at(-1)?.type !== type)
        scope.extends.push({ type, fields: [], target: undefined })
      scope.extends.at(-1)!.fields.push({ ...this.#readField(part), isExtension: true })
    }
  }

  #readEnum(part: Part): Enum {
    const type = createEnum(this.file, part.name(1))
    for (const each of part.parts(2))
      type.values.push({
        name: each.name(1),
        number: each.integer(2),
        options: this.#readOptions(each, 3, 'EnumValue'),
      })
    this.#readOptions(part, 3, 'Enum', type.options)
    for (const each of part.parts(4))
      type.reserved.push([{ start: each.integer(1), end: each.integer(2) }])
    for (const name of part.buffers(5)) type.reserved.push([name.toString()])
    type.visibility = this.#readVisibility(part, 6)
    return type
  }

  #readService(part: Part): Service {
    const methods = part.parts(2).map((each) => ({
      name: each.name(1),
      input: readMethodType(each, 2, 5),
      output: readMethodType(each, 3, 6),
      options: this.#readOptions(each, 4, 'Method'),
    }))
    return { name: part.name(1), methods, options: this.#readOptions(part, 3, 'Service') }
  }
}
