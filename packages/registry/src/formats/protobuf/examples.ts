/** Builds small values of a writer's schema in Protobuf's JSON mapping. Undefined means that there is no such value. */
import { type Json, setMember } from '@samsa/serde'
import {
  entryOf,
  type Field,
  isOpen,
  isRequired,
  jsonKeyOf,
  type Message,
} from '@samsa/serde/protobuf-parser'
import type { StepBudget } from '../parsed-schema.ts'
import { scalarFormOf, SPECIAL_FORMS } from './json-mapping.ts'

/** Required fields can form a cycle, or a tree of exponential size. */
const MESSAGES_MAX = 200

/** A field with one of its values, which for a map or a repeated field is an element, how often that is repeated, and its key. */
export type Member = readonly [
  field: Field,
  element: Json | undefined,
  count?: number,
  key?: string | undefined,
]

/** Returns the steps for visiting fields and searching their options. */
export function countSteps(fields: Iterable<Field>): number {
  let steps = 1
  for (const { options, file } of fields) steps += 1 + ((options.length + file.options.length) >> 4)
  return steps
}

/** Builds one example. */
export class ExampleBuilder {
  readonly #budget: StepBudget
  #messageCount = 0

  constructor(budget: StepBudget) {
    this.#budget = budget
  }

  /** Returns a message with the given members and all its required fields. */
  buildMessage(message: Message, members: readonly Member[] = []): Json | undefined {
    if (++this.#messageCount > MESSAGES_MAX || SPECIAL_FORMS.has(message.fullName)) return undefined
    this.#budget.spend(countSteps(message.fields))
    const given = new Set(members.map(([field]) => field))
    const object: Record<string, Json> = {}
    const add = (...[field, element, count = 1, key]: Member): boolean => {
      if (element !== undefined)
        setMember(object, jsonKeyOf(field), wrapElement(field, element, count, key))
      return element !== undefined
    }
    const isComplete =
      message.fields.every(
        (field) => given.has(field) || !isRequired(field) || add(field, this.buildElement(field)),
      ) && members.every((member) => add(...member))
    return isComplete ? object : undefined
  }

  buildElement(field: Field): Json | undefined {
    const { type, target } = field.form === 'map' ? entryOf(field)[1] : field
    if (target === undefined) return scalarFormOf(type).sample
    const special = SPECIAL_FORMS.get(target.fullName)
    if (special !== undefined) return special.sample
    if (target.kind === 'message') return this.buildMessage(target)
    this.#budget.spend(target.values.length + target.options.length + target.file.options.length)
    return (
      target.values.find(({ number }) => number !== 0)?.name ??
      (isOpen(target) ? 1 : target.values[0]!.name)
    )
  }
}

function wrapElement(field: Field, element: Json, count: number, key: string | undefined): Json {
  if (field.form === 'map') return { [key ?? scalarKeyOf(entryOf(field)[0].type)]: element }
  return field.label === 'repeated' ? Array.from({ length: count }, () => element) : element
}

function scalarKeyOf(type: string): string {
  if (type === 'string') return 'key'
  return type === 'bool' ? 'true' : '1'
}
