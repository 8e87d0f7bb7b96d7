import { configMapKind, podKind, secretKind, serviceKind } from '../kube/kinds.ts'
import { nameOfKey } from '../kube/objects.ts'
import {
  controllerOf,
  type EventSource,
  isWatched,
  startEventSources,
} from '../pod-sets/event-sources.ts'
import { podSetKind } from '../resources/kinds.ts'
import { label, managedSelector } from '../resources/labels.ts'
import type { OperatorContext, ResourceController } from '../runtime/context.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { countResources, createPeriodicCounter, measured } from '../runtime/metrics.ts'
import { type PassResult, RECHECK_MS, WorkQueue } from '../runtime/work-queue.ts'
import type { ComponentDefinition, ComponentResource } from './component-resource.ts'
import { queueBindingOwners, removeInitBinding } from './init-binding.ts'
import { reconcileComponent, type ReconcileOptions } from './reconcile-component.ts'

export interface ComponentOperatorOptions extends ReconcileOptions {
  /** Label selector for the resources that this operator manages; undefined for all. */
  readonly resourceSelector: string | undefined
}

const PASSES_AT_ONCE_MAX = 5

/**
 * Starts the controller for one kind of resource, such as `KafkaBridge`. It counts as synced even if it cannot list
 * them, because an operator whose image alone was upgraded lacks the CRD and the RBAC rule, and must still run its
 * Kafka clusters. It keeps trying, so installing them later needs no restart.
 */
export function startComponentOperator<Of extends ComponentResource>(
  context: OperatorContext,
  options: ComponentOperatorOptions,
  definition: ComponentDefinition<Of>,
): ResourceController {
  const { namespaces, resourceSelector } = options
  const { kind, workloadKind } = definition
  const queue = new WorkQueue({
    ...context,
    concurrency: PASSES_AT_ONCE_MAX,
    resyncMs: options.resyncMs,
    onPeriodic: createPeriodicCounter(context, kind.name),
    reconcile: (key) => reconcile(context, options, definition, resources, key),
  })
  const resources: readonly EventSource[] = startEventSources(context, queue, namespaces, {
    kind,
    labels: resourceSelector,
    resourceOf: ({ metadata }) => metadata.name,
    ignoresStatus: true,
  })
  // The operator replaces a StrimziPodSet's pods itself, so it must watch them.
  const workloads = workloadKind === podSetKind ? [podSetKind, podKind] : [workloadKind]
  const objects = [...workloads, serviceKind, configMapKind, secretKind].flatMap((objectKind) =>
    startEventSources(context, queue, namespaces, {
      kind: objectKind,
      labels: `${managedSelector},${label.kind}=${kind.name}`,
      resourceOf: ({ metadata }) => metadata.labels?.[label.cluster],
    }),
  )
  void queueBindingOwners(context, queue, namespaces, kind)
  countResources(context, kind.name, () => resources.flatMap((one) => [...one.values()]).length)
  const sources = [...resources, ...objects]
  return {
    ...controllerOf(queue, sources),
    synced: Promise.all(sources.map(({ attempted }) => attempted)).then(() => {}),
  }
}

async function reconcile<Of extends ComponentResource>(
  context: OperatorContext,
  options: ComponentOperatorOptions,
  definition: ComponentDefinition<Of>,
  resources: readonly EventSource[],
  key: string,
): Promise<PassResult> {
  const { kind, type } = definition
  const name = nameOfKey(key)
  const resource = await context.api.get(kind, name)
  if (resource === undefined) {
    await removeInitBinding(context, { ...name, kind: kind.name }, type)
    return {}
  }
  // Skip a resource that does not match the label selector, or is so new that its watch event has not arrived yet.
  if (!isWatched(resources, name)) return {}
  try {
    return await measured(context, kind.name, name.namespace, () =>
      reconcileComponent(context, options, definition, resource),
    )
  } catch (error) {
    // If the resource is invalid, its status already says so, and an immediate retry would not help.
    if (!(error instanceof InvalidResourceError)) throw error
    return { againMs: Math.min(options.resyncMs, RECHECK_MS) }
  }
}
