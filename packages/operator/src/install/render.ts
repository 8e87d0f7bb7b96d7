import { nearestName } from '@samsa/base'
import { keyOf, type KubeObject } from '../kube/objects.ts'
import { defaultModelSettings } from '../model/settings.ts'
import type { Kafka } from '../resources/kafka.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { checkManifest } from './check-manifest.ts'
import { type Definition, unpackDefinitions } from './definitions.ts'
import { pathText } from './field-path.ts'
import { type Manifest, readPlacedManifests } from './read-manifests.ts'
import { renderCluster } from './render-cluster.ts'

export interface Source {
  readonly name: string
  readonly text: string
}

export interface RenderSettings {
  /** Of resources that name none. */
  readonly namespace: string
  readonly image: string
}

export interface Rendering {
  readonly objects: KubeObject[]
  /** Warnings, and what was skipped: a line each. */
  readonly remarks: string[]
  readonly refusals: string[]
}

interface Resource {
  /** `kafka.yaml:1: Kafka my-cluster`. */
  readonly title: string
  readonly kind: string
  /** `namespace/name` of the `Kafka` that it is, or names in its label. */
  readonly cluster: string
  /** Undefined where it was refused. */
  readonly object: KubeObject | undefined
}

/** What the operator makes of manifests in an empty cluster. Throws `RefusedResourceError` where one cannot be read. */
export function render(sources: readonly Source[], settings: RenderSettings): Rendering {
  const rendering: Rendering = { objects: [], remarks: [], refusals: [] }
  const resources = resourcesOf(sources, settings.namespace, rendering)
  const kafkas = resources.filter(({ kind }) => kind === kafkaKind.name)
  const pools = resources.filter(({ kind }) => kind === nodePoolKind.name)
  for (const { title, cluster } of pools) {
    if (kafkas.some((kafka) => kafka.cluster === cluster)) continue
    rendering.remarks.push(
      `${title}: skipped: its label ${label.cluster} names no Kafka of its namespace in these files.`,
    )
  }
  for (const { title, cluster, object } of kafkas) {
    const own = pools.filter((pool) => pool.cluster === cluster).map((pool) => pool.object)
    if (object === undefined || own.includes(undefined)) continue
    try {
      const model = defaultModelSettings(settings.image)
      const { objects, warnings } = renderCluster(object as Kafka, own as KafkaNodePool[], model)
      rendering.objects.push(...objects)
      rendering.remarks.push(...warnings.map((warning) => `${title}: warning: ${warning}`))
    } catch (error) {
      if (!(error instanceof RefusedResourceError)) throw error
      rendering.refusals.push(`${title}: ${error.message}`)
    }
  }
  return rendering
}

function resourcesOf(sources: readonly Source[], namespace: string, into: Rendering): Resource[] {
  const definitions = unpackDefinitions().filter(({ kind }) => kind !== podSetKind)
  const resources = new Map<string, Resource>()
  for (const manifest of sources.flatMap(({ text, name }) => readPlacedManifests(text, name))) {
    const { kind, metadata } = manifest.object
    const title = `${manifest.placeOf([])}: ${kind} ${metadata.name}`
    const definition = definitions.find((one) => one.kind.name === kind)
    if (definition === undefined) {
      const meant = meantKind(manifest.object, definitions)
      if (meant !== undefined)
        into.refusals.push(`${title}: there is no such kind. Did you mean ${meant}?`)
      else into.remarks.push(`${title}: skipped: the operator makes nothing of this kind.`)
      continue
    }
    const name = { name: metadata.name, namespace: metadata.namespace || namespace }
    const key = `${kind} ${keyOf(name)}`
    if (resources.has(key)) into.remarks.push(`${title}: warning: it replaces an earlier one.`)
    const owner = kind === kafkaKind.name ? metadata.name : metadata.labels?.[label.cluster]
    const object = checked(definition, manifest, into)
    resources.set(key, {
      title,
      kind,
      cluster: keyOf({ ...name, name: typeof owner === 'string' ? owner : '' }),
      object: object && { ...object, metadata: { ...object.metadata, ...name, uid: '<uid>' } },
    })
  }
  return [...resources.values()]
}

function meantKind(
  { apiVersion, kind }: KubeObject,
  definitions: readonly Definition[],
): string | undefined {
  const ofGroup = definitions.filter((one) => apiVersion.startsWith(`${one.kind.group}/`))
  return nearestName(
    kind,
    ofGroup.map((one) => one.kind.name),
  )
}

function checked(
  definition: Definition,
  manifest: Manifest,
  into: Rendering,
): KubeObject | undefined {
  const result = checkManifest(definition, manifest.object)
  if (result.ok) return result.value
  const { kind, metadata } = manifest.object
  for (const { path, message } of result.failure) {
    const place = manifest.placeOf(path)
    into.refusals.push(`${place}: ${kind} ${metadata.name}: ${pathText(path)} ${message}`)
  }
  return undefined
}
