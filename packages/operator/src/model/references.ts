/** What a resource refers to but the operator does not create. The status and `render` both report what is missing. */
import { claimKind, configMapKind, type Kind, secretKind } from '../kube/kinds.ts'
import type { Fields, KubeObject, Pod } from '../kube/objects.ts'

export interface Reference {
  readonly kind: Kind
  readonly name: string
  /** The entry that the Secret or ConfigMap must have. */
  readonly key?: string | undefined
  /** Where the reference is, for messages, such as `volume certs`. */
  readonly place: string
}

/** Kubernetes creates this ConfigMap in every namespace. */
const ROOT_CA_CONFIG_MAP = 'kube-root-ca.crt'

const listIn = (owner: unknown, field: string): readonly Fields[] =>
  ((owner as Fields | undefined)?.[field] ?? []) as readonly Fields[]

/** Lists the objects without which the pods of these workloads cannot start, except those among `objects`. */
export function listPodReferences(objects: readonly KubeObject[]): Reference[] {
  const included = new Set(objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`))
  included.add(`${configMapKind.name} ${ROOT_CA_CONFIG_MAP}`)
  return objects
    .flatMap(({ spec }) => podSpecsIn(spec as Fields | undefined))
    .flatMap(listReferencesOfPod)
    .filter(({ kind, name }) => !included.has(`${kind.name} ${name}`))
}

export function referToSecrets(names: readonly (string | undefined)[]): Reference[] {
  return names.flatMap((name) => (name ? { kind: secretKind, name, place: 'its spec' } : []))
}

/** Describes each reference whose object, or whose key in it, `find` does not return. */
export function describeMissing(
  references: readonly Reference[],
  find: (reference: Reference) => KubeObject | undefined,
  absence: string,
): string[] {
  const problems = references.flatMap((reference) => {
    const { kind, name, key, place } = reference
    const object = find(reference)
    const subject = `${kind.name} ${name}, referenced in ${place},`
    if (object === undefined) return `${subject} ${absence}.`
    const entries = ['data', 'stringData', 'binaryData'].flatMap((field) =>
      Object.keys(object[field] ?? {}),
    )
    return key === undefined || entries.includes(key) ? [] : `${subject} has no key ${key}.`
  })
  return [...new Set(problems)]
}

/** Finds the pod specs in the spec of a StrimziPodSet, Deployment, Job or CronJob. */
function podSpecsIn(spec: Fields | undefined): Pod['spec'][] {
  if (spec === undefined) return []
  if ('containers' in spec) return [spec as Pod['spec']]
  const inner = [...listIn(spec, 'pods'), spec['template'], spec['jobTemplate']] as (
    | KubeObject
    | undefined
  )[]
  return inner.flatMap((one) => podSpecsIn(one?.['spec'] as Fields | undefined))
}

function listReferencesOfPod(spec: Pod['spec']): Reference[] {
  const refer = (kind: Kind, given: unknown, place: string): Reference[] => {
    const source = given as Readonly<Record<string, string | undefined>> | undefined
    const name = source?.['secretName'] ?? source?.['claimName'] ?? source?.['name']
    if (!name || source?.['optional']) return []
    const keys = [source?.['key'], ...listIn(source, 'items').map(({ key }) => key as string)]
    return keys.map((key) => ({ kind, name, key, place }))
  }
  const volumes = listIn(spec, 'volumes')
  const ofVolumes = volumes.flatMap((volume) => {
    const place = `volume ${String(volume['name'])}`
    return [volume, ...listIn(volume['projected'], 'sources')].flatMap((source) => [
      ...refer(secretKind, source['secret'], place),
      ...refer(configMapKind, source['configMap'], place),
      ...refer(claimKind, source['persistentVolumeClaim'], place),
    ])
  })
  const ofVariables = [...listIn(spec, 'initContainers'), ...spec.containers]
    .flatMap((container) => listIn(container, 'env'))
    .flatMap(({ name, valueFrom }) => {
      const [source, place] = [valueFrom as Fields | undefined, `variable ${String(name)}`]
      return [
        ...refer(secretKind, source?.['secretKeyRef'], place),
        ...refer(configMapKind, source?.['configMapKeyRef'], place),
      ]
    })
  // The Secrets Store CSI driver creates its Secrets only once a pod mounts its volume.
  const mayCreateSecrets = volumes.some((volume) => volume['csi'] !== undefined)
  return [...ofVolumes, ...ofVariables].filter(
    ({ kind }) => kind !== secretKind || !mayCreateSecrets,
  )
}
