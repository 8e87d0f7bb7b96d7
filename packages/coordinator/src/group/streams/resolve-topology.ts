/**
 * Derives a topology's tasks and internal topics from the topics that exist.
 *
 * | what | partitions |
 * | --- | --- |
 * | repartition topic | as the application fixed them, or else as the largest input of a subtopology that writes to it |
 * | topics that are joined (a copartition group) | all the same; repartition topics adapt to the source topics |
 * | tasks and changelog topics of a subtopology | as its largest input |
 *
 * A group can move between Samsa and Apache Kafka, and an internal topic with another partition count than expected
 * stops the application. So ambiguous cases must get exactly Apache Kafka's result.
 */
import { inHashOrder, javaHash } from '@samsa/base'
import type { TopicsImage } from '@samsa/metadata'
import { ErrorCode } from '@samsa/protocol'
import { sortTopics } from '../modern/member.ts'
import { Rejection } from '../modern/rejection.ts'
import { createStatus, type Status } from './status.ts'
import { TASKS_MAX } from './tasks.ts'
import {
  type InternalTopic,
  listInputs,
  namesOf,
  type Subtopology,
  type Topology,
} from './topology.ts'

const NAMES_SHOWN_MAX = 3

export interface ResolvedSubtopology extends Subtopology {
  readonly taskCount: number
}

export type ResolvedTopology =
  /** Every internal topic has its partition count filled in. */
  | { readonly kind: 'ready'; readonly subtopologies: ReadonlyMap<string, ResolvedSubtopology> }
  | {
      readonly kind: 'waiting'
      readonly status: Status
      readonly missing: readonly InternalTopic[]
    }
  | { readonly kind: 'invalid'; readonly rejection: Rejection }

export function resolveTopology({ value }: Topology, topics: TopicsImage): ResolvedTopology {
  const subtopologies = inHashOrder(value.subtopologies, (each) => javaHash(each.subtopologyId))
  const sources = sortTopics(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))
  const missing = sources.filter((name) => topics.byName(name) === undefined)
  if (missing.length > 0) {
    const detail = `Source topics ${summarize(missing)} are missing.`
    return { kind: 'waiting', status: createStatus('MISSING_SOURCE_TOPICS', detail), missing: [] }
  }
  const counts = new PartitionCounts(subtopologies, topics)
  return counts.decideRepartitionTopics() ?? counts.alignJoinedTopics() ?? counts.finish()
}

/** Decides partition counts in stages. A stage returns a result only if it ends the resolution. */
class PartitionCounts {
  readonly #subtopologies: readonly Subtopology[]
  readonly #topics: TopicsImage
  /** The repartition topics whose partition count the application has set. */
  readonly #fixed: ReadonlyMap<string, number>
  /** The distinct partition counts of the fixed topics. */
  readonly #fixedCounts: ReadonlySet<number>
  readonly #repartitioned: ReadonlySet<string>
  readonly #decided: Map<string, number>

  constructor(subtopologies: readonly Subtopology[], topics: TopicsImage) {
    const repartitioned = subtopologies.flatMap((each) => each.repartitionSourceTopics)
    const fixed = repartitioned.filter(({ partitions }) => partitions !== 0)
    this.#subtopologies = subtopologies
    this.#topics = topics
    this.#fixed = new Map(fixed.map(({ name, partitions }) => [name, partitions]))
    this.#repartitioned = new Set(namesOf(repartitioned))
    this.#decided = new Map(this.#fixed)
    this.#fixedCounts = this.#countsOf([...this.#fixed.keys()])
  }

