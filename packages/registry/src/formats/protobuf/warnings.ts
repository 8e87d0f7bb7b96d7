/**
 * Lists the changes that Confluent's rules accept although a reader alters or rejects a writer's values. Adding,
 * removing or renaming a field is not among them, because the values that are read stay as they were.
 */
import type { Json } from '@samsa/serde'
import {
  entryOf,
  type Enum,
  type Field,
  findOption,
  fitInteger,
  hasPresence,
  isOpen,
  isRequired,
  listMessages,
  type LoadedFile,
  localNameOf,
  messageOf,
  type ProtoFile,
  quoteString,
  writeDefault,
} from '@samsa/serde/protobuf-parser'
import type { CompareOptions, Incompatibility } from '../parsed-schema.ts'
import { describeType, elementOf, findTypeChange } from './compare.ts'
import { type Finding, MessagePairs, type Pair, pathOf } from './message-pairs.ts'

/** If one integer type has a value that another lacks, it has one of these. */
const EDGES = [-1n, 2n, 2n ** 31n, 2n ** 32n, 2n ** 63n]
const STANDARD_TYPE = /^(?:google\.(?:protobuf|type)|confluent\.type)\./

export function listWarnings(
  reader: LoadedFile,
  writer: LoadedFile,
  options: CompareOptions,
): Incompatibility[] {
  return new WarningSearch(new MessagePairs(reader, writer, options), options).run()
}

const enumOf = ({ target }: Field): Enum | undefined =>
  target?.kind === 'enum' ? target : undefined
const listEnums = (file: ProtoFile): Enum[] =>
  [file, ...listMessages(file)].flatMap(({ enums }) => enums)

/** Returns a test for whether a field of an integer, bool or enum type can hold a number. */
function createRangeTest(field: Field): (number: bigint) => boolean {
  const type = enumOf(field)
  if (field.type === 'bool') return (number) => number === 0n || number === 1n
  if (type === undefined || isOpen(type))
    return (number) => fitInteger(type ? 'int32' : field.type, number) === number
  const numbers = new Set(type.values.map(({ number }) => BigInt(number)))
  return (number) => numbers.has(number)
}

/** Returns the JSON of a writer's number that is outside the reader's range. Two enums are compared elsewhere. */
function findLostNumber(writer: Field, reader: Field): string | number | boolean | undefined {
  const [written, read] = [enumOf(writer), enumOf(reader)]
  if (written !== undefined && read !== undefined) return undefined
  const [canWrite, canRead] = [createRangeTest(writer), createRangeTest(reader)]
  if (written !== undefined)
    return written.values.find(({ number }) => !canRead(BigInt(number)))?.name
  if (writer.target !== undefined || !/(?:32|64|bool)$/.test(writer.type)) return undefined
  const neighbors = read?.values.map(({ number }) => BigInt(number + 1)) ?? []
  const lost = [...neighbors, ...EDGES, 1n, 0n].find(
    (number) => canWrite(number) && !canRead(number),
  )
  if (lost === undefined) return undefined
  if (writer.type === 'bool') return lost === 1n
  return writer.type.endsWith('64') ? String(lost) : Number(lost)
}

/** Returns the value of an unset field as its schema spells it, and in a form that compatible types share. */
function defaultOf(field: Field): { readonly text: string; readonly value: string } {
  const option = findOption(field.options, 'default')
  if (field.type === 'string' || field.type === 'bytes') {
    const text = quoteString(option?.kind === 'string' ? option.bytes : '')
    return { text, value: text }
  }
  const text = option && writeDefault(field, option)?.toString()
  const named = enumOf(field)?.values.find(({ name }) => text === undefined || name === text)
  if (named !== undefined) return { text: named.name, value: String(named.number) }
  if (field.type === 'bool') return { text: text ?? 'false', value: text === 'true' ? '1' : '0' }
  return { text: text ?? '0', value: text ?? '0' }
}

class WarningSearch {
  readonly #pairs: MessagePairs
  readonly #options: CompareOptions
  readonly #seenEnums = new Map<Enum, Set<Enum>>()

  constructor(pairs: MessagePairs, options: CompareOptions) {
    this.#pairs = pairs
    this.#options = options
  }

