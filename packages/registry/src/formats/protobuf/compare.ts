/**
 * Lists why a reader's schema cannot read a writer's data, by Confluent's rules. Messages are matched by name and fields
 * by number. Services, options, enum values and the order of messages are not compared.
 */
import { type Json, stringifyJson } from '@samsa/serde'
import {
  entryOf,
  type Field,
  isDelimited,
  isRequired,
  joinName,
  type LoadedFile,
  localNameOf,
  type Message,
  messageOf,
  type Oneof,
  type Scope,
} from '@samsa/serde/protobuf-parser'
import type { CompareOptions, Incompatibility } from '../parsed-schema.ts'
import { countSteps, ExampleBuilder, type Member } from './examples.ts'

/** The most fields between a record's message and an incompatibility that a location names. */
const ROUTE_LENGTH_MAX = 32

/** A writer's message, with the reader's message that reads it. */
interface Pair {
  readonly writer: Message
  readonly reader: Message
  /** Confluent's path, such as `#/Order/Item`. */
  readonly path: string
  /** The user's path, such as `Order.items[]`. */
  readonly name: string
  /** The writer's field that holds this message. Undefined if the message is a whole record. */
  readonly via: { readonly pair: Pair; readonly field: Field } | undefined
  readonly depth: number
}

interface Finding extends Omit<Incompatibility, 'path' | 'field' | 'example'> {
  /** Returns the members of the pair's message that the reader rejects or misreads. */
  readonly members?: ((examples: ExampleBuilder) => readonly Member[] | undefined) | undefined
}

export function compareFiles(
  reader: LoadedFile,
  writer: LoadedFile,
  options: CompareOptions,
): Incompatibility[] {
  return new Comparison(reader, writer, options).run()
}

/** Returns the same text for scalar and enum types that read each other's bytes. */
function scalarKindOf({ type, target }: Field): string {
  if (target !== undefined || /^(?:u?int|bool)/.test(type)) return 'varint'
  if (type.startsWith('sint')) return 'zigzag'
  return type === 'bytes' ? 'string' : type.replace('sfixed', 'fixed')
}

function kindOf(field: Field, isInMap: boolean): string {
  if (field.form === 'map') return 'map'
  if (messageOf(field) === undefined) return 'scalar'
  return !isInMap && isDelimited(field) ? 'group' : 'message'
}

/** Returns the error type for a field whose type has changed, without looking into messages. */
function findTypeChange(
  writer: Field,
  reader: Field,
  isInMap: boolean = false,
): string | undefined {
  const kind = kindOf(writer, isInMap)
  if (kind !== kindOf(reader, isInMap)) return 'FIELD_KIND_CHANGED'
  if (kind === 'scalar')
    return scalarKindOf(writer) === scalarKindOf(reader) ? undefined : 'FIELD_SCALAR_KIND_CHANGED'
  if (kind !== 'map')
    return localNameOf(writer.target!) === localNameOf(reader.target!)
      ? undefined
      : 'FIELD_NAMED_TYPE_CHANGED'
  const [written, read] = [entryOf(writer), entryOf(reader)]
  return findTypeChange(written[0], read[0], true) ?? findTypeChange(written[1], read[1], true)
}

const elementOf = (field: Field): Field => (field.form === 'map' ? entryOf(field)[1] : field)
const typeNameOf = ({ type, target }: Field): string =>
  target === undefined ? type : localNameOf(target)
const describeLabel = (field: Field): string =>
  field.label === 'repeated' ? 'repeated' : 'singular'

function describeType(field: Field): string {
  if (field.form === 'map') return `map<${entryOf(field).map(typeNameOf).join(', ')}>`
  return `${isDelimited(field) ? 'group ' : ''}${typeNameOf(field)}`
}

function listNames(fields: readonly Field[]): string {
  const names = fields.slice(0, 5).map(({ name }) => name)
  const last = fields.length > 5 ? `${fields.length - 5} more` : names.pop()!
  return names.length === 0 ? last : `${names.join(', ')} and ${last}`
}

