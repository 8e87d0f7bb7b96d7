/** Reads `.proto` text, without looking up the names in it. */
import type { StepBudget } from '../schema-limits.ts'
import {
  createEnum,
  createField,
  createFile,
  createMessage,
  EDITIONS,
  type Enum,
  ENUM_NUMBER_MAX,
  type Field,
  FIELD_NUMBER_MAX,
  hasVisibility,
  isMapKeyType,
  type Message,
  MESSAGE_DEPTH_MAX,
  type MethodType,
  type Oneof,
  type Option,
  type ProtoFile,
  type Range,
  type Reserved,
  type Scope,
  type Service,
  toEntryName,
} from './model.ts'
import { parseBracketOptions, parseOption } from './parse-options.ts'
import { Tokens } from './tokens.ts'

/** After an error, `file` has the statements before it. */
export function parseText(
  text: string,
  budget: StepBudget,
  isLenient: boolean,
  file: ProtoFile = createFile(),
): ProtoFile {
  return new Parser(new Tokens(text, budget, isLenient), file).parseFile()
}

class Parser {
  readonly #tokens: Tokens
  readonly #file: ProtoFile
  #depth = 0

  constructor(tokens: Tokens, file: ProtoFile) {
    this.#file = file
    this.#tokens = tokens
  }

