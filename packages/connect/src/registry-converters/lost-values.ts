import { describeAmbiguousTypes } from '@samsa/serde'
import type { ConverterContext } from '../api/index.ts'

const FIELDS_MAX = 1000
/** A task's status truncates a warning at 1,000 characters, and a converter's kinds of loss must fit with their advice. */
const NAMES_CHARS_MAX = 250

const describeLoss = {
  null: (names: string) =>
    `A null is written as zero or empty in Protobuf fields that are repeated or not optional: ${names}. Use AvroConverter or JsonConverter to keep it.`,
  digits: (names: string) =>
    `Numbers are rounded in fields that are floats in the registered schema: ${names}. Use a schema with doubles to keep them.`,
  inexact: (names: string) =>
    `Times are truncated to milliseconds, unsigned integers from 2^63 become negative, or repeated keys are merged in fields ${names}. To keep them, add these types to the converter's protobuf.text.types, which turns their fields into strings.`,
  mismatch: (names: string) =>
    `Protobuf values that do not match their record's schema are skipped, and invalid UTF-8 is replaced: ${names}. Register the schema that the producer uses.`,
  versions: describeAmbiguousTypes,
  field: (names: string) =>
    `Values are dropped from fields that the registered schema lacks: ${names}. Use a schema with these fields to keep them.`,
  undeclared: (names: string) =>
    `Values are dropped from fields that the record's schema does not declare: ${names}. Declare them in the producer's schema to keep them.`,
  rounded: (names: string) =>
    `Numbers have more digits than a floating-point field keeps, and are rounded in: ${names}. Send them as strings to keep them.`,
}
type Loss =
  | 'null'
  | 'inexact'
  | 'mismatch'
  | 'digits'
  | 'versions'
  | 'field'
  | 'undeclared'
  | 'rounded'

/** Names the fields whose values a converter could not keep, each once in the log, and together in the task's status. */
export class LostValues {
  readonly #context: ConverterContext<unknown>
  readonly #fields = new Map<Loss, Set<string>>()

  constructor(context: ConverterContext<unknown>) {
    this.#context = context
  }

  add(loss: Loss, name: string): void {
    // The name of an undeclared field comes from a record, so it can have any length.
    const field = name.slice(0, NAMES_CHARS_MAX)
    const fields = this.#fields.get(loss) ?? new Set()
    if (fields.has(field) || fields.size >= FIELDS_MAX) return
    this.#fields.set(loss, fields.add(field))
    this.#context.logger.log('warn', describeLoss[loss](field))
    const sentences = [...this.#fields].map(([kind, names]) => describeLoss[kind](listNames(names)))
    this.#context.setWarning?.(sentences.join(' '))
  }
}

function listNames(names: ReadonlySet<string>): string {
  const all = [...names].join(', ')
  if (all.length <= NAMES_CHARS_MAX) return all
  return `${all.slice(0, NAMES_CHARS_MAX).replace(/,[^,]*$/, '')} and others, which the log names`
}
