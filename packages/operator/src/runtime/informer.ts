import { type Clock, type Logger, messageOf, type Random, type Timer } from '@samsa/base'
import type { KubeApi, ListScope, Watch, WatchEvent } from '../kube/api.ts'
import type { Kind } from '../kube/kinds.ts'
import { hasStatus, httpStatus, KubeError } from '../kube/kube-error.ts'
import { keyOf, type KubeObject } from '../kube/objects.ts'
import { retryDelayMs } from './backoff.ts'

export interface InformerDoors {
  readonly api: KubeApi
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

export interface InformerOptions<Of extends KubeObject, Kept extends KubeObject> {
  readonly kind: Kind<Of>
  readonly scope: ListScope
  /** Strips a watched object down to the fields that are kept in the cache. */
  readonly keep: (object: Of) => Kept
  /**
   * Called with an object's previous and current state after the cache is updated. The previous state is undefined
   * for a new object, and the current state for a deleted one.
   */
  readonly onChange: (current: Kept | undefined, previous: Kept | undefined) => void
  /**
   * Receives an object's last state when a DELETED watch event arrives, after `onChange`. Not called for an object
   * that is only missing from a relist.
   */
  readonly onDeletedEvent?: (object: Of) => void
}

/**
 * A watch that ends sooner than this counts as failed, so that a proxy that drops every watch does not cause a
 * tight loop.
 */
const WATCH_MS_MIN = 1000

/**
 * Caches the objects of one kind by listing them and then watching from the list's resource version. An ended watch
 * resumes from its last event or bookmark. If the server rejects the watch, as with 410 Gone, the informer lists
 * again and reports the differences.
 */
export class Informer<Of extends KubeObject, Kept extends KubeObject = Of> {
  /** Resolves once the objects have been listed for the first time. */
  readonly synced: Promise<void>
  /** Resolves once the first attempt to list the objects has succeeded or failed. */
  readonly attempted: Promise<void>
  readonly namespace: string | undefined
  readonly #doors: InformerDoors
  readonly #options: InformerOptions<Of, Kept>
  readonly #objects = new Map<string, Kept>()
  #onSynced: () => void = () => {}
  #onFailed: () => void = () => {}
  /** The last logged error, so that a persistent failure (such as a deleted namespace) is logged only once. */
  #loggedReason: string | undefined
  /** The resource version to watch from; undefined if a new list is needed. */
  #resourceVersion: string | undefined
  #failures = 0
  #watch: Watch | undefined
  #timer: Timer | undefined
  #isStopped = false

  constructor(doors: InformerDoors, options: InformerOptions<Of, Kept>) {
    this.#doors = doors
    this.#options = options
    this.synced = new Promise((resolve) => (this.#onSynced = resolve))
    const failed = new Promise<void>((resolve) => (this.#onFailed = resolve))
    this.attempted = Promise.race([this.synced, failed])
    this.namespace = options.scope.namespace
    this.#follow()
  }

  /** Returns a cached object by its `keyOf` key. */
  get(key: string): Kept | undefined {
    return this.#objects.get(key)
  }

  values(): Iterable<Kept> {
    return this.#objects.values()
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
    this.#watch?.close()
  }

  #follow(): void {
    const { clock } = this.#doors
    const startMs = clock.monotonicMs()
    const again = (error?: unknown): void => {
      if (this.#isStopped) return
      // Relist after any error status, not only 410: a server restored from a backup rejects the resource version
      // as too new.
      const isRejected = error instanceof KubeError && error.status !== httpStatus.none
      if (isRejected) this.#resourceVersion = undefined
      if (error !== undefined && !hasStatus(error, httpStatus.gone)) this.#warn(error)
      const hasLasted = clock.monotonicMs() - startMs >= WATCH_MS_MIN
      if (error === undefined) this.#loggedReason = undefined
      this.#failures = hasLasted && error === undefined ? 0 : this.#failures + 1
      const delayMs = this.#failures === 0 ? 0 : retryDelayMs(this.#failures, this.#doors.random)
      this.#timer = clock.setTimer(delayMs, () => this.#follow())
    }
    this.#listAndWatch().then(() => again(), again)
  }

  #warn(error: unknown): void {
    this.#onFailed()
    const reason = messageOf(error)
    if (reason === this.#loggedReason) return
    this.#loggedReason = reason
    this.#doors.logger.log('warn', `cannot watch ${this.#options.kind.plural}`, { reason })
  }

  async #listAndWatch(): Promise<void> {
    const { kind, scope } = this.#options
    const version = this.#resourceVersion ?? (await this.#list())
    if (this.#isStopped) return
    this.#watch = this.#doors.api.watch(kind, scope, version, (event) => this.#take(event))
    await this.#watch.ended
  }

  async #list(): Promise<string> {
    const { kind, scope } = this.#options
    const { items, resourceVersion } = await this.#doors.api.list(kind, scope)
    if (this.#isStopped) return resourceVersion
    const listed = new Set(items.map(({ metadata }) => keyOf(metadata)))
    for (const key of [...this.#objects.keys()]) if (!listed.has(key)) this.#remove(key)
    for (const item of items) this.#put(item)
    this.#resourceVersion = resourceVersion
    this.#onSynced()
    return resourceVersion
  }

  #take(event: WatchEvent<Of>): void {
    if (this.#isStopped) return
    this.#failures = 0
    if (event.type === 'BOOKMARK') {
      this.#resourceVersion = event.resourceVersion
      return
    }
    const { metadata } = event.object
    this.#resourceVersion = metadata.resourceVersion
    if (event.type === 'DELETED') this.#remove(keyOf(metadata))
    else this.#put(event.object)
    if (event.type === 'DELETED') this.#options.onDeletedEvent?.(event.object)
  }

  #put(object: Of): void {
    const key = keyOf(object.metadata)
    const previous = this.#objects.get(key)
    if (previous?.metadata.resourceVersion === object.metadata.resourceVersion) return
    const current = this.#options.keep(object)
    this.#objects.set(key, current)
    this.#options.onChange(current, previous)
  }

  #remove(key: string): void {
    const previous = this.#objects.get(key)
    if (this.#objects.delete(key)) this.#options.onChange(undefined, previous)
  }
}
