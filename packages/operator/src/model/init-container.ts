/** `kafka-init` asks Kubernetes what only a scheduled pod can know: the rack and the addresses of its machine. */
import { clusterRoleBindingKind, clusterRoleKind, typeOf } from '../kube/kinds.ts'
import type { Container } from '../kube/objects.ts'
import { advertisedOf } from './addresses.ts'
import { containerOf, type Named } from './containers.ts'
import { metadataOf } from './metadata.ts'
import { INIT_ROLE, initBindingName, kafkaName, mountPaths } from './names.ts'
import type { ClusterPlan, Desired, NodePlan } from './plan.ts'
import { topologyKeyOf } from './rack.ts'

/** What a node's pod has for it. */
export interface InitParts {
  readonly containers?: readonly Container[]
  readonly volumes: readonly Named[]
  /** Of the node's own container, which gets the findings and no token. */
  readonly mounts: readonly Named[]
}

const FINDINGS_VOLUME = 'rack-volume'
const TOKEN_VOLUME = 'kube-api-access'
const TOKEN_SECONDS = 3600

export function initPartsOf(plan: ClusterPlan, node: NodePlan): InitParts {
  const questions = questionsOf(plan, node)
  if (questions.length === 0) return { volumes: [], mounts: [] }
  const { kafka } = plan.spec
  const { resources, template } = node.pool.spec
  const findings = { name: FINDINGS_VOLUME, mountPath: mountPaths.init }
  const parts = {
    name: 'kafka-init',
    image: kafka.brokerRackInitImage ?? kafka.image,
    args: ['operator', 'init-node'],
    env: [{ name: 'NODE_NAME', valueFrom: fieldOf('spec.nodeName') }, ...questions],
    jvmOptions: undefined,
    // The node's own: the pod needs no more for it, and keeps its class of service.
    resources,
    volumeMounts: [
      findings,
      {
        name: TOKEN_VOLUME,
        mountPath: '/var/run/secrets/kubernetes.io/serviceaccount',
        readOnly: true,
      },
    ],
  }
  const sources = [
    { serviceAccountToken: { path: 'token', expirationSeconds: TOKEN_SECONDS } },
    { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    { downwardAPI: { items: [{ path: 'namespace', ...fieldOf('metadata.namespace') }] } },
  ]
  return {
    containers: [containerOf(plan.settings, parts, template?.['initContainer'])],
    volumes: [
      // On disk, where it outlasts a restart of the machine.
      { name: FINDINGS_VOLUME, emptyDir: {} },
      { name: TOKEN_VOLUME, projected: { sources } },
    ],
    mounts: [{ ...findings, readOnly: true }],
  }
}

const fieldOf = (fieldPath: string) => ({ fieldRef: { apiVersion: 'v1', fieldPath } })

/** As the variables of `samsa operator init-node`. */
function questionsOf({ listeners, spec }: ClusterPlan, node: NodePlan): Named[] {
  if (!node.isBroker) return []
  const key = topologyKeyOf(spec.kafka)
  const needsAddress = listeners.some(
    (listener) => listener.type === 'nodeport' && advertisedOf(listener, node).host === undefined,
  )
  return [
    ...(key === undefined ? [] : [{ name: 'RACK_TOPOLOGY_KEY', value: key }]),
    ...(needsAddress ? [{ name: 'EXTERNAL_ADDRESS', value: 'TRUE' }] : []),
  ]
}

export function needsInitBinding(plan: ClusterPlan): boolean {
  return plan.nodes.some((node) => questionsOf(plan, node).length > 0)
}

/** The right to read Kubernetes' Nodes. It is in no namespace, so the `Kafka` cannot own it. */
export function initBindingOf(plan: ClusterPlan): Desired[] {
  if (!needsInitBinding(plan)) return []
  const template = plan.spec.kafka.template?.['clusterRoleBinding']
  const { name, labels, annotations } = metadataOf(
    plan,
    'kafka',
    initBindingName(plan),
    template?.metadata,
  )
  const object = {
    ...typeOf(clusterRoleBindingKind),
    metadata: { name, labels, annotations },
    roleRef: { apiGroup: clusterRoleKind.group, kind: clusterRoleKind.name, name: INIT_ROLE },
    subjects: [{ kind: 'ServiceAccount', name: kafkaName(plan.name), namespace: plan.namespace }],
  }
  return [{ kind: clusterRoleBindingKind, object }]
}
