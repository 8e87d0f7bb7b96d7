/** Pairs the messages of a writer's and a reader's schema, and gives findings their locations and examples. */
import { stringifyJson } from '@samsa/serde'
import {
  type Enum,
  type Field,
  joinName,
  type LoadedFile,
  localNameOf,
  type Message,
  type ProtoFile,
  recordFileOf,
  type Scope,
} from '@samsa/serde/protobuf-parser'
import type { CompareOptions, Incompatibility } from '../parsed-schema.ts'
import { countSteps, ExampleBuilder, type Member } from './examples.ts'

/** The most fields between a record's message and an incompatibility that a location names. */
const ROUTE_LENGTH_MAX = 32

/** A writer's message, with the reader's message that reads it. */
export interface Pair {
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

export interface Finding extends Omit<Incompatibility, 'path' | 'field' | 'example'> {
  /** Returns the members of the pair's message that the reader rejects or misreads. */
  readonly members?: ((examples: ExampleBuilder) => readonly Member[] | undefined) | undefined
}

export class MessagePairs {
  readonly found: Incompatibility[] = []
  /** The files that declare the types of records. */
  readonly writerFile: ProtoFile
  readonly readerFile: ProtoFile
  readonly #reader: LoadedFile
  readonly #writer: LoadedFile
  readonly #options: CompareOptions
  readonly #seen = new Map<Message, Set<Message>>()
  readonly #queue: Pair[] = []

  constructor(reader: LoadedFile, writer: LoadedFile, options: CompareOptions) {
    this.writerFile = recordFileOf(writer.file)
    this.readerFile = recordFileOf(reader.file)
    this.#reader = reader
    this.#writer = writer
    this.#options = options
  }

  /** Orders a writer's and a reader's value as the earlier and the proposed schema's. */
  inOrder<T>(writer: T, reader: T): [before: T, after: T] {
    return this.#options.isReaderNew ? [writer, reader] : [reader, writer]
  }

  /** Visits each message of the file, because any can be a record, and the pairs that `visit` enqueues. */
  walk(
    visit: (pair: Pair) => void,
    onRemoved?: (message: Message) => void,
    scope: Scope = this.writerFile,
  ): void {
    for (const writer of scope.messages) {
      if (writer.form === 'plain') {
        const reader = this.#reader.symbols.findType(
          joinName(this.readerFile.fullName, localNameOf(writer)),
        )
        if (
          reader?.kind !== 'message' ||
          reader.file !== this.readerFile ||
          reader.form === 'map'
        ) {
          onRemoved?.(writer)
          continue
        }
        this.enqueue(writer, reader, undefined)
        // The loop also visits the pairs that it adds, so a long chain of messages needs no recursion.
        for (const pair of this.#queue) visit(pair)
        this.#queue.length = 0
      }
      this.walk(visit, onRemoved, writer)
    }
  }

  /** Returns the fields and extensions of both messages by number. */
  listFields(pair: Pair): [written: Map<number, Field>, read: Map<number, Field>] {
    const list = ({ symbols }: LoadedFile, message: Message): Map<number, Field> => {
      const fields = symbols.fieldsOf(message)
      this.#options.budget.spend(countSteps(fields))
      return new Map(fields.map((field) => [field.number, field]))
    }
    return [list(this.#writer, pair.writer), list(this.#reader, pair.reader)]
  }

  enqueue(writer: Message, reader: Message, holder: Pair['via']): void {
    const seen = this.#seen.get(writer) ?? new Set()
    if (seen.has(reader)) return
    this.#seen.set(writer, seen.add(reader))
    const via = holder !== undefined && holder.pair.depth < ROUTE_LENGTH_MAX ? holder : undefined
    const isImported = via !== undefined && writer.file !== this.writerFile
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

  report(pair: Pair, step: string | number, name: string, { members, ...finding }: Finding): void {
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
      example === undefined || root.writer.file !== this.writerFile
        ? undefined
        : stringifyJson(example)
    budget.spend((text?.length ?? 0) >> 2)
    this.found.push({
      ...finding,
      path: `${pair.path}/${step}`,
      field: `${pair.name}.${name}`,
      example: text,
    })
  }
}

export function pathOf(type: Message | Enum): string {
  return `#/${localNameOf(type).replaceAll('.', '/')}`
}
