/**
 * Finds the changes that `SchemaCompatibility` accepts although a reader alters or rejects the writer's values. Types,
 * fields and branches are paired as the decoder of Avro for Java pairs them, which is not always as its checker does.
 */
import {
  type AvroType,
  type Field,
  isCollection,
  isNamed,
  listInnerTypes,
  type NamedType,
  type RecordType,
  shorten,
  type UnionType,
} from '@samsa/serde/avro-schema'
import type { CompareOptions, Incompatibility, StepBudget } from '../parsed-schema.ts'
import { acceptsName, canAlias, findDifferences, isPromotion, type Step } from './compare.ts'
import { ExampleWriter } from './examples.ts'
import { nameRoute } from './explain.ts'
import {
  checkDefault,
  checkEnum,
  checkScalar,
  nameReader,
  type Subject,
  type Warning,
} from './value-changes.ts'

const WARNINGS_MAX = 1000

interface Pair {
  readonly reader: AvroType
  readonly writer: AvroType
  readonly route: readonly Step[]
  /** The reader's location, as in Confluent's messages. */
  readonly path: string
}

export function findWarnings(
  reader: AvroType,
  writer: AvroType,
  options: CompareOptions,
): Incompatibility[] {
  return new WarningFinder(options.isReaderNew ? reader : writer, options).find(reader, writer)
}

/** Whether the checker pairs two types that are not unions. */
function matches(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind !== writer.kind) return isPromotion(reader, writer)
  return !isNamed(reader) || acceptsName(reader, writer as NamedType)
}

/** The decoder compares full names, after it has applied the reader's aliases. */
function hasFullName(reader: NamedType, { name }: NamedType): boolean {
  return reader.name.full === name.full || reader.aliases.has(name.full)
}

/** The decoder pairs the branches of two unions by position if nothing in them differs but namespaces. */
function haveSameLayout(
  readers: readonly AvroType[],
  writers: readonly AvroType[],
  budget: StepBudget,
): boolean {
  const describe = (branches: readonly AvroType[]): string => {
    const types = new Set<AvroType>([{ kind: 'union', branches }])
    const parts: unknown[] = []
    for (const type of types) {
      if (type.kind === 'enum') parts.push([...type.symbols])
      if (type.kind === 'record') parts.push([...type.fields.keys()])
      for (const child of listInnerTypes(type)) {
        budget.spend()
        parts.push(isNamed(child) ? child.name.simple : child.kind)
        types.add(child)
      }
    }
    return JSON.stringify(parts)
  }
  return describe(readers) === describe(writers)
}

function listValueTypes(type: AvroType): readonly AvroType[] {
  return (type.kind === 'union' ? type.branches : [type]).filter(({ kind }) => kind !== 'null')
}

class WarningFinder {
  readonly #proposed: AvroType
  readonly #options: CompareOptions
  readonly #examples: ExampleWriter
  readonly #found: Incompatibility[] = []
  /** Grows while it is read, so a record that is used several times is reported at its shortest route. */
  readonly #pending: Pair[] = []
  readonly #visited = new Map<RecordType, Set<RecordType>>()

  constructor(proposed: AvroType, options: CompareOptions) {
    this.#proposed = proposed
    this.#options = options
    this.#examples = new ExampleWriter(options.budget)
  }

  find(reader: AvroType, writer: AvroType): Incompatibility[] {
    this.#pending.push({ reader, writer, route: [], path: '' })
    for (const pair of this.#pending) this.#visit(pair)
    return this.#found
  }

  #descend(
    { route, path }: Pair,
    reader: AvroType,
    writer: AvroType,
    step: Step,
    suffix: string,
  ): Pair {
    this.#options.budget.spend(4 + route.length)
    return { reader, writer, route: [...route, step], path: path + suffix }
  }

