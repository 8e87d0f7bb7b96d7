import type { Container, Fields, Pod } from '../kube/objects.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'

const listIn = (owner: Fields, field: string): readonly Fields[] =>
  (owner[field] ?? []) as readonly Fields[]

/** Validates a pod spec in advance, because Kubernetes would reject it only after the running pod has been deleted. */
export function checkPod(spec: Pod['spec']): void {
  const volumes = listIn(spec, 'volumes').map(({ name }) => String(name))
  const twice = repeatedIn(volumes)
  if (twice !== undefined) {
    throw new InvalidResourceError(
      `A pod would have two volumes named ${twice}. Rename the one in template.pod.`,
    )
  }
  const containers = [...listIn(spec, 'initContainers'), ...spec.containers] as Container[]
  for (const container of containers) {
    const fault = faultOf(container, volumes)
    if (fault !== undefined) {
      throw new InvalidResourceError(`Container ${container.name} ${fault}.`)
    }
  }
}

function faultOf(container: Container, volumes: readonly string[]): string | undefined {
  const mounts = listIn(container, 'volumeMounts')
  const lacking = mounts.map(({ name }) => String(name)).find((name) => !volumes.includes(name))
  if (lacking !== undefined) {
    return `mounts volume ${lacking}, which its pod does not have: add it to template.pod.volumes`
  }
  const path = repeatedIn(mounts.map(({ mountPath }) => String(mountPath)))
  if (path !== undefined) return `mounts two volumes at ${path}: mount yours under /mnt`
  const probe = ['livenessProbe', 'startupProbe'].find(
    (name) => ((container[name] as Fields | undefined)?.['successThreshold'] ?? 1) !== 1,
  )
  return probe && `has a ${probe} whose successThreshold is not 1: remove that field`
}

function repeatedIn(texts: readonly string[]): string | undefined {
  return texts.find((text, at) => texts.indexOf(text) < at)
}