/** Returns a value of a field whose type has changed. Some changes are refused although every value can be read. */
function findMisreadElement(
  writer: Field,
  reader: Field,
  examples: ExampleBuilder,
): Json | undefined {
  if (writer.form === 'map' && reader.form === 'map') {
    const [written, read] = [entryOf(writer), entryOf(reader)]
    const isKeyChanged = findTypeChange(written[0], read[0]) !== undefined
    return isKeyChanged
      ? examples.buildElement(writer)
      : findMisreadElement(written[1], read[1], examples)
  }
  const [written, read] = [messageOf(writer), messageOf(reader)]
  if (written === undefined) {
    // Zero has the same bytes in both varint encodings.
    const isZeroOnly =
      writer.target?.kind === 'enum' && writer.target.values.every(({ number }) => number === 0)
    return isZeroOnly && reader.type.startsWith('sint') ? undefined : examples.buildElement(writer)
  }
  if (isDelimited(writer) !== isDelimited(reader)) return examples.buildElement(writer)
  if (read === undefined)
    return scalarKindOf(reader) === 'string' ? undefined : examples.buildElement(writer)
  const readByNumber = new Map(read.fields.map((field) => [field.number, field]))
  const lost = written.fields.find((field) => {
    const other = readByNumber.get(field.number)
    if (other === undefined) return true
    return (
      field.target === undefined &&
      messageOf(other) === undefined &&
      scalarKindOf(field) !== scalarKindOf(other)
    )
  })
  if (lost === undefined) return undefined
  return writer.form === 'map'
    ? examples.buildElement(writer)
    : examples.buildMessage(written, [[lost, examples.buildElement(lost)]])
}

class Comparison {
  readonly #reader: LoadedFile
  readonly #writer: LoadedFile
  readonly #options: CompareOptions
  readonly #found: Incompatibility[] = []
  readonly #seen = new Map<Message, Set<Message>>()
  readonly #queue: Pair[] = []

  constructor(reader: LoadedFile, writer: LoadedFile, options: CompareOptions) {
    this.#reader = reader
    this.#writer = writer
    this.#options = options
  }

