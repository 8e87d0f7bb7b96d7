/**
 * Applies `deleteClaim: false` and `generateSecretOwnerReference: false`. They are read from the resources as given,
 * not from the plan, so they take effect even if the rest of the change is invalid, ignored or postponed.
 */
import { claimKind, secretKind } from '../kube/kinds.ts'
import type { ObjectMeta, PersistentVolumeClaim } from '../kube/objects.ts'
import type { DesiredObject } from '../model/plan.ts'
import { dataVolumesOf } from '../model/volumes.ts'
import { kafkaKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import type { NodePoolSpec } from '../resources/node-pool.ts'
import type { Storage } from '../resources/shared.ts'
import { awaitAll } from '../runtime/await-all.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { caSecretNames } from './needed-names.ts'

type Resources = Pick<ClusterPass, 'kafka' | 'pools'>

const KEPT = { [annotation.deleteClaim]: 'false' }

/** Detaches the claims and CA Secrets that must outlive their nodes. Returns all objects in their new state. */
export function protectData(
  pass: Resources & Pick<ClusterPass, 'context'>,
  own: readonly DesiredObject[],
): Promise<DesiredObject[]> {
  const { context, kafka } = pass
  const keptCas = (['cluster', 'clients'] as const).filter((role) => {
    const ca = kafka.spec?.[`${role}Ca`]
    return ca?.generateSecretOwnerReference === false || ca?.generateCertificateAuthority === false
  })
  const keptSecrets = caSecretNames(kafka.metadata.name, keptCas)
  const protect = async ({ kind, object }: DesiredObject): Promise<DesiredObject> => {
    const { metadata } = object
    const { name, ownerReferences = [] } = metadata
    const others = ownerReferences.filter((owner) => owner.kind !== kafkaKind.name)
    const isDue =
      kind === claimKind
        ? isDeletable(metadata) && readDeleteClaim(pass, metadata) === false
        : kind === secretKind &&
          keptSecrets.includes(name) &&
          others.length < ownerReferences.length
    if (!isDue) return { kind, object }
    const changes = {
      ownerReferences: others.length === 0 ? null : others,
      ...(kind === claimKind && { annotations: KEPT }),
    }
    return { kind, object: await context.api.patch(kind, metadata, { metadata: changes }) }
  }
  return awaitAll(own.map(protect))
}

/** Corrects the claims of a plan, which uses a pool's earlier storage while a change of it is ignored or postponed. */
export function keepProtectedClaims(
  pass: ClusterPass,
  planned: readonly PersistentVolumeClaim[],
): PersistentVolumeClaim[] {
  const live = new Map(
    pass.inventory.observed(claimKind).map(({ metadata }) => [metadata.name, metadata]),
  )
  return planned.map((claim) => {
    const { metadata } = claim
    if (readDeleteClaim(pass, metadata) ?? isDeletable(live.get(metadata.name) ?? metadata))
      return claim
    const annotations = { ...metadata.annotations, ...KEPT }
    return { ...claim, metadata: { ...metadata, annotations, ownerReferences: undefined } }
  })
}

function isDeletable({ annotations }: ObjectMeta): boolean {
  return annotations?.[annotation.deleteClaim] === 'true'
}

/** Returns undefined if the resources no longer have the claim's pool or volume. */
function readDeleteClaim(resources: Resources, { name, labels }: ObjectMeta): boolean | undefined {
  const storage = findStorage(resources, labels?.[label.poolName])
  if (storage === undefined) return undefined
  const isOn = (volume: string): boolean =>
    name.startsWith(`${volume}-${resources.kafka.metadata.name}-`)
  // A change to or from JBOD renames the volumes, so any of them may stand for the claim.
  const isRenamed = isOn('data') === (storage.type === 'jbod')
  const volumes = dataVolumesOf(storage).filter((volume) => isRenamed || isOn(volume.name))
  return volumes.length === 0 ? undefined : volumes.every(({ spec }) => spec.deleteClaim === true)
}

function findStorage(
  { kafka: { spec }, pools }: Resources,
  name: string | undefined,
): Storage | undefined {
  const pool = pools.find(({ metadata }) => metadata.name === name)
  if (pool !== undefined) return pool.spec?.storage
  if (name === 'kafka') return spec?.kafka?.storage
  const zookeeper = spec?.['zookeeper'] as Partial<NodePoolSpec> | undefined
  return name === 'controllers' ? zookeeper?.storage : undefined
}
