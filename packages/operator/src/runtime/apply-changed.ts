import type { KubeApi } from '../kube/api.ts'
import type { Kind } from '../kube/kinds.ts'
import type { KubeObject } from '../kube/objects.ts'
import { parseQuantity } from '../kube/quantity.ts'
import { annotation } from '../resources/labels.ts'
import { digestOf } from './digest.ts'
import { hasAnnotations, nameMarkOf } from './ownership.ts'

/**
 * Applies an object unless the live object already matches it, so that an idle reconciliation writes nothing. A
 * digest annotation detects fields that are no longer desired, and a field comparison detects changes by other
 * writers.
 */
export async function applyChanged<Of extends KubeObject>(
  api: KubeApi,
  kind: Kind<Of>,
  desired: Of,
  live: Of | undefined,
): Promise<Of> {
  const { apiVersion: _, metadata, ...content } = desired
  const wanted = { ...content, metadata: { ...metadata, resourceVersion: undefined } }
  const marks = { [annotation.appliedHash]: digestOf(wanted), ...nameMarkOf(metadata) }
  if (live !== undefined && hasAnnotations(live.metadata, marks) && isWithin(wanted, live))
    return live
  const annotations = { ...metadata.annotations, ...marks }
  return api.apply(kind, { ...desired, metadata: { ...metadata, annotations } })
}

const quantityFields: readonly string[] = ['requests', 'limits', 'sizeLimit']

/**
 * Whether the live object has every desired value. The comparison allows for the API server adding defaults,
 * normalizing quantities, and omitting empty, zero or false values.
 */
function isWithin(wanted: unknown, live: unknown, isQuantity = false): boolean {
  if (wanted === undefined || wanted === null) return true
  if (isQuantity && parseQuantity(wanted) === parseQuantity(live)) return true
  if (typeof wanted !== 'object') return wanted === live || (live === undefined && !wanted)
  if (Array.isArray(wanted)) {
    const items: readonly unknown[] = Array.isArray(live) ? live : []
    return wanted.length === items.length && wanted.every((item, at) => isWithin(item, items[at]))
  }
  const fields = (live ?? {}) as Readonly<Record<string, unknown>>
  return Object.entries(wanted).every(([key, value]) =>
    isWithin(value, ownPartOf(key, value, fields[key]), isQuantity || quantityFields.includes(key)),
  )
}

/**
 * Drops list entries that Kubernetes adds itself: a load balancer's finalizer, and the second IP family of a
 * dual-stack Service.
 */
function ownPartOf(key: string, wanted: unknown, live: unknown): unknown {
  if (!Array.isArray(wanted) || !Array.isArray(live)) return live
  if (key === 'finalizers') return wanted.filter((item) => live.includes(item))
  return key === 'ipFamilies' ? live.slice(0, wanted.length) : live
}