  run(): Incompatibility[] {
    const [before, after] = this.#inOrder(this.#writer.file.fullName, this.#reader.file.fullName)
    if (before !== after)
      this.#found.push({
        type: 'PACKAGE_CHANGED',
        path: '#/',
        field: 'package',
        description: `The package has changed from ${before || 'none'} to ${after || 'none'}.`,
        example: undefined,
        fix: before === '' ? 'Remove the package statement.' : `Keep the package ${before}.`,
      })
    this.#compareScopes(this.#writer.file)
    return this.#found
  }

  /** Orders a writer's and a reader's value as the earlier and the proposed schema's. */
  #inOrder<T>(writer: T, reader: T): [before: T, after: T] {
    return this.#options.isReaderNew ? [writer, reader] : [reader, writer]
  }

  /** Any message of a file can be a record, so each is compared even if no field uses it. */
  #compareScopes(scope: Scope): void {
    for (const writer of scope.messages) {
      if (writer.form !== 'plain') {
        this.#compareScopes(writer)
        continue
      }
      const reader = this.#reader.symbols.findType(
        joinName(this.#reader.file.fullName, localNameOf(writer)),
      )
      if (
        reader?.kind !== 'message' ||
        reader.file !== this.#reader.file ||
        reader.form === 'map'
      ) {
        this.#reportRemovedMessage(writer)
        continue
      }
      this.#enqueue(writer, reader, undefined)
      // The loop also visits the pairs that it adds, so a long chain of messages needs no recursion.
      for (const pair of this.#queue) this.#compareMessages(pair)
      this.#queue.length = 0
      this.#compareScopes(writer)
    }
  }

  #enqueue(writer: Message, reader: Message, holder: Pair['via']): void {
    const seen = this.#seen.get(writer) ?? new Set()
    if (seen.has(reader)) return
    this.#seen.set(writer, seen.add(reader))
    const via = holder !== undefined && holder.pair.depth < ROUTE_LENGTH_MAX ? holder : undefined
    const isImported = via !== undefined && writer.file !== this.#writer.file
    this.#queue.push({
      writer,
      reader,
      path: isImported ? `${via.pair.path}/${via.field.number}` : pathOf(writer),
      name:
        via === undefined
          ? localNameOf(writer)
          : `${via.pair.name}.${via.field.name}${via.field.label === 'repeated' ? '[]' : ''}`,
      via,
      depth: via === undefined ? 0 : via.pair.depth + 1,
    })
  }

  #reportRemovedMessage(message: Message): void {
    const name = localNameOf(message)
    const { isReaderNew, budget } = this.#options
    const example = new ExampleBuilder(budget).buildMessage(message)
    this.#found.push({
      type: 'MESSAGE_REMOVED',
      path: pathOf(message),
      field: name,
      description: isReaderNew
        ? `Message ${name} was removed, but records may have that type.`
        : `Message ${name} was added, and the earlier schema cannot read records of that type.`,
      example: example === undefined ? undefined : stringifyJson(example),
      fix: isReaderNew
        ? `Keep message ${name} in this file, even if no field uses it.`
        : `Declare message ${name} in another file, and import it.`,
    })
  }

  #report(pair: Pair, step: string | number, name: string, { members, ...finding }: Finding): void {
    const { budget } = this.#options
    budget.spend(10 + ((pair.name.length + pair.path.length) >> 2))
    const examples = new ExampleBuilder(budget)
    const chosen = members?.(examples)
    let example = chosen && examples.buildMessage(pair.writer, chosen)
    let root = pair
    for (; root.via !== undefined; root = root.via.pair)
      if (example !== undefined)
        example = examples.buildMessage(root.via.pair.writer, [[root.via.field, example]])
    const text =
      example === undefined || root.writer.file !== this.#writer.file
        ? undefined
        : stringifyJson(example)
    budget.spend((text?.length ?? 0) >> 2)
    this.#found.push({
      ...finding,
      path: `${pair.path}/${step}`,
      field: `${pair.name}.${name}`,
      example: text,
    })
  }

  #compareMessages(pair: Pair): void {
    const written = new Map(
      this.#writer.symbols.fieldsOf(pair.writer).map((field) => [field.number, field]),
    )
    const read = new Map(
      this.#reader.symbols.fieldsOf(pair.reader).map((field) => [field.number, field]),
    )
    this.#options.budget.spend(countSteps(written.values()) + countSteps(read.values()))
    for (const writer of written.values()) {
      const reader = read.get(writer.number)
      if (reader !== undefined) this.#compareFields(pair, writer, reader)
      else if (isRequired(writer)) this.#reportRequiredRemoved(pair, writer)
    }
    for (const reader of read.values()) {
      const writer = written.get(reader.number)
      if (isRequired(reader) && (writer === undefined || !isRequired(writer)))
        this.#reportRequiredAdded(pair, reader, writer !== undefined)
    }
    const writtenOneofs = Map.groupBy(pair.writer.fields, ({ oneof }) => oneof?.name)
    for (const [oneof, fields] of Map.groupBy(pair.reader.fields, (field) => field.oneof)) {
      if (oneof === undefined) continue
      const earlier = writtenOneofs.get(oneof.name) ?? []
      for (const writer of earlier)
        if (read.get(writer.number)?.oneof !== oneof)
          this.#reportOneofRemoval(pair, writer, read.has(writer.number))
      this.#checkOneofMoves(
        pair,
        oneof,
        fields.flatMap(({ number }) => written.get(number) ?? []),
        earlier.length > 0,
      )
    }
  }

  #compareFields(pair: Pair, writer: Field, reader: Field): void {
    const [before, after] = this.#inOrder(writer, reader)
    const subject = `Field ${after.name} (number ${after.number})`
    const type = findTypeChange(writer, reader)
    if (type !== undefined) {
      this.#options.budget.spend(
        (messageOf(elementOf(writer))?.fields.length ?? 0) +
          (messageOf(elementOf(reader))?.fields.length ?? 0),
      )
      this.#report(pair, after.number, after.name, {
        type,
        description: `${subject} has changed from ${describeType(before)} to ${describeType(after)}.`,
        fix: `Keep number ${after.number} as ${describeType(before)}, and give the ${describeType(after)} field a number that was never used.`,
        members: (examples) => [[writer, findMisreadElement(writer, reader, examples)]],
      })
      return
    }
    const [written, read] = [messageOf(elementOf(writer)), messageOf(elementOf(reader))]
    if (written !== undefined) this.#enqueue(written, read!, { pair, field: writer })
    else if (scalarKindOf(writer) !== 'string' && describeLabel(writer) !== describeLabel(reader))
      this.#report(pair, after.number, after.name, {
        type: 'FIELD_NUMERIC_LABEL_CHANGED',
        description: `${subject} has changed from ${describeLabel(before)} to ${describeLabel(after)}, and repeated numbers can have another encoding.`,
        fix: `Keep number ${after.number} ${describeLabel(before)}, and give the ${describeLabel(after)} field a number that was never used.`,
        members: (examples) =>
          writer.label === 'repeated' ? [[writer, examples.buildElement(writer), 2]] : undefined,
      })
  }

  #reportRequiredAdded(pair: Pair, { name, number }: Field, isInBoth: boolean): void {
    const { isReaderNew } = this.#options
    const changes = isInBoth
      ? ['has become required', 'is no longer required']
      : ['was added as required', 'was required and has been removed']
    this.#report(pair, number, name, {
      type: 'REQUIRED_FIELD_ADDED',
      description: `Field ${name} (number ${number}) ${changes[isReaderNew ? 0 : 1]}.`,
      fix: isReaderNew ? `Make ${name} optional.` : `Keep ${name} as a required field.`,
      members: () => [],
    })
  }

  #reportRequiredRemoved(pair: Pair, { name, number }: Field): void {
    const { isReaderNew } = this.#options
    this.#report(pair, number, name, {
      type: 'REQUIRED_FIELD_REMOVED',
      description: `Field ${name} (number ${number}) ${isReaderNew ? 'was required and has been removed' : 'was added as required'}.`,
      fix: isReaderNew ? `Keep ${name} as a required field.` : `Make ${name} optional.`,
    })
  }

  #reportOneofRemoval(pair: Pair, writer: Field, isKept: boolean): void {
    const { isReaderNew } = this.#options
    const { name, number } = writer
    const oneof = `oneof ${writer.oneof!.name}`
    this.#report(pair, `${writer.oneof!.name}/${number}`, name, {
      type: 'ONEOF_FIELD_REMOVED',
      description: `Field ${name} (number ${number}) was ${isReaderNew ? 'removed from' : 'added to'} ${oneof}, so a reader can find none of its fields set.`,
      fix: isReaderNew
        ? `Keep ${name} in ${oneof}, and mark it as deprecated if it is unused.`
        : `Declare ${name} outside ${oneof}.`,
      members: (examples) => (isKept ? undefined : [[writer, examples.buildElement(writer)]]),
    })
  }

  /** Checks the writer's fields that the reader has in one oneof, which keeps only the last field that is set. */
  #checkOneofMoves(pair: Pair, oneof: Oneof, fields: readonly Field[], isInBoth: boolean): void {
    const sources = [...Map.groupBy(fields, (field) => field.oneof ?? field).values()]
    // A renamed oneof has the fields of one of the writer's oneofs.
    const home = isInBoth
      ? oneof.name
      : fields.find((field) => field.oneof !== undefined)?.oneof!.name
    const moved = fields.filter((field) => home === undefined || field.oneof?.name !== home)
    if (moved.length < (home === undefined ? 2 : 1)) return
    const { isReaderNew } = this.#options
    const subject =
      moved.length === 1 ? `Field ${listNames(moved)} was` : `Fields ${listNames(moved)} were`
    const advice =
      home === undefined
        ? `Move at most one existing field into oneof ${oneof.name}`
        : `Keep ${listNames(moved)} outside oneof ${oneof.name}`
    this.#report(pair, oneof.name, oneof.name, {
      type: moved.length > 1 ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF',
      description: `${subject} moved ${isReaderNew ? 'into' : 'out of'} oneof ${oneof.name}, which holds only one of its fields.`,
      fix: isReaderNew
        ? `${advice}, and use new numbers for further fields in it.`
        : `Keep ${listNames(moved)} in oneof ${oneof.name}.`,
      members: (examples) =>
        sources.length < 2
          ? undefined
          : sources.slice(0, 2).map(([field]) => [field!, examples.buildElement(field!)]),
    })
  }
}

function pathOf(message: Message): string {
  return `#/${localNameOf(message).replaceAll('.', '/')}`
}
