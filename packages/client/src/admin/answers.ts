import { failure, partitionName, partitionNameOf, success, type TopicPartition } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { Outcome, Outcomes } from './outcome.ts'
import { RefusedError } from './refused-error.ts'

/** What every part of an answer has. */
interface Told {
  readonly errorCode: number
  readonly errorMessage?: string | null
}

const unanswered: Told = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }

/** One part, with what the broker says where it says more than the code. */
export function answered<Value>(
  what: string,
  { errorCode, errorMessage }: Told,
  value: () => Value,
): Outcome<Value> {
  if (errorCode === ErrorCode.NONE) return success(value())
  return failure(new RefusedError(what, errorCode, errorMessage))
}

/** The part for each of `names`, in their order; one that is missing is an error of the broker's. */
export function answersByName<Part extends Told, Value>(
  api: string,
  names: readonly string[],
  told: readonly Part[],
  nameOf: (part: Part) => string | null,
  valueOf: (part: Part) => Value,
): readonly Outcome<Value>[] {
  const parts = new Map(told.map((part) => [nameOf(part), part]))
  return names.map((name) => {
    const part = parts.get(name)
    return answered(`${api} of ${name}`, part ?? unanswered, () => valueOf(part!))
  })
}

/** The same for `count` items that are answered by position. */
export function answersInOrder<Part extends Told, Value>(
  api: string,
  count: number,
  parts: readonly Part[],
  valueOf: (part: Part) => Value,
): readonly Outcome<Value>[] {
  return Array.from({ length: count }, (_, index) =>
    answered(api, parts[index] ?? unanswered, () => valueOf(parts[index]!)),
  )
}

interface ToldTopic<Part> {
  readonly name: string
  readonly partitions: readonly Part[]
}

/** The same for partitions. */
export function answersByPartition<Part extends Told & { readonly partitionIndex: number }, Value>(
  api: string,
  asked: readonly TopicPartition[],
  told: readonly ToldTopic<Part>[],
  valueOf: (part: Part) => Value,
): readonly Outcome<Value>[] {
  const parts = told.flatMap(({ name, partitions }) =>
    partitions.map((part) => ({
      name: partitionName(name, part.partitionIndex),
      part,
      ...errorOf(part),
    })),
  )
  return answersByName(
    api,
    asked.map(partitionNameOf),
    parts,
    ({ name }) => name,
    ({ part }) => valueOf(part),
  )
}

function errorOf({ errorCode, errorMessage = null }: Told): Told {
  return { errorCode, errorMessage }
}

/** A request's topics, each with its items. */
export function byTopic<Item extends TopicPartition, Topic>(
  items: readonly Item[],
  topicOf: (name: string, items: readonly Item[]) => Topic,
): Topic[] {
  return [...Map.groupBy(items, ({ topic }) => topic)].map(([name, ofTopic]) =>
    topicOf(name, ofTopic),
  )
}

export function outcomesByName<Value>(
  names: readonly string[],
  outcomes: readonly Outcome<Value>[],
): Outcomes<Value> {
  return new Map(names.map((name, index) => [name, outcomes[index]!]))
}

/** Topics by name, their partitions by number. */
export function byPartition(one: TopicPartition, other: TopicPartition): number {
  if (one.topic !== other.topic) return one.topic < other.topic ? -1 : 1
  return one.partition - other.partition
}
