/** Writes `.proto` text in the layout that Confluent's registry returns: no comments, and statements ordered by kind. */
import {
  EDITIONS,
  entryOf,
  type Enum,
  ENUM_NUMBER_MAX,
  type Extend,
  type Field,
  FIELD_NUMBER_MAX,
  findOption,
  joinName,
  jsonNameOf,
  type Message,
  messageOf,
  type MethodType,
  type Option,
  type OptionCodec,
  type OptionOwner,
  type OptionValue,
  type ProtoFile,
  quoteString,
  type Range,
  readDefault,
  type Reserved,
  type Scope,
  type Service,
  toCamelCase,
  writeDefault,
} from '@samsa/serde/protobuf-parser'

export interface TextStyle {
  /** Asks for the normal form: full names, one spelling of each value, and all but types and methods sorted. */
  readonly normalizeWith?: OptionCodec
  /** Leaves out `extend` blocks, extension ranges, and custom options other than Confluent's. */
  readonly isWithoutExtensions?: boolean
}

export function writeText(file: ProtoFile, style: TextStyle = {}): string {
  return new TextWriter(file, style).writeFile()
}

const indent = (text: string): string => text.replaceAll(/(^|\n)(?=[^\n])/g, '$1  ')
const compareText = (a: string, b: string): number => Number(a > b) - Number(a < b)
const byNumber = (a: { readonly number: number }, b: { readonly number: number }): number =>
  a.number - b.number

/** Joins statements with line breaks, and sections with empty lines. */
function joinSections(sections: readonly (readonly string[])[]): string {
  return sections
    .filter((section) => section.length > 0)
    .map((section) => section.join('\n'))
    .join('\n\n')
}

function writeBlock(head: string, ...sections: (readonly string[])[]): string {
  const body = joinSections(sections)
  return body === '' ? `${head} {}` : `${head} {\n${indent(body)}\n}`
}

function writeLines(open: string, items: readonly string[], close: string): string {
  return items.length === 0 ? open + close : `${open}\n${indent(items.join(',\n'))}\n${close}`
}

function writeValue(value: OptionValue): string {
  switch (value.kind) {
    case 'string':
      return quoteString(value.bytes)
    case 'literal':
      return value.text
    case 'list':
      return writeLines('[', value.items.map(writeValue), ']')
    case 'message':
      return writeLines(
        '{',
        value.entries.map(([name, member]) => `${name}: ${writeValue(member)}`),
        '}',
      )
  }
}

const writeOption = ({ path, value }: Option): string => `${path.join('.')} = ${writeValue(value)}`

function writeBrackets(options: readonly Option[]): string {
  if (options.length === 0) return ''
  return options.length === 1
    ? ` [${writeOption(options[0]!)}]`
    : ` ${writeLines('[', options.map(writeOption), ']')}`
}

function writeRange({ start, end }: Range, max: number): string {
  return start === end ? String(start) : `${start} to ${end === max ? 'max' : end}`
}

/** Sorts ranges, and joins those that touch. */
function mergeRanges(ranges: readonly Range[]): Range[] {
  const merged: Range[] = []
  for (const range of ranges.toSorted((a, b) => a.start - b.start)) {
    const last = merged.at(-1)
    if (last === undefined || range.start > last.end + 1) merged.push(range)
    else merged[merged.length - 1] = { start: last.start, end: Math.max(last.end, range.end) }
  }
  return merged
}

/** Returns a field's `default` and `json_name` in their normal form. */
function normalizePseudoOptions(field: Field): Option[] {
  const options: Option[] = []
  const value = findOption(field.options, 'default')
  if (value !== undefined)
    options.push({ path: ['default'], value: readDefault(field.type, writeDefault(field, value)!) })
  if (jsonNameOf(field) !== toCamelCase(field.name) && jsonNameOf(field) !== '')
    options.push({ path: ['json_name'], value: findOption(field.options, 'json_name')! })
  return options
}

/**
 * Hands out a scope's `message` statements. Some clients count map entries and groups in a record's message indexes, so
 * a message that was declared before such a field must stay before it, although Confluent's layout puts it after.
 */
class PendingMessages {
  readonly #messages: readonly Message[]
  readonly #indexes: ReadonlyMap<Message | undefined, number>
  #next = 0

  constructor(messages: readonly Message[]) {
    this.#messages = messages
    this.#indexes = new Map(messages.map((message, index) => [message, index]))
  }