  /** `absent` is a field of the reader's record that the writer lacks. */
  #report(
    { route, path, writer }: Pair,
    check: (subject: Subject) => Warning | undefined,
    absent?: Field,
  ): void {
    if (this.#found.length === WARNINGS_MAX) return
    const { isReaderNew } = this.#options
    const field = nameRoute(route, this.#proposed, isReaderNew, absent)
    const warning = check({ name: field || 'the value', isReaderNew })
    if (warning === undefined) return
    const { value, ...texts } = warning
    const example = this.#examples.writeAt(route, writer, value)
    this.#found.push({ ...texts, path: path || '/', field: field || '(root)', example })
  }

  #visit(pair: Pair): void {
    const { reader, writer } = pair
    if (writer.kind === 'union') {
      for (const branch of writer.branches)
        this.#pending.push(
          this.#descend(pair, reader, branch, { kind: 'branch', writer, branch }, ''),
        )
      return
    }
    if (reader.kind === 'union') return this.#visitUnion(pair, reader)
    if (!matches(reader, writer)) return
    if (reader.kind === 'record') return this.#visitRecord(pair, reader, writer as RecordType)
    if (isCollection(reader) && isCollection(writer)) {
      const suffix = reader.kind === 'array' ? '/items' : '/values'
      this.#pending.push(
        this.#descend(pair, reader.element, writer.element, { kind: 'element', writer }, suffix),
      )
    } else if (reader.kind === 'enum' && writer.kind === 'enum') {
      this.#options.budget.spend(writer.symbols.size >> 4)
      this.#report(pair, (subject) => checkEnum(reader, writer, subject))
    } else this.#report(pair, (subject) => checkScalar(reader, writer, subject))
  }

  #visitUnion(pair: Pair, { branches }: UnionType): void {
    const { writer, route } = pair
    const { budget } = this.#options
    budget.spend(branches.length)
    const candidates = branches.filter((each) => matches(each, writer))
    const exact = candidates.find((each) =>
      isNamed(each) ? hasFullName(each, writer as NamedType) : each.kind === writer.kind,
    )
    const reader = exact ?? candidates[0]
    if (reader === undefined) return
    this.#visit({ ...pair, reader, path: `${pair.path}/${branches.indexOf(reader)}` })
    if (!isNamed(reader) || !isNamed(writer)) return
    const report = (effect: string, fix?: string): void =>
      this.#report(pair, (subject) => ({
        type: 'UNION_BRANCH_CHANGED',
        description: `The branch ${shorten(writer.name.full)} of ${subject.name} ${effect} in ${nameReader(subject)}.`,
        fix: fix ?? fixName(reader, writer, subject),
      }))
    const last = route.at(-1)
    const siblings = last?.kind === 'branch' ? last.writer.branches : []
    budget.spend(siblings.length)
    if (exact !== undefined) {
      const reads = (each: AvroType) => findDifferences(each, writer, budget).length === 0
      if (candidates.length > 1 && !reads(exact) && candidates.some(reads))
        report(
          'cannot be read by the branch of that name, which decoders choose,',
          `Undo the changes to ${shorten(reader.name.full)}.`,
        )
    } else if (reader.kind !== 'record') {
      if (!haveSameLayout(branches, siblings, budget))
        report('is rejected by Avro for Java, because it has another namespace')
    } else if (
      candidates.length > 1 ||
      siblings.some((each) => each !== writer && matches(reader, each))
    )
      report(
        'may be read as another type of the same simple name',
        "Keep the full names of the union's earlier branches, and give new ones other simple names.",
      )
  }

  #visitRecord(pair: Pair, reader: RecordType, writer: RecordType): void {
    const visited = this.#visited.get(reader) ?? new Set()
    if (visited.has(writer)) return
    this.#visited.set(reader, visited.add(writer))
    const { budget } = this.#options
    budget.spend(reader.fields.size + writer.fields.size)
    const dropped = new Set(writer.fields.values())
    const absent: [Field, Pair][] = []
    for (const [index, field] of [...reader.fields.values()].entries()) {
      const at = { ...pair, path: `${pair.path}/fields/${index}` }
      const [match] = [field.name, ...field.aliases].flatMap(
        (name) => writer.fields.get(name) ?? [],
      )
      if (match === undefined) {
        if (field.default !== undefined) absent.push([field, at])
        continue
      }
      const isShared = !dropped.delete(match)
      const inner = this.#enterField(at, field, match)
      this.#pending.push(inner)
      if (isShared) this.#report(inner, (subject) => warnOfSharedField(match, subject))
      else if (match.name !== field.name && !hasFullName(reader, writer))
        this.#report(inner, (subject) => ({
          type: 'FIELD_ALIAS_IGNORED',
          description: `Avro for Java ignores the alias of ${subject.name} and loses its values, because its record has another namespace in ${nameReader(subject)}.`,
          fix: fixName(reader, writer, subject),
        }))
    }
    for (const [field, at] of absent) {
      this.#report(at, (subject) => checkDefault(field, subject, budget), field)
      const original = this.#findOriginal(field, dropped)
      if (original === undefined) continue
      dropped.delete(original)
      this.#report(this.#enterField(at, field, original), (subject) =>
        warnOfRename(field, original, subject),
      )
    }
  }

  #enterField(record: Pair, read: Field, field: Field): Pair {
    const step: Step = {
      kind: 'field',
      writer: record.writer as RecordType,
      field,
      readerName: read.name,
    }
    return this.#descend(record, read.type, field.type, step, '/type')
  }

  /** Nothing marks a rename, so it is assumed if a dropped field has nearly the name of a new one, or its type. */
  #findOriginal(field: Field, dropped: ReadonlySet<Field>): Field | undefined {
    const simplify = ({ name }: Field) => name.replaceAll('_', '').toLowerCase()
    const readers = listValueTypes(field.type)
    const readable = [...dropped].filter((each) => {
      const writers = listValueTypes(each.type)
      this.#options.budget.spend(1 + readers.length * writers.length)
      return (
        writers.length > 0 &&
        writers.every((writer) => readers.some((reader) => matches(reader, writer)))
      )
    })
    return dropped.values().find((each) => simplify(each) === simplify(field)) ?? readable[0]
  }
}

function fixName(reader: NamedType, writer: NamedType, { isReaderNew }: Subject): string {
  const [read, written] = [shorten(reader.name.full), shorten(writer.name.full)]
  if (isReaderNew && canAlias(reader, writer))
    return `Add "${written}" to the "aliases" of ${read}.`
  return `Keep the name ${isReaderNew ? written : read}.`
}

function warnOfSharedField(field: Field, subject: Subject): Warning {
  const name = shorten(field.name)
  return {
    type: 'FIELD_ALIAS_SHARED',
    description: `Two fields of ${nameReader(subject)} have the name or alias ${name}, but only one gets its values.`,
    fix: subject.isReaderNew
      ? `Use ${name} for only one field.`
      : `Upgrade all readers to a schema that uses ${name} for only one field.`,
  }
}

function warnOfRename(read: Field, written: Field, subject: Subject): Warning {
  const [before, after] = (subject.isReaderNew ? [written, read] : [read, written]).map(
    ({ name }) => shorten(name),
  )
  return {
    type: 'FIELD_RENAMED',
    description: `The field ${before} was removed and ${subject.name} was added. If that is a rename, ${nameReader(subject)} reads the default instead of each value.`,
    fix: subject.isReaderNew
      ? `If it is a rename, add "${before}" to the "aliases" of ${after}.`
      : `If it is a rename, keep writing ${before} until all readers have the new schema.`,
  }
}
