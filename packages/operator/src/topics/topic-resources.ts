import { selects } from '../kube/selector.ts'
import type { KafkaTopic } from '../resources/topic.ts'
import { isPaused } from '../runtime/conditions.ts'
import { claimedName, hasFinalizer, isDeleted, isManaged } from './claims.ts'

/**
 * Indexes a namespace's KafkaTopics that match the label selector, by topic name. Updated from watch events and the
 * operator's own writes.
 */
export class TopicResources {
  readonly #selector: string
  readonly #usesFinalizers: boolean
  readonly #wake: (topic: string) => void
  /**
   * All KafkaTopics by name, including those that do not match the label selector, to track their resource
   * versions.
   */
  readonly #byName = new Map<string, KafkaTopic>()
  readonly #byTopic = new Map<string, Map<string, KafkaTopic>>()
  #count = 0

  /**
   * The callback gets a topic's name when one of its KafkaTopics changes and needs reconciliation. The operator's
   * own writes do not trigger it.
   */
  constructor(selector: string, usesFinalizers: boolean, wake: (topic: string) => void) {
    this.#selector = selector
    this.#usesFinalizers = usesFinalizers
    this.#wake = wake
  }

  /** The number of KafkaTopics that match the label selector. */
  get count(): number {
    return this.#count
  }

  topics(): Iterable<string> {
    return this.#byTopic.keys()
  }

  claiming(topic: string): KafkaTopic[] {
    return [...(this.#byTopic.get(topic)?.values() ?? [])]
  }

  isSelected({ metadata }: KafkaTopic): boolean {
    return selects(this.#selector, metadata.labels)
  }

  /**
   * Records the result of the operator's own write immediately, so that the next reconciliation does not depend on
   * watch latency.
   */
  written(resource: KafkaTopic): void {
    const { name, uid } = resource.metadata
    if (this.#byName.get(name)?.metadata.uid === uid) this.#put(resource)
  }

  /**
   * Updates the KafkaTopic index from a watch event. If the resource version is lower than in the previous event,
   * the API server was restored from a backup, so the indexed entry is replaced even though it looks newer.
   */
  watched(current: KafkaTopic, before: KafkaTopic | undefined): void {
    if (before !== undefined && isOlder(current, before)) this.remove(current.metadata.name)
    this.#put(current)
  }

  #put(current: KafkaTopic): void {
    const { name } = current.metadata
    const previous = this.#byName.get(name)
    if (previous !== undefined && isOlder(current, previous)) return
    const needsPass = previous === undefined || this.#differs(current, previous)
    if (previous !== undefined) this.#unlink(previous, needsPass)
    this.#byName.set(name, current)
    if (!this.isSelected(current)) return
    const topic = claimedName(current)
    const claiming = this.#byTopic.get(topic) ?? new Map<string, KafkaTopic>()
    this.#byTopic.set(topic, claiming.set(name, current))
    this.#count++
    if (needsPass) this.#wake(topic)
  }

  remove(name: string): void {
    const previous = this.#byName.get(name)
    this.#byName.delete(name)
    // If the removed KafkaTopic was already marked for deletion, the operator has processed that deletion, so the
    // Kafka topic needs no further reconciliation.
    if (previous !== undefined) this.#unlink(previous, !isDeleted(previous))
  }

  #unlink(resource: KafkaTopic, needsPass: boolean): void {
    const topic = claimedName(resource)
    const claiming = this.#byTopic.get(topic)
    if (claiming?.delete(resource.metadata.name) !== true) return
    this.#count--
    if (claiming.size === 0) this.#byTopic.delete(topic)
    else if (needsPass) this.#wake(topic)
  }

  #differs(current: KafkaTopic, previous: KafkaTopic): boolean {
    const facts: readonly ((resource: KafkaTopic) => unknown)[] = [
      ({ metadata }) => metadata.uid,
      ({ metadata }) => metadata.generation,
      (resource) => this.isSelected(resource),
      claimedName,
      isDeleted,
      isManaged,
      isPaused,
    ]
    return (
      facts.some((fact) => fact(current) !== fact(previous)) ||
      this.#isUnprotected(current, previous)
    )
  }

  /** Whether someone removed the finalizer from a live KafkaTopic, as `kubectl replace` does. */
  #isUnprotected(current: KafkaTopic, previous: KafkaTopic): boolean {
    return (
      this.#usesFinalizers &&
      hasFinalizer(previous) &&
      !hasFinalizer(current) &&
      !isDeleted(current)
    )
  }
}

function isOlder({ metadata: one }: KafkaTopic, { metadata: other }: KafkaTopic): boolean {
  return Number(one.resourceVersion) < Number(other.resourceVersion)
}
