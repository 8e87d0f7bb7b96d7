import type { KubeApi } from '../kube/api.ts'
import { deploymentKind, type Kind } from '../kube/kinds.ts'
import type { Deployment, Fields, KubeObject, Labels } from '../kube/objects.ts'
import { parseQuantity } from '../kube/quantity.ts'
import { annotation } from '../resources/labels.ts'
import { digestOf } from './digest.ts'
import { dryRunDeploymentPod } from './dry-run.ts'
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
  if (live !== undefined && isApplied(desired, live)) return live
  if (kind.name === deploymentKind.name && live !== undefined) {
    // With the Recreate strategy, Kubernetes deletes the old pods before it tries a new one.
    const [next, old] = [desired as KubeObject as Deployment, live as KubeObject as Deployment]
    if (isWithin({ strategy: { type: 'Recreate' } }, next.spec))
      await dryRunDeploymentPod(api, next, old)
  }
  const { metadata } = desired
  const annotations = { ...metadata.annotations, ...marksOf(desired) }
  return api.apply(kind, { ...desired, metadata: { ...metadata, annotations } })
}

export function isApplied(desired: KubeObject, live: KubeObject): boolean {
  return hasAnnotations(live.metadata, marksOf(desired)) && isWithin(contentOf(desired), live)
}

function contentOf(object: KubeObject): Fields {
  const { apiVersion: _, metadata, ...content } = object
  return { ...content, metadata: { ...metadata, resourceVersion: undefined } }
}

function marksOf(desired: KubeObject): Labels {
  return { [annotation.appliedHash]: digestOf(contentOf(desired)), ...nameMarkOf(desired.metadata) }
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
