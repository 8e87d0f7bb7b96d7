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
  type LoadedFile,
  localNameOf,
  type Message,
  messageOf,
  type Oneof,
} from '@samsa/serde/protobuf-parser'
import type { CompareOptions, Incompatibility } from '../parsed-schema.ts'
import { ExampleBuilder } from './examples.ts'
import { MessagePairs, type Pair, pathOf } from './message-pairs.ts'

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
export function findTypeChange(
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

export const elementOf = (field: Field): Field => (field.form === 'map' ? entryOf(field)[1] : field)
const typeNameOf = ({ type, target }: Field): string =>
  target === undefined ? type : localNameOf(target)
const describeLabel = (field: Field): string =>
  field.label === 'repeated' ? 'repeated' : 'singular'

export function describeType(field: Field): string {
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
  readonly #pairs: MessagePairs

  constructor(reader: LoadedFile, writer: LoadedFile, options: CompareOptions) {
    this.#reader = reader
    this.#writer = writer
    this.#options = options
    this.#pairs = new MessagePairs(reader, writer, options)
  }

  run(): Incompatibility[] {
    const [before, after] = this.#pairs.inOrder(
      this.#writer.file.fullName,
      this.#reader.file.fullName,
    )
    if (before !== after)
      this.#pairs.found.push({
        type: 'PACKAGE_CHANGED',
        path: '#/',
        field: 'package',
        description: `The package has changed from ${before || 'none'} to ${after || 'none'}.`,
        example: undefined,
        fix: before === '' ? 'Remove the package statement.' : `Keep the package ${before}.`,
      })
    this.#pairs.walk(
      (pair) => this.#compareMessages(pair),
      (message) => this.#reportRemovedMessage(message),
    )
    return this.#pairs.found
  }

  #reportRemovedMessage(message: Message): void {
    const name = localNameOf(message)
    const { isReaderNew, budget } = this.#options
    const example = new ExampleBuilder(budget).buildMessage(message)
    this.#pairs.found.push({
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

  #compareMessages(pair: Pair): void {
    const [written, read] = this.#pairs.listFields(pair)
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
    const [before, after] = this.#pairs.inOrder(writer, reader)
    const subject = `Field ${after.name} (number ${after.number})`
    const type = findTypeChange(writer, reader)
    if (type !== undefined) {
      this.#options.budget.spend(
        (messageOf(elementOf(writer))?.fields.length ?? 0) +
          (messageOf(elementOf(reader))?.fields.length ?? 0),
      )
      this.#pairs.report(pair, after.number, after.name, {
        type,
        description: `${subject} has changed from ${describeType(before)} to ${describeType(after)}.`,
        fix: `Keep number ${after.number} as ${describeType(before)}, and give the ${describeType(after)} field a number that was never used.`,
        members: (examples) => [[writer, findMisreadElement(writer, reader, examples)]],
      })
      return
    }
    const [written, read] = [messageOf(elementOf(writer)), messageOf(elementOf(reader))]
    if (written !== undefined) this.#pairs.enqueue(written, read!, { pair, field: writer })
    else if (scalarKindOf(writer) !== 'string' && describeLabel(writer) !== describeLabel(reader))
      this.#pairs.report(pair, after.number, after.name, {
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
    this.#pairs.report(pair, number, name, {
      type: 'REQUIRED_FIELD_ADDED',
      description: `Field ${name} (number ${number}) ${changes[isReaderNew ? 0 : 1]}.`,
      fix: isReaderNew ? `Make ${name} optional.` : `Keep ${name} as a required field.`,
      members: () => [],
    })
  }

  #reportRequiredRemoved(pair: Pair, { name, number }: Field): void {
    const { isReaderNew } = this.#options
    this.#pairs.report(pair, number, name, {
      type: 'REQUIRED_FIELD_REMOVED',
      description: `Field ${name} (number ${number}) ${isReaderNew ? 'was required and has been removed' : 'was added as required'}.`,
      fix: isReaderNew ? `Keep ${name} as a required field.` : `Make ${name} optional.`,
    })
  }

  #reportOneofRemoval(pair: Pair, writer: Field, isKept: boolean): void {
    const { isReaderNew } = this.#options
    const { name, number } = writer
    const oneof = `oneof ${writer.oneof!.name}`
    this.#pairs.report(pair, `${writer.oneof!.name}/${number}`, name, {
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
    this.#pairs.report(pair, oneof.name, oneof.name, {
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
