import { selects } from '../kube/selector.ts'
import type { KafkaTopic } from '../resources/topic.ts'
import { isPaused } from '../runtime/conditions.ts'
import { claimedName, hasFinalizer, isDeleted, isManaged } from './claims.ts'

/** The selected KafkaTopics of a namespace by the topics that they claim, as the watch and our own writes tell them. */
export class TopicResources {
  readonly #selector: string
  readonly #usesFinalizers: boolean
  readonly #wake: (topic: string) => void
  /** Also those that are not selected, for their versions. */
  readonly #byName = new Map<string, KafkaTopic>()
  readonly #byTopic = new Map<string, Map<string, KafkaTopic>>()
  #count = 0

  /** `wake` is called for a change that needs a pass, which those of the operator itself do not. */
  constructor(selector: string, usesFinalizers: boolean, wake: (topic: string) => void) {
    this.#selector = selector
    this.#usesFinalizers = usesFinalizers
    this.#wake = wake
  }

  /** Of those that are selected. */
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

  /** The answer to a write counts at once, so that the next pass does not depend on how late the watch is. */
  written(resource: KafkaTopic): void {
    const { name, uid } = resource.metadata
    if (this.#byName.get(name)?.metadata.uid === uid) this.#put(resource)
  }

  /** `before`: what the watch told last. Its versions go back only where the API server was restored from a backup. */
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
    // One that was being deleted has given its topic up then.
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

  /** `kubectl replace` drops finalizers. */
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
