import { givenSecretNames } from '../certificates/plan-certificates.ts'
import { buildObjects } from '../component/build-objects.ts'
import type { KubeObject } from '../kube/objects.ts'
import { accessOf } from '../model/access.ts'
import { addressesSoFar } from '../model/addresses.ts'
import { claimsOf } from '../model/claims.ts'
import { caKeySecretName } from '../model/names.ts'
import { nodeConfigMapsOf } from '../model/node-config.ts'
import { planCluster } from '../model/plan-cluster.ts'
import type { ClusterFacts } from '../model/plan.ts'
import { podSetsOf } from '../model/pod-sets.ts'
import { listPodReferences, type Reference, referToSecrets } from '../model/references.ts'
import { routesOf } from '../model/routes.ts'
import { servicesOf } from '../model/services.ts'
import type { ModelSettings } from '../model/settings.ts'
import type { Kafka } from '../resources/kafka.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import type { Warning } from '../runtime/conditions.ts'
import { findUserSource } from '../services/balancer-users.ts'
import { planClusterComponents } from '../services/cluster-components.ts'
import { emptySecretsOf } from './empty-secrets.ts'

const CLUSTER_ID = '<cluster id>'

export type Remark = Pick<Warning, 'message' | 'isNote'>

export interface RenderedResource {
  readonly objects: readonly KubeObject[]
  readonly warnings: readonly Remark[]
  /** What the resource needs besides `objects`. */
  readonly references?: readonly Reference[] | undefined
}

/** Renders the objects of a new cluster. Throws `InvalidResourceError`. */
export function renderCluster(
  kafka: Kafka,
  pools: readonly KafkaNodePool[],
  settings: ModelSettings,
): RenderedResource {
  const plan = planCluster({ kafka, pools, podSets: [], occupiedBrokers: new Set(), settings })
  const services = servicesOf(plan)
  const facts: ClusterFacts = {
    clusterId: CLUSTER_ID,
    addresses: addressesSoFar(plan, services).addresses,
    certificateAnnotations: new Map(),
  }
  const objects = [
    ...accessOf(plan).map(({ object }) => object),
    ...claimsOf(plan),
    ...services,
    ...routesOf(plan).map(({ object }) => object),
    ...emptySecretsOf(plan),
    ...nodeConfigMapsOf(plan, facts),
    ...podSetsOf(plan, facts),
    ...planClusterComponents(plan, facts)
      .flatMap((component) => buildObjects(plan, component))
      .map(({ object }) => object),
  ]
  const users = plan.spec.cruiseControl && findUserSource(plan.spec.cruiseControl)
  // A user-provided clients CA needs no key.
  const names = givenSecretNames(plan).filter(
    (name) => name !== caKeySecretName(plan.name, 'clients'),
  )
  const references = [
    ...listPodReferences(objects),
    ...referToSecrets([...names, users?.optional ? undefined : users?.name]),
  ]
  return { objects, warnings: plan.warnings, references }
}
