import type { ListScope } from '../kube/api.ts'
import type { Kind } from '../kube/kinds.ts'
import { keyOf, type KubeObject, type ObjectName } from '../kube/objects.ts'
import type { ResourceController } from '../runtime/context.ts'
import { digestOf } from '../runtime/digest.ts'
import { Informer, type InformerDoors } from '../runtime/informer.ts'
import type { WorkQueue } from '../runtime/work-queue.ts'

export interface EventSourceOptions {
  readonly kind: Kind
  readonly labels: ListScope['labels']
  /** Maps a watched object to the name of the resource to reconcile, in the same namespace; undefined for none. */
  readonly resourceOf: (object: KubeObject) => string | undefined
  /**
   * If true, changes to only an object's status trigger no reconciliation. Set for kinds whose status the operator
   * writes itself.
   */
  readonly ignoresStatus?: boolean
}

/** The small part of a watched object that is cached in memory. */
export interface WatchedSummary extends KubeObject {
  readonly wakes: string | undefined
  readonly digest: string | undefined
}

export type EventSource = Informer<KubeObject, WatchedSummary>

/**
 * Starts one informer per namespace. Informers only trigger reconciliations; each reconciliation reads the objects
 * that it needs itself.
 */
export function startEventSources(
  doors: InformerDoors,
  queue: WorkQueue,
  namespaces: readonly (string | undefined)[],
  options: EventSourceOptions,
): EventSource[] {
  const { kind, labels } = options
  const keep = (object: KubeObject): WatchedSummary => summarize(object, options)
  const onChange = (
    current: WatchedSummary | undefined,
    previous: WatchedSummary | undefined,
  ): void => {
    if (current?.digest !== undefined && current.digest === previous?.digest) return
    for (const key of new Set([previous?.wakes, current?.wakes])) {
      if (key !== undefined) queue.add(key)
    }
  }
  return namespaces.map(
    (namespace) => new Informer(doors, { kind, scope: { namespace, labels }, keep, onChange }),
  )
}

/**
 * Combines a work queue and its informers into a `ResourceController`. It counts as synced once listing has been
 * attempted in every namespace and has succeeded in one, so a failing namespace does not make the operator unready.
 */
export function controllerOf(
  queue: WorkQueue,
  sources: readonly EventSource[],
): ResourceController {
  const byNamespace = [...Map.groupBy(sources, ({ namespace }) => namespace).values()]
  const listed = byNamespace.map((group) => Promise.all(group.map(({ synced }) => synced)))
  const attempts = sources.map(({ attempted }) => attempted)
  return {
    synced: Promise.all([Promise.race(listed), ...attempts]).then(() => {}),
    stop: () => {
      for (const source of sources) source.stop()
      return queue.stop()
    },
  }
}

export function isWatched(sources: readonly EventSource[], name: ObjectName): boolean {
  return sources.some((source) => source.get(keyOf(name)) !== undefined)
}

function summarize(
  object: KubeObject,
  { kind, resourceOf, ignoresStatus }: EventSourceOptions,
): WatchedSummary {
  const { name, namespace, resourceVersion, ...rest } = object.metadata
  const resource = resourceOf(object)
  return {
    apiVersion: '',
    kind: kind.name,
    metadata: { name, namespace, resourceVersion },
    wakes: resource === undefined ? undefined : keyOf({ namespace, name: resource }),
    // A digest of the object's Kubernetes metadata is enough to detect spec changes, because they increment
    // `metadata.generation`.
    digest: ignoresStatus === true ? digestOf(rest) : undefined,
  }
}
