/**
 * A `.proto` file, read from its text or from a FileDescriptorProto. As in a descriptor, the entry of a map and the body
 * of a group are nested messages. `fullName` and `target` are empty until `Symbols` has seen the file.
 */

/** The deepest nesting of messages that protoc reads. */
export const MESSAGE_DEPTH_MAX = 32
/** The deepest nesting of an option, counting the parts of its name and the messages in its value. */
export const OPTION_DEPTH_MAX = 64
export const FIELD_NUMBER_MAX: number = 2 ** 29 - 1
export const ENUM_NUMBER_MAX: number = 2 ** 31 - 1

/** The supported editions, with their numbers in descriptor.proto. */
export const EDITIONS: ReadonlyMap<string, number> = new Map([
  ['2023', 1000],
  ['2024', 1001],
  ['2026', 1002],
])

/** The scalar types, with their numbers in FieldDescriptorProto.Type. */
export const SCALARS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    double: 1,
    float: 2,
    int64: 3,
    uint64: 4,
    int32: 5,
    fixed64: 6,
    fixed32: 7,
    bool: 8,
    string: 9,
    bytes: 12,
    uint32: 13,
    sfixed32: 15,
    sfixed64: 16,
    sint32: 17,
    sint64: 18,
  }),
)

export type OptionValue =
  | { readonly kind: 'string'; readonly bytes: Buffer }
  /** A number, a boolean or the name of an enum value. */
  | { readonly kind: 'literal'; readonly text: string }
  | { readonly kind: 'list'; readonly items: readonly OptionValue[] }
  /** The name of an extension is in square brackets. */
  | { readonly kind: 'message'; readonly entries: readonly (readonly [string, OptionValue])[] }

export interface Option {
  /** The parts of the name. An extension is in parentheses: `['(my.rule)', 'min']`. */
  readonly path: readonly string[]
  readonly value: OptionValue
}

/** What an option is attached to. `google.protobuf.${OptionOwner}Options` declares its options. */
export type OptionOwner =
  | 'File'
  | 'Message'
  | 'Field'
  | 'Oneof'
  | 'Enum'
  | 'EnumValue'
  | 'Service'
  | 'Method'
  | 'ExtensionRange'

/** Includes both ends. */
export interface Range {
  readonly start: number
  readonly end: number
}

/** The numbers and names of one `reserved` statement. */
export type Reserved = readonly (Range | string)[]

export type Label = 'optional' | 'required' | 'repeated'
export type Visibility = 'local' | 'export'

export interface Scope {
  fullName: string
  readonly messages: Message[]
  readonly enums: Enum[]
  readonly extends: Extend[]
  readonly options: Option[]
}

/** The `fullName` of a file is its package. */
export interface ProtoFile extends Scope {
  /** `proto2`, `proto3` or an edition. */
  syntax: string
  hasSyntaxStatement: boolean
  readonly imports: Import[]
  readonly services: Service[]
}

export interface Import {
  readonly name: string
  readonly modifier: 'public' | 'weak' | 'option' | undefined
  /** Set when the import is loaded. */
  file?: ProtoFile
}

export interface Message extends Scope {
  readonly kind: 'message'
  readonly name: string
  readonly file: ProtoFile
  /** Includes the fields of oneofs. */
  readonly fields: Field[]
  /** Leaves out the oneofs that a descriptor has for proto3's `optional`. */
  readonly oneofs: Oneof[]
  readonly reserved: Reserved[]
  readonly extensionRanges: { readonly ranges: readonly Range[]; readonly options: Option[] }[]
  /** A map entry and a group have no `message` statement, because their field declares them. */
  form: Form
  /** Whether the text has a `message` statement for this map entry, as some registries store it. */
  isDeclaredEntry?: boolean
  visibility: Visibility | undefined
}

export type Form = 'plain' | 'map' | 'group'

export interface Field {
  readonly name: string
  readonly file: ProtoFile
  readonly number: number
  /** Includes `default` and `json_name`. */
  readonly options: Option[]
  fullName: string
  /** As written, except that a map is `repeated`. */
  label: Label | undefined
  /** A scalar type, or the name of a message or enum as written. */
  type: string
  target: Message | Enum | undefined
  form: Form
  oneof: Oneof | undefined
  isExtension: boolean
}

export interface Oneof {
  readonly name: string
  readonly options: Option[]
}

export interface Extend {
  readonly type: string
  readonly fields: Field[]
  target: Message | undefined
}

export interface Enum {
  readonly kind: 'enum'
  readonly name: string
  readonly file: ProtoFile
  readonly values: { readonly name: string; readonly number: number; readonly options: Option[] }[]
  readonly reserved: Reserved[]
  readonly options: Option[]
  fullName: string
  visibility: Visibility | undefined
}

export interface Service {
  readonly name: string
  readonly methods: Method[]
  readonly options: Option[]
}

export interface Method {
  readonly name: string
  readonly input: MethodType
  readonly output: MethodType
  readonly options: Option[]
}

export interface MethodType {
  readonly type: string
  readonly isStream: boolean
  target: Message | undefined
}

function createScope(): Scope {
  return { fullName: '', messages: [], enums: [], extends: [], options: [] }
}

export function createFile(): ProtoFile {
  return {
    ...createScope(),
    syntax: 'proto2',
    hasSyntaxStatement: false,
    imports: [],
    services: [],
  }
}

export function createMessage(file: ProtoFile, name: string, form: Form = 'plain'): Message {
  return {
    ...createScope(),
    kind: 'message',
    name,
    file,
    fields: [],
    oneofs: [],
    reserved: [],
    extensionRanges: [],
    form,
    visibility: undefined,
  }
}

