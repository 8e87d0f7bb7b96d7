import { definitionKind, type Kind, typeOf } from '../kube/kinds.ts'
import type { KubeObject, Labels } from '../kube/objects.ts'
import {
  bridgeKind,
  connectKind,
  connectorKind,
  kafkaKind,
  mirrorMakerKind,
  nodePoolKind,
  podSetKind,
  rebalanceKind,
  topicKind,
  userKind,
} from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import { packedDefinitions } from './definitions.table.ts'
import { buildOwnDefinitions } from './own-definitions.ts'
import type { CrdDefinition, Schema } from './schema.ts'

type Reference = NonNullable<Schema['type']> | number

interface Packed {
  readonly resources: readonly (Omit<CrdDefinition, 'kind' | 'schema'> & {
    readonly shape: number
  })[]
  readonly shapes: readonly Schema<Reference>[]
}

/** Returns Strimzi's CRDs, and then Samsa's own. */
export function unpackDefinitions(): CrdDefinition[] {
  const strimzis = unpackStrimziDefinitions()
  return [...strimzis, ...buildOwnDefinitions(strimzis.find(({ kind }) => kind === bridgeKind)!)]
}

export function unpackStrimziDefinitions(): CrdDefinition[] {
  const { resources, shapes } = JSON.parse(packedDefinitions) as Packed
  const schemas: Schema[] = []
  const resolve = (part: Schema | Reference): Schema => {
    if (typeof part === 'number') return schemas[part]!
    return typeof part === 'string' ? { type: part } : part
  }
  for (const { items, additionalProperties: others, properties, ...rest } of shapes) {
    const fields = Object.entries(properties ?? {}).map(([name, part]) => [name, resolve(part)])
    schemas.push({
      ...rest,
      ...(items === undefined ? {} : { items: resolve(items) }),
      ...(others === undefined ? {} : { additionalProperties: resolve(others) }),
      ...(properties === undefined ? {} : { properties: Object.fromEntries(fields) }),
    })
  }
  return [
    kafkaKind,
    nodePoolKind,
    topicKind,
    userKind,
    podSetKind,
    bridgeKind,
    connectKind,
    connectorKind,
    mirrorMakerKind,
    rebalanceKind,
  ].map((kind) => {
    const { shape, ...rest } = resources.find(({ names }) => names['kind'] === kind.name)!
    return { ...rest, kind, schema: resolve(shape) }
  })
}

export function definitionNameOf({ plural, group }: Kind): string {
  return `${plural}.${group}`
}

/** Annotations that stop Helm, Argo CD and Flux from deleting an object. */
export const keepAnnotations: Labels = {
  'helm.sh/resource-policy': 'keep',
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'kustomize.toolkit.fluxcd.io/prune': 'disabled',
}

/** Builds the CustomResourceDefinition object. */
export function definitionObjectOf(definition: CrdDefinition, storedVersion = 'v1'): KubeObject {
  const { kind, names, versions, subresources, columns, schema } = definition
  return {
    ...typeOf(definitionKind),
    metadata: {
      name: definitionNameOf(kind),
      labels: { app: 'strimzi', 'strimzi.io/crd-install': 'true', [label.managed]: 'true' },
      // Deleting a CRD deletes every resource of its kind, and with them the clusters.
      annotations: keepAnnotations,
    },
    spec: {
      group: kind.group,
      names,
      scope: 'Namespaced',
      conversion: { strategy: 'None' },
      versions: versions.map((name) => ({
        name,
        served: true,
        storage: name === storedVersion,
        subresources,
        additionalPrinterColumns: columns,
        schema: { openAPIV3Schema: schema },
      })),
    },
  }
}
