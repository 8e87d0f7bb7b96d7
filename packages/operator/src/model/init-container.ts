/**
 * The `kafka-init` container reads what is known only after scheduling: the rack and addresses of the pod's
 * Kubernetes node.
 */
import { clusterRoleBindingKind, clusterRoleKind, typeOf } from '../kube/kinds.ts'
import type { Container } from '../kube/objects.ts'
import { advertisedOf } from './addresses.ts'
import { containerOf, type Named } from './containers.ts'
import { metadataOf } from './metadata.ts'
import { INIT_ROLE, initBindingName, kafkaName, mountPaths } from './names.ts'
import type { ClusterPlan, DesiredObject, NodePlan } from './plan.ts'
import { topologyKeyOf } from './rack.ts'

/** The containers, volumes and mounts that a node's pod needs for its init container. */
export interface InitParts {
  readonly containers?: readonly Container[]
  readonly volumes: readonly Named[]
  /** Mounts for the Kafka container, which gets the init container's output but not the service account token. */
  readonly mounts: readonly Named[]
}

const FINDINGS_VOLUME = 'rack-volume'
const TOKEN_VOLUME = 'kube-api-access'
const TOKEN_SECONDS = 3600

export function initPartsOf(plan: ClusterPlan, node: NodePlan): InitParts {
  const variables = initVariablesOf(plan, node)
  if (variables.length === 0) return { volumes: [], mounts: [] }
  const { kafka } = plan.spec
  const { resources, template } = node.pool.spec
  const findings = { name: FINDINGS_VOLUME, mountPath: mountPaths.init }
  const parts = {
    name: 'kafka-init',
    image: kafka.brokerRackInitImage ?? kafka.image,
    args: ['operator', 'init-node'],
    env: [{ name: 'NODE_NAME', valueFrom: fieldOf('spec.nodeName') }, ...variables],
    jvmOptions: undefined,
    // The init container reuses the Kafka container's resources, which keeps the pod's total requests and its QoS
    // class unchanged.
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
      // The init container's output is stored on disk, not in memory, so that it survives a reboot of the machine.
      { name: FINDINGS_VOLUME, emptyDir: {} },
      { name: TOKEN_VOLUME, projected: { sources } },
    ],
    mounts: [{ ...findings, readOnly: true }],
  }
}

const fieldOf = (fieldPath: string) => ({ fieldRef: { apiVersion: 'v1', fieldPath } })

/** Builds the environment variables that select what `samsa operator init-node` looks up. */
function initVariablesOf({ listeners, spec }: ClusterPlan, node: NodePlan): Named[] {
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
  return plan.nodes.some((node) => initVariablesOf(plan, node).length > 0)
}

/** Builds the ClusterRoleBinding for reading Kubernetes Nodes. It is cluster-scoped, so the `Kafka` cannot own it. */
export function initBindingOf(plan: ClusterPlan): DesiredObject[] {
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