export function createEnum(file: ProtoFile, name: string): Enum {
  return {
    kind: 'enum',
    name,
    file,
    values: [],
    reserved: [],
    options: [],
    fullName: '',
    visibility: undefined,
  }
}

export function createField(file: ProtoFile, type: string, name: string, number: number): Field {
  return {
    name,
    file,
    number,
    options: [],
    fullName: '',
    label: undefined,
    type,
    target: undefined,
    form: 'plain',
    oneof: undefined,
    isExtension: false,
  }
}

export function joinName(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`
}

/** Returns the name of a type without its package. */
export function localNameOf(type: Message | Enum): string {
  return type.file.fullName === ''
    ? type.fullName
    : type.fullName.slice(type.file.fullName.length + 1)
}

/** Lists the messages in a scope at any depth, each before those nested in it. */
export function listMessages(scope: Scope): Message[] {
  return scope.messages.flatMap((message) => [message, ...listMessages(message)])
}

export function messageOf(field: Field): Message | undefined {
  return field.target?.kind === 'message' ? field.target : undefined
}

/** Returns the key and value fields of a map field. */
export function entryOf(field: Field): readonly [key: Field, value: Field] {
  const { fields } = messageOf(field)!
  return [fields[0]!, fields[1]!]
}

export function findOption(options: readonly Option[], name: string): OptionValue | undefined {
  return options.findLast(({ path }) => path.length === 1 && path[0] === name)?.value
}

export function literalOf(value: OptionValue | undefined): string | undefined {
  return value?.kind === 'literal' ? value.text : undefined
}

/** Lists the values that options give to a member of the option `name`, as `name.member = X` or `name = { member: X }`. */
export function listOptionMembers(
  options: readonly Option[],
  name: string,
  member: string,
): OptionValue[] {
  const values: OptionValue[] = []
  for (const { path, value } of options) {
    if (path[0]!.replace('(.', '(') !== name) continue
    if (path[1] === member) values.push(value)
    else if (path.length === 1 && value.kind === 'message')
      for (const [key, each] of value.entries) if (key === member) values.push(each)
  }
  return values.flatMap((value) => (value.kind === 'list' ? value.items : [value]))
}

function findFeature(options: readonly Option[], name: string): string | undefined {
  return literalOf(listOptionMembers(options, 'features', name)[0])
}

/** Returns a feature of a field or an enum, which inherits it from its file. */
function featureOf({ options, file }: Field | Enum, name: string): string | undefined {
  return findFeature(options, name) ?? findFeature(file.options, name)
}

/** Whether a file may use `local`, `export` and `import option`, which edition 2024 added. */
export function hasVisibility({ syntax }: ProtoFile): boolean {
  return Number(syntax) >= 2024
}

/** Returns the file that has the messages of a schema's records. Confluent lets a public import supply them. */
export function recordFileOf(file: ProtoFile): ProtoFile {
  if (file.messages.length > 0) return file
  return file.imports.find(({ modifier }) => modifier === 'public')?.file ?? file
}

/** Whether a reader can tell an unset field from one that is set to its default. */
export function hasPresence(field: Field): boolean {
  if (field.label !== undefined) return field.label !== 'repeated'
  if (field.isExtension || field.oneof !== undefined || messageOf(field) !== undefined) return true
  return field.file.syntax !== 'proto3' && featureOf(field, 'field_presence') !== 'IMPLICIT'
}

/** Whether the elements of a repeated field of numbers are written after one tag. */
export function isPacked(field: Field): boolean {
  const option = literalOf(findOption(field.options, 'packed'))
  if (option !== undefined) return option === 'true'
  return (
    field.file.syntax !== 'proto2' && featureOf(field, 'repeated_field_encoding') !== 'EXPANDED'
  )
}

export function requiresUtf8(field: Field): boolean {
  return field.file.syntax !== 'proto2' && featureOf(field, 'utf8_validation') !== 'NONE'
}

export function isRequired(field: Field): boolean {
  return (
    field.label === 'required' || findFeature(field.options, 'field_presence') === 'LEGACY_REQUIRED'
  )
}

/** Whether a field's message is written between a start and an end tag, instead of after its length. */
export function isDelimited(field: Field): boolean {
  if (field.form !== 'plain') return field.form === 'group'
  if (messageOf(field) === undefined || !EDITIONS.has(field.file.syntax)) return false
  return featureOf(field, 'message_encoding') === 'DELIMITED'
}

/** Whether a field of this enum can hold numbers that have no name. */
export function isOpen(type: Enum): boolean {
  if (!EDITIONS.has(type.file.syntax)) return type.file.syntax === 'proto3'
  return featureOf(type, 'enum_type') !== 'CLOSED'
}

export function toCamelCase(name: string): string {
  return name.replaceAll(/_+(.?)/g, (_, letter: string) => letter.toUpperCase())
}

export function toEntryName(fieldName: string): string {
  return `${toCamelCase(`_${fieldName}`)}Entry`
}

export function jsonNameOf(field: Field): string {
  const option = findOption(field.options, 'json_name')
  return option?.kind === 'string' ? option.bytes.toString() : toCamelCase(field.name)
}

/** Returns the key of a field in Protobuf's JSON mapping. */
export function jsonKeyOf(field: Field): string {
  return field.isExtension ? `[${field.fullName}]` : jsonNameOf(field) || toCamelCase(field.name)
}

export function isMapKeyType(type: string): boolean {
  return SCALARS.has(type) && type !== 'float' && type !== 'double' && type !== 'bytes'
}
