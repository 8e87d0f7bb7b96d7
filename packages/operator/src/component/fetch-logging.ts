import type { KubeApi } from '../kube/api.ts'
import { configMapKind } from '../kube/kinds.ts'
import type { Container, Deployment, KubeObject, Pod } from '../kube/objects.ts'
import {
  listLoggingConfigMaps,
  type ResolvedLogging,
  resolveLogging,
} from '../model/external-logging.ts'
import { podSetKind } from '../resources/kinds.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { awaitAll } from '../runtime/await-all.ts'

/**
 * Reads the ConfigMaps of a resource's external `logging`. They are not watched, because that would mean receiving
 * every ConfigMap in the namespace. `workloads` are the resource's StrimziPodSets, Deployments and pods; the first
 * that has a container tells its current levels.
 */
export async function fetchLogging<Of extends KubeObject>(
  api: KubeApi,
  resource: Of,
  workloads: readonly KubeObject[],
): Promise<ResolvedLogging<Of>> {
  const { namespace } = resource.metadata
  const found = await awaitAll(
    listLoggingConfigMaps(resource).map((name) => api.get(configMapKind, { name, namespace })),
  )
  return resolveLogging(resource, {
    configMaps: found.filter((configMap) => configMap !== undefined),
    containers: workloads.flatMap(containersOf),
  })
}

function containersOf(workload: KubeObject): readonly Container[] {
  if (workload.kind === podSetKind.name)
    return (workload as StrimziPodSet).spec.pods.flatMap(({ spec }) => spec.containers)
  const pod = workload.kind === 'Deployment' ? (workload as Deployment).spec.template : workload
  return (pod as Pod).spec.containers
}