  takeBefore(fields: readonly Field[]): Message[] {
    const first = fields.find(({ form }) => form !== 'plain')
    return first === undefined ? [] : this.#takeUntil(this.#indexes.get(messageOf(first))!)
  }

  takeRest(): Message[] {
    return this.#takeUntil(this.#messages.length)
  }

  #takeUntil(end: number): Message[] {
    const taken = this.#messages.slice(this.#next, end)
    this.#next = Math.max(this.#next, end)
    return taken.filter(({ form }) => form === 'plain')
  }
}

class TextWriter {
  readonly #file: ProtoFile
  readonly #codec: OptionCodec | undefined
  readonly #isNormal: boolean
  readonly #hasExtensions: boolean

  constructor(file: ProtoFile, style: TextStyle) {
    this.#file = file
    this.#codec = style.normalizeWith
    this.#isNormal = style.normalizeWith !== undefined
    this.#hasExtensions = style.isWithoutExtensions !== true
  }

  writeFile(): string {
    const file = this.#file
    const head: string[] = []
    if (file.hasSyntaxStatement || this.#isNormal)
      head.push(`${EDITIONS.has(file.syntax) ? 'edition' : 'syntax'} = "${file.syntax}";`)
    if (file.fullName !== '') head.push(`package ${file.fullName};`)
    const sorted = this.#sort(file.imports, (a, b) => compareText(a.name, b.name))
    const imports = [undefined, 'public', 'weak', 'option'].flatMap((wanted) =>
      sorted
        .filter(({ modifier }) => modifier === wanted)
        .map(
          ({ name, modifier }) => `import ${modifier ? `${modifier} ` : ''}${quoteString(name)};`,
        ),
    )
    const text = joinSections([
      head,
      imports,
      this.#writeOptions('File', file.options, file.fullName),
      this.#writeTypes(file, new PendingMessages(file.messages)),
      this.#writeExtends(file),
      file.services.map((service) => this.#writeService(service)),
    ])
    return text === '' ? '' : `${text}\n`
  }

  #sort<T>(items: readonly T[], compare: (a: T, b: T) => number): readonly T[] {
    return this.#isNormal ? items.toSorted(compare) : items
  }

  #typeNameOf({ type, target }: Field | Extend | MethodType): string {
    return this.#isNormal && target !== undefined ? `.${target.fullName}` : type
  }

  #selectOptions(owner: OptionOwner, options: readonly Option[], scope: string): readonly Option[] {
    if (!this.#hasExtensions)
      return options.filter(({ path }) => path.every((part) => !/^\((?!\.?confluent\.)/.test(part)))
    if (this.#codec === undefined) return options
    const { bytes, rest } = this.#codec.encode(owner, options, scope)
    return [...this.#codec.decode(owner, bytes), ...rest].sort((a, b) =>
      compareText(a.path.join('.'), b.path.join('.')),
    )
  }

  #writeOptions(owner: OptionOwner, options: readonly Option[], scope: string): string[] {
    return this.#selectOptions(owner, options, scope).map(
      (option) => `option ${writeOption(option)};`,
    )
  }

  #writeReserved(statements: readonly Reserved[], max: number): string[] {
    const items = statements.flat()
    const names = new Set(items.filter((item) => typeof item === 'string'))
    const selected = this.#isNormal
      ? [
          ...mergeRanges(items.filter((item) => typeof item !== 'string')),
          ...[...names].sort(),
        ].map((item) => [item])
      : statements
    const writeItem = (item: Range | string): string => {
      if (typeof item !== 'string') return writeRange(item, max)
      return EDITIONS.has(this.#file.syntax) ? item : quoteString(item)
    }
    return selected.map((statement) => `reserved ${statement.map(writeItem).join(', ')};`)
  }