  decideRepartitionTopics(): ResolvedTopology | undefined {
    const decided = this.#decided
    const hasUndecidedSink = (subtopology: Subtopology): boolean =>
      subtopology.repartitionSinkTopics.some((name) => !decided.has(name))
    for (let pending = this.#subtopologies.filter(hasUndecidedSink); pending.length > 0;) {
      const { size } = decided
      for (const { sourceTopics, repartitionSourceTopics, repartitionSinkTopics } of pending) {
        const count = findLargest([
          ...sourceTopics.map((name) => this.#countOf(name)),
          ...repartitionSourceTopics.map(({ name }) => decided.get(name) ?? 0),
        ])
        if (count === 0) continue
        for (const name of repartitionSinkTopics) if (!decided.has(name)) decided.set(name, count)
      }
      if (decided.size === size) {
        return invalid(
          'Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be resolved.',
        )
      }
      pending = pending.filter(hasUndecidedSink)
    }
    if (this.#repartitioned.values().every((name) => decided.has(name))) return undefined
    return invalid(
      'Failed to compute number of partitions for all repartition topics, because a repartition source topic is never used as a sink topic.',
    )
  }

  alignJoinedTopics(): ResolvedTopology | undefined {
    for (const {
      copartitionGroups,
      sourceTopics,
      repartitionSourceTopics,
    } of this.#subtopologies) {
      for (const group of copartitionGroups) {
        const names = [
          ...group.sourceTopics.flatMap((index) => sourceTopics[index] ?? []),
          ...group.repartitionSourceTopics.flatMap(
            (index) => repartitionSourceTopics[index]?.name ?? [],
          ),
        ]
        const problem = names.length === 0 ? undefined : this.#align(sortTopics(names))
        if (problem !== undefined) return mispartitioned(problem)
      }
    }
    return undefined
  }

  #align(names: readonly string[]): string | undefined {
    const repartitioned = names.filter((name) => this.#repartitioned.has(name))
    const sources = names.filter((name) => !this.#repartitioned.has(name))
    // Without a source topic, Apache Kafka follows the fixed topics of the whole topology, not only of this group.
    const required = sources.length > 0 ? this.#countsOf(sources) : this.#fixedCounts
    if (required.size > 1) {
      const shown = (sources.length > 0 ? sources : names).map(
        (name) => `${name}=${this.#countOf(name)}`,
      )
      return `Following topics do not have the same number of partitions: [{${shown.join(', ')}}]`
    }
    const count = findLargest([...(required.size > 0 ? required : this.#countsOf(names))])
    const other = repartitioned.find(
      (name) => this.#fixed.has(name) && this.#countOf(name) !== count,
    )
    if (other !== undefined) {
      return `Number of partitions [${this.#countOf(other)}] of repartition topic [${other}] doesn't match number of partitions [${count}] of the source topic.`
    }
    for (const name of repartitioned) this.#decided.set(name, count)
    return undefined
  }

  finish(): ResolvedTopology {
    const counted = this.#subtopologies.map((subtopology) => ({
      ...subtopology,
      taskCount: findLargest(listInputs(subtopology).map((name) => this.#countOf(name))),
    }))
    for (const { subtopologyId, stateChangelogTopics, taskCount } of counted) {
      if (taskCount === 0) return invalid(`No source topics found for subtopology ${subtopologyId}`)
      for (const { name } of stateChangelogTopics) this.#decided.set(name, taskCount)
    }
    const tasks = counted.reduce((sum, { taskCount }) => sum + taskCount, 0)
    if (tasks > TASKS_MAX) {
      return invalid(
        `The topology has ${tasks} tasks, but at most ${TASKS_MAX} are supported. Split the application.`,
      )
    }
    const fillIn = (topic: InternalTopic): InternalTopic => ({
      ...topic,
      partitions: topic.partitions === 0 ? this.#decided.get(topic.name)! : topic.partitions,
    })
    const resolved = counted.map((subtopology) => ({
      ...subtopology,
      repartitionSourceTopics: subtopology.repartitionSourceTopics.map(fillIn),
      stateChangelogTopics: subtopology.stateChangelogTopics.map(fillIn),
    }))
    const subtopologies = new Map(resolved.map((each) => [each.subtopologyId, each]))
    return this.#checkInternalTopics(resolved) ?? { kind: 'ready', subtopologies }
  }

  #checkInternalTopics(subtopologies: readonly Subtopology[]): ResolvedTopology | undefined {
    const missing = new Map<string, InternalTopic>()
    for (const { repartitionSourceTopics, stateChangelogTopics } of subtopologies) {
      for (const topic of [...repartitionSourceTopics, ...stateChangelogTopics]) {
        const found = this.#topics.byName(topic.name)?.partitions.length
        if (found === undefined) missing.set(topic.name, topic)
        else if (found !== topic.partitions) {
          return mispartitioned(
            `Existing topic ${topic.name} has different number of partitions: expected ${topic.partitions}, found ${found}`,
          )
        }
      }
    }
    if (missing.size === 0) return undefined
    const detail = `Internal topics are missing: ${summarize([...missing.keys()].sort())}`
    const status = createStatus('MISSING_INTERNAL_TOPICS', detail)
    return { kind: 'waiting', status, missing: [...missing.values()] }
  }

  #countsOf(names: readonly string[]): Set<number> {
    return new Set(names.map((name) => this.#countOf(name)))
  }

  /** Returns the partitions that a topic has, or will have once it is created; 0 if that is not decided yet. */
  #countOf(name: string): number {
    return this.#topics.byName(name)?.partitions.length ?? this.#decided.get(name) ?? 0
  }
}

function findLargest(counts: readonly number[]): number {
  return counts.reduce((largest, count) => Math.max(largest, count), 0)
}

function invalid(message: string): ResolvedTopology {
  return { kind: 'invalid', rejection: new Rejection(ErrorCode.STREAMS_INVALID_TOPOLOGY, message) }
}

function mispartitioned(detail: string): ResolvedTopology {
  const status = createStatus('INCORRECTLY_PARTITIONED_TOPICS', detail)
  return { kind: 'waiting', status, missing: [] }
}

function summarize(names: readonly string[]): string {
  const shown = names.slice(0, NAMES_SHOWN_MAX).join(', ')
  const more = names.length - NAMES_SHOWN_MAX
  return more > 0 ? `${shown} and ${more} additional topics` : shown
}
