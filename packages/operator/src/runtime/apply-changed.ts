import type { KubeApi } from '../kube/api.ts'
import type { Kind } from '../kube/kinds.ts'
import type { KubeObject } from '../kube/objects.ts'
import { amountOf } from '../kube/quantity.ts'
import { annotation } from '../resources/labels.ts'
import { digestOf } from './digest.ts'

/**
 * Applies `desired` unless `live` has it already, so that a pass which finds all in order writes nothing. The digest in
 * an annotation shows fields that are no longer wanted, the comparison those that somebody else has changed.
 */
export async function applyChanged<Of extends KubeObject>(
  api: KubeApi,
  kind: Kind<Of>,
  desired: Of,
  live: Of | undefined,
): Promise<Of> {
  const { apiVersion: _, metadata, ...content } = desired
  const wanted = { ...content, metadata: { ...metadata, resourceVersion: undefined } }
  const digest = digestOf(wanted)
  const isApplied = live?.metadata.annotations?.[annotation.appliedHash] === digest
  if (live !== undefined && isApplied && isWithin(wanted, live)) return live
  const annotations = { ...metadata.annotations, [annotation.appliedHash]: digest }
  return api.apply(kind, { ...desired, metadata: { ...metadata, annotations } })
}

const quantityFields: readonly string[] = ['requests', 'limits', 'sizeLimit']

/** The server adds defaults, leaves out what is empty, zero or false, and writes quantities in its own way. */
function isWithin(wanted: unknown, live: unknown, isQuantity = false): boolean {
  if (wanted === undefined || wanted === null) return true
  if (isQuantity && amountOf(wanted) === amountOf(live)) return true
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

/** Kubernetes adds the finalizer of a load balancer, and the second family of a service with two stacks. */
function ownPartOf(key: string, wanted: unknown, live: unknown): unknown {
  if (!Array.isArray(wanted) || !Array.isArray(live)) return live
  if (key === 'finalizers') return wanted.filter((item) => live.includes(item))
  return key === 'ipFamilies' ? live.slice(0, wanted.length) : live
}
