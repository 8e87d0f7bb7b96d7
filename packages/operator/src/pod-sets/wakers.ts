import type { Scope } from '../kube/api.ts'
import type { Kind } from '../kube/kinds.ts'
import { keyOf, type KubeObject, type ObjectName } from '../kube/objects.ts'
import type { Controller } from '../runtime/context.ts'
import { digestOf } from '../runtime/digest.ts'
import { Informer, type InformerDoors } from '../runtime/informer.ts'
import type { WorkQueue } from '../runtime/work-queue.ts'

export interface WakerOptions {
  readonly kind: Kind
  readonly labels: Scope['labels']
  /** The resource in the object's namespace whose pass is due; undefined for none. */
  readonly resourceOf: (object: KubeObject) => string | undefined
  /** For kinds whose status the pass writes itself. */
  readonly ignoresStatus?: boolean
}

/** All that stays in memory of a watched object. */
export interface Trace extends KubeObject {
  readonly wakes: string | undefined
  readonly digest: string | undefined
}

export type Waker = Informer<KubeObject, Trace>

/** One informer for each namespace. They only wake passes, which read what they need themselves. */
export function startWakers(
  doors: InformerDoors,
  queue: WorkQueue,
  namespaces: readonly (string | undefined)[],
  options: WakerOptions,
): Waker[] {
  const { kind, labels } = options
  const keep = (object: KubeObject): Trace => traceOf(object, options)
  const onChange = (current: Trace | undefined, previous: Trace | undefined): void => {
    if (current?.digest !== undefined && current.digest === previous?.digest) return
    for (const key of new Set([previous?.wakes, current?.wakes])) {
      if (key !== undefined) queue.add(key)
    }
  }
  return namespaces.map(
    (namespace) => new Informer(doors, { kind, scope: { namespace, labels }, keep, onChange }),
  )
}

/** It is synced once all namespaces have been tried and one is listed: a namespace that fails does not make it unready. */
export function controllerOf(queue: WorkQueue, wakers: readonly Waker[]): Controller {
  const byNamespace = [...Map.groupBy(wakers, ({ namespace }) => namespace).values()]
  const listed = byNamespace.map((group) => Promise.all(group.map(({ synced }) => synced)))
  const attempts = wakers.map(({ attempted }) => attempted)
  return {
    synced: Promise.all([Promise.race(listed), ...attempts]).then(() => {}),
    stop: () => {
      for (const waker of wakers) waker.stop()
      return queue.stop()
    },
  }
}

export function isWatched(wakers: readonly Waker[], name: ObjectName): boolean {
  return wakers.some((waker) => waker.get(keyOf(name)) !== undefined)
}

function traceOf(object: KubeObject, { kind, resourceOf, ignoresStatus }: WakerOptions): Trace {
  const { name, namespace, resourceVersion, ...rest } = object.metadata
  const resource = resourceOf(object)
  return {
    apiVersion: '',
    kind: kind.name,
    metadata: { name, namespace, resourceVersion },
    wakes: resource === undefined ? undefined : keyOf({ namespace, name: resource }),
    // A change of the spec shows in `generation`.
    digest: ignoresStatus === true ? digestOf(rest) : undefined,
  }
}