  #writeTypes(scope: Scope, pending: PendingMessages): string[] {
    return [
      ...pending.takeRest().map((message) => this.#writeMessage(message)),
      ...scope.enums.map((type) => this.#writeEnum(type)),
    ]
  }

  #writeMessage(message: Message, head: string = writeHead(message)): string {
    const scope = message.fullName
    const pending = new PendingMessages(message.messages)
    const writeEarlier = (fields: readonly Field[]): string[] =>
      this.#isNormal ? [] : pending.takeBefore(fields).map((earlier) => this.#writeMessage(earlier))
    const members = Map.groupBy(this.#sort(message.fields, byNumber), ({ oneof }) => oneof)
    const fields = (members.get(undefined) ?? []).flatMap((field) => [
      ...writeEarlier([field]),
      this.#writeField(field, scope),
    ])
    const oneofs = this.#sort(message.oneofs, (a, b) =>
      byNumber(members.get(a)![0]!, members.get(b)![0]!),
    ).flatMap((oneof) => [
      ...writeEarlier(members.get(oneof)!),
      writeBlock(
        `oneof ${oneof.name}`,
        this.#writeOptions('Oneof', oneof.options, scope),
        members.get(oneof)!.map((field) => this.#writeField(field, scope)),
      ),
    ])
    return writeBlock(
      head,
      this.#writeReserved(message.reserved, FIELD_NUMBER_MAX),
      this.#writeOptions('Message', message.options, scope),
      fields,
      oneofs,
      this.#writeExtensionRanges(message),
      this.#writeTypes(message, pending),
      this.#writeExtends(message),
    )
  }

  #writeField(field: Field, scope: string): string {
    let options = this.#selectOptions('Field', field.options, scope)
    if (this.#isNormal)
      options = [
        ...normalizePseudoOptions(field),
        ...options.filter(({ path }) => !['default', 'json_name'].includes(path.join('.'))),
      ]
    const tail = `= ${field.number}${writeBrackets(options)}`
    if (field.form === 'map') {
      const [key, value] = entryOf(field)
      return `map<${key.type}, ${this.#typeNameOf(value)}> ${field.name} ${tail};`
    }
    const label = field.label === undefined ? '' : `${field.label} `
    if (field.form === 'plain') return `${label}${this.#typeNameOf(field)} ${field.name} ${tail};`
    const body = messageOf(field)!
    return this.#writeMessage(body, `${label}group ${body.name} ${tail}`)
  }

  #writeExtensionRanges({ extensionRanges, fullName }: Message): string[] {
    if (!this.#hasExtensions) return []
    const statements = this.#isNormal
      ? extensionRanges
          .flatMap(({ ranges, options }) => ranges.map((range) => ({ ranges: [range], options })))
          .sort((a, b) => a.ranges[0]!.start - b.ranges[0]!.start)
      : extensionRanges
    return statements.map(({ ranges, options }) => {
      const numbers = ranges.map((range) => writeRange(range, FIELD_NUMBER_MAX)).join(', ')
      return `extensions ${numbers}${writeBrackets(this.#selectOptions('ExtensionRange', options, fullName))};`
    })
  }

  #writeExtends(scope: Scope): string[] {
    if (!this.#hasExtensions) return []
    const groups = this.#isNormal
      ? [...Map.groupBy(scope.extends, ({ target }) => target).values()]
      : scope.extends.map((extend) => [extend])
    const blocks = groups.map((group) => ({
      type: this.#typeNameOf(group[0]!),
      fields: group.flatMap(({ fields }) => fields),
    }))
    return this.#sort(blocks, (a, b) => compareText(a.type, b.type)).map(({ type, fields }) =>
      writeBlock(
        `extend ${type}`,
        this.#sort(fields, byNumber).map((field) => this.#writeField(field, scope.fullName)),
      ),
    )
  }

  #writeEnum(type: Enum): string {
    // The first value is the default, and the first name of a number is the one in JSON, so both keep their places.
    const values = [type.values[0]!, ...this.#sort(type.values.slice(1), byNumber)].map(
      ({ name, number, options }) =>
        `${name} = ${number}${writeBrackets(this.#selectOptions('EnumValue', options, type.fullName))};`,
    )
    return writeBlock(writeHead(type), this.#writeReserved(type.reserved, ENUM_NUMBER_MAX), [
      ...this.#writeOptions('Enum', type.options, type.fullName),
      ...values,
    ])
  }

  #writeService(service: Service): string {
    const scope = joinName(this.#file.fullName, service.name)
    const writeSide = (side: MethodType): string =>
      `(${side.isStream ? 'stream ' : ''}${this.#typeNameOf(side)})`
    const methods = service.methods.map(({ name, input, output, options }) => {
      const head = `rpc ${name}${writeSide(input)} returns ${writeSide(output)}`
      const statements = this.#writeOptions('Method', options, scope)
      return statements.length === 0 ? `${head};` : writeBlock(head, statements)
    })
    return writeBlock(
      `service ${service.name}`,
      this.#writeOptions('Service', service.options, scope),
      methods,
    )
  }
}

function writeHead({ visibility, kind, name }: Message | Enum): string {
  return `${visibility === undefined ? '' : `${visibility} `}${kind} ${name}`
}