  run(): Incompatibility[] {
    const pairs = this.#pairs
    pairs.walk((pair) => this.#compareMessages(pair))
    // Other schemas may import an enum that no message of its own file uses.
    const readers = new Map(listEnums(pairs.readerFile).map((type) => [localNameOf(type), type]))
    for (const writer of listEnums(pairs.writerFile)) {
      const field = localNameOf(writer)
      for (const [name, finding] of this.#compareEnums(writer, readers.get(field)))
        pairs.found.push({ ...finding, path: pathOf(writer), field, example: `"${name}"` })
    }
    return pairs.found
  }

  #compareMessages(pair: Pair): void {
    const [written, read] = this.#pairs.listFields(pair)
    const nameOf = (field: Field): string => (field.isExtension ? field.fullName : field.name)
    const readByName = new Map(read.values().map((field) => [nameOf(field), field]))
    for (const writer of written.values()) {
      const [reader, namesake] = [read.get(writer.number), readByName.get(nameOf(writer))]
      if (namesake !== undefined && namesake !== reader)
        this.#reportRenumbered(pair, writer, namesake, reader)
      else if (reader !== undefined && findTypeChange(writer, reader) === undefined) {
        this.#compareTypes(pair, writer, reader)
        this.#compareLabels(pair, writer, reader)
      }
    }
    const [before, after] = this.#pairs.inOrder(pair.writer, pair.reader)
    const ranges = before.reserved.flat().filter((item) => typeof item !== 'string')
    this.#options.budget.spend((ranges.length * after.fields.length) >> 4)
    for (const { name, number } of after.fields)
      if (ranges.some(({ start, end }) => start <= number && number <= end))
        this.#pairs.report(pair, number, name, {
          type: 'RESERVED_NUMBER_USED',
          description: `Field ${name} has the number ${number}, which was reserved, so old records may have another field there.`,
          fix: `Give ${name} a number that was never used.`,
        })
  }

  #reportRenumbered(pair: Pair, writer: Field, namesake: Field, reader: Field | undefined): void {
    const [before, { name, number }] = this.#pairs.inOrder(writer, namesake)
    this.#pairs.report(pair, number, name, {
      type: 'FIELD_NUMBER_CHANGED',
      description: `Field ${name} has changed from number ${before.number} to ${number}, so its value is ${reader ? `read as ${reader.name}` : 'lost'}.`,
      fix: `Keep ${name} as ${describeType(before)} with number ${before.number}, and give a new field a new name and number.`,
      members: (examples) => [[writer, examples.buildElement(writer)]],
    })
  }

  #compareTypes(pair: Pair, writer: Field, reader: Field): void {
    const pairs = this.#pairs
    const [, { name, number }] = pairs.inOrder(writer, reader)
    const [written, read] = [elementOf(writer), elementOf(reader)]
    const [from, to] = [messageOf(written), messageOf(read)]
    // Confluent ignores packages, although Google's Decimal and its own encode digits differently.
    const isOtherStandard =
      from?.fullName !== to?.fullName &&
      [from!, to!].every(({ fullName }) => STANDARD_TYPE.test(fullName))
    const [before, after] = pairs
      .inOrder(writer, reader)
      .map((field) => (isOtherStandard ? elementOf(field).target!.fullName : describeType(field)))
    const report = (type: string, effect: string, element?: Json, key?: string): void =>
      pairs.report(pair, number, name, {
        type,
        description: `Field ${name} (number ${number}) has changed from ${before} to ${after}, so ${effect}.`,
        fix: `Keep number ${number} as ${before}, and give the ${after} field a name and a number that were never used.`,
        members: (examples) => [[writer, element ?? examples.buildElement(writer), 1, key]],
      })
    this.#options.budget.spend(
      ((enumOf(written)?.values.length ?? 0) + (enumOf(read)?.values.length ?? 0)) >> 2,
    )
    const key =
      writer.form === 'map' ? findLostNumber(entryOf(writer)[0], entryOf(reader)[0]) : undefined
    if (key !== undefined)
      report(
        'FIELD_RANGE_NARROWED',
        `the key ${key} is read as another key`,
        undefined,
        String(key),
      )
    const lost = findLostNumber(written, read)
    if (lost !== undefined) report('FIELD_RANGE_NARROWED', `${lost} is read as another value`, lost)
    if (written.type === 'bytes' && read.type === 'string')
      report('FIELD_BYTES_TO_STRING', 'bytes that are not UTF-8 are rejected or replaced', '/w==')
    for (const [symbol, finding] of this.#compareEnums(enumOf(written), enumOf(read)))
      pairs.report(pair, number, name, { ...finding, members: () => [[writer, symbol]] })
    if (isOtherStandard) report('FIELD_NAMED_TYPE_CHANGED', 'its contents have another meaning')
    else if (from !== undefined) pairs.enqueue(from, to!, { pair, field: writer })
  }

  #compareLabels(pair: Pair, writer: Field, reader: Field): void {
    const [before, after] = this.#pairs.inOrder(writer, reader)
    const { name, number } = after
    const subject = `Field ${name} (number ${number})`
    const report = (finding: Finding): void => this.#pairs.report(pair, number, name, finding)
    const isMessage = messageOf(writer) !== undefined
    if (reader.label === 'repeated') return
    if (writer.label === 'repeated') {
      const [old, now] = this.#pairs.inOrder('repeated', 'singular')
      // For numbers, this change is an incompatibility.
      if (isMessage || writer.type === 'string' || writer.type === 'bytes')
        report({
          type: 'FIELD_NO_LONGER_REPEATED',
          description: `${subject} has changed from ${old} to ${now}, so ${isMessage ? 'its elements are merged into one' : 'only its last element is read'}.`,
          fix: `Keep number ${number} ${old}, and give the ${now} field a name and a number that were never used.`,
          members: (examples) => [[writer, examples.buildElement(writer), 2]],
        })
      return
    }
    if (isMessage || isRequired(writer)) return
    const [old, now] = [defaultOf(before), defaultOf(after)]
    if (old.value !== now.value && old.text !== now.text)
      report({
        type: 'FIELD_DEFAULT_CHANGED',
        description: `${subject} has changed its default from ${old.text} to ${now.text}, so a record without it has another value.`,
        fix: `Keep ${old.text} as the default of ${name}.`,
        members: () => [],
      })
    else if (this.#options.isReaderNew && hasPresence(writer) && !hasPresence(reader))
      report({
        type: 'FIELD_PRESENCE_REMOVED',
        description: `${subject} is no longer optional, so an unset value is read as ${now.text}.`,
        fix: `Keep ${name} optional.`,
        members: () => [],
      })
  }

  /** Returns the findings for the writer's values that are misread, the first time that two enums are compared. */
  #compareEnums(writer: Enum | undefined, reader: Enum | undefined): Map<string, Finding> {
    const findings = new Map<string, Finding>()
    if (!writer || !reader || this.#seenEnums.get(writer)?.has(reader)) return findings
    this.#seenEnums.set(writer, (this.#seenEnums.get(writer) ?? new Set<Enum>()).add(reader))
    const { isReaderNew, budget } = this.#options
    budget.spend(writer.values.length + reader.values.length)
    const numbers = new Map(reader.values.map(({ name, number }) => [name, number]))
    const names = new Map(reader.values.toReversed().map(({ name, number }) => [number, name]))
    const keepsUnnamed = isOpen(reader)
    for (const [number, aliases] of Map.groupBy(writer.values, (value) => value.number)) {
      const moved = aliases.find(({ name }) => (numbers.get(name) ?? number) !== number)
      if (moved === undefined && aliases.some(({ name }) => numbers.has(name))) continue
      const [{ name }, read] = [moved ?? aliases[0]!, names.get(number)]
      const isAdded = !isReaderNew && moved === undefined && read === undefined
      if (isAdded && keepsUnnamed) continue
      const result = read ?? (keepsUnnamed ? 'a number without a name' : 'unset')
      const inReader = moved ? `${name} = ${numbers.get(name)}` : `${read} = ${number}`
      findings.set(name, {
        type: 'ENUM_VALUE_CHANGED',
        description: `${name} (number ${number}) of enum ${localNameOf(writer)} is read as ${result} with the ${isReaderNew ? 'new' : 'earlier'} schema.`,
        fix: isAdded
          ? `Update all consumers before a producer writes ${name}.`
          : `Keep ${isReaderNew ? `${name} = ${number}` : inReader}, and give new values numbers that were never used.`,
      })
    }
    return findings
  }
}
