/** The pods that the operator creates, and what the Prometheus Operator makes of PodMonitors for them. */
import { installationOf, readManifests, render } from '@samsa/operator/install'

type Labels = Readonly<Record<string, string>>

export const NAMESPACE = 'kafka'
const IMAGE = 'samsa:test'

export const MANIFESTS = `
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: { name: kafka, labels: { strimzi.io/cluster: my-cluster } }
spec: { replicas: 3, roles: [controller, broker], storage: { type: persistent-claim, size: 1Gi } }
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: { name: my-cluster }
spec:
  kafka: { listeners: [{ name: plain, port: 9092, type: internal, tls: false }] }
  entityOperator: { topicOperator: {}, userOperator: {} }
  kafkaExporter: {}
  cruiseControl: {}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaBridge
metadata: { name: my }
spec:
  replicas: 1
  bootstrapServers: my-cluster-kafka-bootstrap:9092
  http: { port: 8080 }
  metricsConfig:
    type: jmxPrometheusExporter
    valueFrom: { configMapKeyRef: { name: bridge-metrics, key: rules.yaml } }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata: { name: files, annotations: { strimzi.io/use-connector-resources: 'true' } }
spec:
  replicas: 1
  bootstrapServers: my-cluster-kafka-bootstrap:9092
  groupId: files
  configStorageTopic: files-configs
  offsetStorageTopic: files-offsets
  statusStorageTopic: files-status
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: { name: backup }
spec:
  replicas: 1
  target:
    alias: b
    bootstrapServers: backup:9092
    groupId: backup
    configStorageTopic: backup-configs
    offsetStorageTopic: backup-offsets
    statusStorageTopic: backup-status
  mirrors:
    - source: { alias: a, bootstrapServers: my-cluster-kafka-bootstrap:9092 }
      sourceConnector: {}
`

interface Selector {
  readonly matchLabels?: Labels
  readonly matchExpressions?: readonly { key: string; operator: string; values: string[] }[]
}

export interface Container {
  readonly name: string
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[]
  readonly livenessProbe: { readonly httpGet: { readonly port: number | string } }
}

export interface Pod {
  readonly metadata: { readonly name: string; readonly labels: Labels }
  readonly spec: { readonly containers: readonly Container[] }
}

interface Workload {
  readonly kind: string
  readonly metadata: { readonly name: string }
  readonly spec: { readonly pods: readonly Pod[]; readonly template: Pod }
}

interface NetworkPolicy {
  readonly spec: {
    readonly podSelector: Selector
    readonly ingress: readonly { ports: { port: number | string }[]; from?: unknown }[]
  }
}

export interface Endpoint {
  readonly port: string
  readonly path: string
  readonly relabelings?: readonly Readonly<Record<string, unknown>>[]
}

export interface PodMonitor {
  readonly metadata: { readonly name: string }
  readonly spec: { readonly selector: Selector; readonly podMetricsEndpoints: readonly Endpoint[] }
}

export interface Target {
  readonly pod: Pod
  readonly container: Container
  readonly port: Container['ports'][number]
  readonly endpoint: Endpoint
}

/** Returns the objects of `samsa operator install`, and those that the operator creates for `MANIFESTS`. */
export function renderObjects(): readonly object[] {
  const settings = { namespace: NAMESPACE, image: IMAGE }
  const { objects, errors } = render([{ name: 'manifests', text: MANIFESTS }], settings)
  if (errors.length > 0) throw new Error(errors.join('\n'))
  return [
    ...installationOf({ ...settings, watch: undefined }).map(({ object }) => object),
    ...objects,
  ]
}

export function parseObjects<Of>(text: string): readonly Of[] {
  return readManifests(text, 'manifests') as unknown as readonly Of[]
}

export function listPods(objects: readonly object[]): readonly Pod[] {
  return (objects as readonly Workload[]).flatMap(({ kind, metadata, spec }) => {
    if (kind === 'StrimziPodSet') return spec.pods
    if (kind !== 'Deployment') return []
    const name = `${metadata.name}-5d8f7c-x2x4z`
    return [{ ...spec.template, metadata: { ...spec.template.metadata, name } }]
  })
}

export function findTargets({ spec }: PodMonitor, pods: readonly Pod[]): readonly Target[] {
  return pods
    .filter((pod) => selects(spec.selector, pod))
    .flatMap((pod) =>
      pod.spec.containers.flatMap((container) =>
        spec.podMetricsEndpoints.flatMap((endpoint) =>
          container.ports
            .filter(({ name }) => name === endpoint.port)
            .map((port) => ({ pod, container, port, endpoint })),
        ),
      ),
    )
}

/** Whether the NetworkPolicies among `objects` let any pod connect to the target. */
export function isReachable({ pod, port }: Target, objects: readonly object[]): boolean {
  const policies = objects
    .filter((one): one is NetworkPolicy => 'kind' in one && one.kind === 'NetworkPolicy')
    .filter(({ spec }) => selects(spec.podSelector, pod))
  const open = policies.flatMap(({ spec }) => spec.ingress).filter(({ from }) => from === undefined)
  const numbersAndNames = open.flatMap(({ ports }) => ports.map((one) => one.port))
  return (
    policies.length === 0 ||
    numbersAndNames.includes(port.containerPort) ||
    numbersAndNames.includes(port.name)
  )
}

/** Builds the scrape config that the Prometheus Operator would, with a static address in place of pod discovery. */
export function buildScrapeConfig({ pod, container, endpoint }: Target, address: string): object {
  const { name, labels } = pod.metadata
  const discovered = Object.entries(labels).map(([key, value]) => [
    `__meta_kubernetes_pod_label_${key.replaceAll(/\W/g, '_')}`,
    value,
  ])
  const all = {
    ...Object.fromEntries(discovered),
    __meta_kubernetes_namespace: NAMESPACE,
    __meta_kubernetes_pod_name: name,
    namespace: NAMESPACE,
    pod: name,
    container: container.name,
  }
  return {
    job_name: `${name}/${container.name}`,
    metrics_path: endpoint.path,
    static_configs: [{ targets: [address], labels: all }],
    relabel_configs: (endpoint.relabelings ?? []).map(({ sourceLabels, targetLabel, ...rest }) => ({
      ...rest,
      source_labels: sourceLabels,
      target_label: targetLabel,
    })),
  }
}

function selects({ matchLabels = {}, matchExpressions = [] }: Selector, pod: Pod): boolean {
  const { labels } = pod.metadata
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(
      ({ key, operator, values }) => operator === 'In' && values.includes(labels[key] ?? ''),
    )
  )
}
