import { type Labels, type ObjectMeta, ownerReferenceTo } from '../kube/objects.ts'
import { label } from '../resources/labels.ts'
import type { MetadataTemplate } from '../resources/shared.ts'
import type { ClusterPlan, PoolPlan } from './plan.ts'

type Cluster = Pick<ClusterPlan, 'name' | 'namespace' | 'kafka' | 'settings'>

export type ComponentType = 'kafka' | 'entity-operator' | 'certificate-authority'

const LABEL_LENGTH_MAX = 63

/** The labels by which Services and policies select a component's pods. */
export function selectorLabels({ name }: Pick<Cluster, 'name'>, component: ComponentType): Labels {
  return {
    [label.cluster]: name,
    [label.kind]: 'Kafka',
    [label.name]: labelValue(`${name}-${component}`),
  }
}

/** Builds the metadata of an object owned by the `Kafka`, including inherited and template labels. */
export function metadataOf(
  cluster: Cluster,
  component: ComponentType,
  name: string,
  ...templates: readonly (MetadataTemplate | undefined)[]
): ObjectMeta {
  const { kafka, namespace, settings } = cluster
  const inherited = Object.entries(kafka.metadata.labels ?? {}).filter(
    ([key]) => !settings.excludedLabels.test(key),
  )
  const all = (field: keyof MetadataTemplate): Labels =>
    Object.fromEntries(templates.flatMap((template) => Object.entries(template?.[field] ?? {})))
  const annotations = all('annotations')
  return {
    name,
    namespace,
    labels: {
      ...Object.fromEntries(inherited),
      'app.kubernetes.io/name': component,
      'app.kubernetes.io/instance': cluster.name,
      'app.kubernetes.io/part-of': labelValue(`strimzi-${cluster.name}`),
      'app.kubernetes.io/managed-by': 'strimzi-cluster-operator',
      ...all('labels'),
      ...selectorLabels(cluster, component),
      [label.componentType]: component,
      [label.managed]: 'true',
    },
    annotations: Object.keys(annotations).length === 0 ? undefined : annotations,
    ownerReferences: [ownerReferenceTo(kafka)],
  }
}

export function labelValue(text: string): string {
  return text.slice(0, LABEL_LENGTH_MAX).replace(/[-._]+$/, '')
}

/** Builds the metadata of a Kubernetes object that belongs to a node pool, including the pool's labels. */
export function poolMetadataOf(
  cluster: Cluster,
  pool: PoolPlan,
  name: string,
  ...templates: readonly (MetadataTemplate | undefined)[]
): ObjectMeta {
  const inherited = Object.entries(pool.resource?.metadata.labels ?? {}).filter(
    ([key]) => !cluster.settings.excludedLabels.test(key),
  )
  const labels = { ...Object.fromEntries(inherited), [label.poolName]: pool.name }
  return metadataOf(cluster, 'kafka', name, { labels }, ...templates)
}