  parseFile(): ProtoFile {
    const tokens = this.#tokens
    const file = this.#file
    this.#parseSyntax()
    while (tokens.kind !== 'end') {
      if (tokens.skip(';') || this.#parseOption(file.options) || this.#parseDeclaration(file))
        continue
      if (tokens.skip('service')) file.services.push(this.#parseService())
      else if (tokens.skip('import')) {
        const modifier = tokens.skipOneOf('public', 'weak', 'option')
        file.imports.push({ name: tokens.readString().toString(), modifier })
        tokens.expect(';')
      } else if (tokens.text === 'package') {
        if (file.fullName !== '') tokens.fail('a file can have only one package')
        tokens.next()
        if (tokens.kind !== 'word') tokens.failExpecting('a package name')
        file.fullName = tokens.readDottedName('a package name')
        tokens.expect(';')
      } else if (tokens.isLenient && /^(?:syntax|edition)$/.test(tokens.text)) this.#parseSyntax()
      else tokens.failExpecting('message, enum, service, extend, import, package or option')
    }
    return file
  }

  #parseSyntax(): void {
    const tokens = this.#tokens
    const keyword = tokens.skipOneOf('syntax', 'edition')
    if (keyword === undefined) return
    tokens.expect('=')
    const known = keyword === 'syntax' ? ['proto2', 'proto3'] : [...EDITIONS.keys()]
    const syntax = tokens.kind === 'string' ? tokens.readString().toString() : ''
    if (!known.includes(syntax))
      tokens.fail(`expected ${known.map((each) => `"${each}"`).join(' or ')} as the ${keyword}`)
    this.#file.syntax = syntax
    this.#file.hasSyntaxStatement = true
    tokens.expect(';')
  }

  /** Reads the statements between braces. `parseStatement` gets all but the options. */
  #parseBlock(options: Option[] | undefined, parseStatement: () => void): void {
    const tokens = this.#tokens
    tokens.expect('{')
    while (!tokens.skip('}')) {
      if (tokens.kind === 'end') tokens.failExpecting("'}'")
      if (!tokens.skip(';') && (options === undefined || !this.#parseOption(options)))
        parseStatement()
    }
  }

  #parseOption(into: Option[]): boolean {
    if (this.#tokens.isLenient && this.#tokens.isFollowedBy('=')) return false
    if (!this.#tokens.skip('option')) return false
    parseOption(this.#tokens, into)
    this.#tokens.expect(';')
    return true
  }

  /** Reads a message, an enum or an `extend` block, if one follows. */
  #parseDeclaration(scope: Scope): boolean {
    const tokens = this.#tokens
    const visibility = hasVisibility(this.#file) ? tokens.skipOneOf('local', 'export') : undefined
    if (tokens.skip('message')) {
      const message = createMessage(this.#file, tokens.readWord('a message name'))
      message.visibility = visibility
      this.#parseMessageBody(scope, message)
    } else if (tokens.skip('enum')) scope.enums.push({ ...this.#parseEnum(), visibility })
    else if (visibility !== undefined) tokens.failExpecting('message or enum')
    else if (tokens.skip('extend')) {
      const fields: Field[] = []
      scope.extends.push({
        type: tokens.readDottedName('a message name'),
        fields,
        target: undefined,
      })
      this.#parseBlock(undefined, () =>
        fields.push({ ...this.#parseField(scope), isExtension: true }),
      )
    } else return false
    return true
  }

  #parseMessageBody(scope: Scope, message: Message): void {
    const tokens = this.#tokens
    if (++this.#depth > MESSAGE_DEPTH_MAX)
      tokens.fail(`messages are nested more than ${MESSAGE_DEPTH_MAX} deep`)
    scope.messages.push(message)
    this.#parseBlock(message.options, () => {
      if (this.#parseDeclaration(message)) return
      if (tokens.skip('reserved')) message.reserved.push(this.#parseReserved(FIELD_NUMBER_MAX))
      else if (tokens.skip('oneof')) this.#parseOneof(message)
      else if (tokens.skip('extensions')) {
        const ranges: Range[] = []
        const options: Option[] = []
        do ranges.push(this.#parseRange(FIELD_NUMBER_MAX))
        while (tokens.skip(','))
        const start = tokens.position
        parseBracketOptions(tokens, options)
        // A descriptor repeats the options for each range.
        tokens.budget.spend(ranges.length * (tokens.position - start))
        tokens.expect(';')
        message.extensionRanges.push({ ranges, options })
      } else message.fields.push(this.#parseField(message))
    })
    this.#depth--
  }

  #parseOneof(message: Message): void {
    const oneof: Oneof = { name: this.#tokens.readWord('a oneof name'), options: [] }
    message.oneofs.push(oneof)
    this.#parseBlock(oneof.options, () => {
      const field = this.#parseField(message)
      // Some releases of Confluent's registry stored proto3's `optional` inside a oneof.
      if (
        field.label === 'optional' &&
        !/^(?:option|optional|required|repeated)\b/.test(field.type)
      )
        field.label = undefined
      message.fields.push({ ...field, oneof })
    })
  }

  #parseField(scope: Scope): Field {
    const tokens = this.#tokens
    const label = tokens.skipOneOf('optional', 'required', 'repeated')
    if (tokens.text === 'map' && tokens.isFollowedBy('<')) {
      if (label !== undefined) tokens.fail(`a map cannot be ${label}`)
      return this.#parseMap(scope)
    }
    const type = tokens.readDottedName('a field type')
    const field = { ...this.#parseFieldAfterType(type), label }
    if (type !== 'group' || (tokens.isLenient && tokens.text === ';')) {
      if (tokens.isLenient && tokens.text === '{')
        this.#parseBlock(field.options, () => tokens.failExpecting("option or '}'"))
      else tokens.expect(';')
      return field
    }
    if (!tokens.isLenient && !/^[A-Z]/.test(field.name))
      tokens.fail(`the name of group ${field.name} must begin with a capital letter`)
    this.#parseMessageBody(scope, createMessage(this.#file, field.name, 'group'))
    return { ...field, name: field.name.toLowerCase(), type: field.name, form: 'group' }
  }

  #parseFieldAfterType(type: string): Field {
    const tokens = this.#tokens
    const name = tokens.readWord('a field name')
    tokens.expect('=')
    const field = createField(this.#file, type, name, tokens.readInteger())
    parseBracketOptions(tokens, field.options)
    return field
  }

  #parseMap(scope: Scope): Field {
    const tokens = this.#tokens
    tokens.expect('map')
    tokens.expect('<')
    if (!isMapKeyType(tokens.text))
      tokens.failExpecting('an integer type, bool or string as the key of a map')
    const key = createField(this.#file, tokens.next(), 'key', 1)
    tokens.expect(',')
    const value = createField(this.#file, tokens.readDottedName('a value type'), 'value', 2)
    tokens.expect('>')
    const field = this.#parseFieldAfterType('')
    tokens.expect(';')
    const entry = createMessage(this.#file, toEntryName(field.name), 'map')
    entry.fields.push(key, value)
    entry.options.push({ path: ['map_entry'], value: { kind: 'literal', text: 'true' } })
    scope.messages.push(entry)
    return { ...field, type: entry.name, target: entry, label: 'repeated', form: 'map' }
  }

  #parseRange(max: number): Range {
    const tokens = this.#tokens
    const start = tokens.readInteger()
    if (!tokens.skip('to')) return { start, end: start }
    return { start, end: tokens.skip('max') ? max : tokens.readInteger() }
  }

  #parseReserved(max: number): Reserved {
    const tokens = this.#tokens
    const items: (Range | string)[] = []
    do {
      if (tokens.kind === 'string') items.push(tokens.readString().toString())
      else if (tokens.kind === 'word' && EDITIONS.has(this.#file.syntax)) items.push(tokens.next())
      else items.push(this.#parseRange(max))
    } while (tokens.skip(','))
    if (tokens.isLenient) parseBracketOptions(tokens, [])
    tokens.expect(';')
    return items
  }

  #parseEnum(): Enum {
    const tokens = this.#tokens
    const type = createEnum(this.#file, tokens.readWord('an enum name'))
    this.#parseBlock(type.options, () => {
      if (tokens.skip('reserved')) {
        type.reserved.push(this.#parseReserved(ENUM_NUMBER_MAX))
        return
      }
      const name = tokens.readWord('the name of an enum value')
      const options: Option[] = []
      tokens.expect('=')
      type.values.push({ name, number: tokens.readInteger(), options })
      parseBracketOptions(tokens, options)
      tokens.expect(';')
    })
    return type
  }

  #parseService(): Service {
    const tokens = this.#tokens
    const service: Service = { name: tokens.readWord('a service name'), methods: [], options: [] }
    this.#parseBlock(service.options, () => {
      tokens.expect('rpc')
      const name = tokens.readWord('a method name')
      const input = this.#parseMethodType()
      const options: Option[] = []
      tokens.expect('returns')
      service.methods.push({ name, input, output: this.#parseMethodType(), options })
      if (!tokens.skip(';')) this.#parseBlock(options, () => tokens.failExpecting("option or '}'"))
    })
    return service
  }

  #parseMethodType(): MethodType {
    const tokens = this.#tokens
    tokens.expect('(')
    const isStream = tokens.skip('stream')
    const type = tokens.readDottedName('a message name')
    tokens.expect(')')
    return { type, isStream, target: undefined }
  }
}
