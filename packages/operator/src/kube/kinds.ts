import type {
  ConfigMap,
  CronJob,
  Deployment,
  Job,
  KubeNode,
  KubeObject,
  KubeLease,
  PersistentVolumeClaim,
  Pod,
  Route,
  Secret,
  Service,
  StorageClass,
} from './objects.ts'

/** Describes the Kubernetes API resource for objects of type `Of`. */
export interface Kind<Of extends KubeObject = KubeObject> {
  readonly name: Of['kind']
  readonly plural: string
  /** The API group; empty for the core group. */
  readonly group: string
  /** API versions in order of preference. The first that the server serves is used. */
  readonly versions: readonly [string, ...string[]]
  readonly isNamespaced: boolean
  /** Never set at runtime; this field only carries the type parameter. */
  readonly of?: Of
}

export function defineKind<Of extends KubeObject>(
  group: string,
  name: string,
  plural: string,
  rest: Partial<Pick<Kind, 'versions' | 'isNamespaced'>> = {},
): Kind<Of> {
  return { group, name, plural, versions: ['v1'], isNamespaced: true, ...rest }
}

/** Returns the `apiVersion` and `kind` fields for a new object. */
export function typeOf({ group, name }: Kind): { apiVersion: string; kind: string } {
  return { apiVersion: group === '' ? 'v1' : `${group}/v1`, kind: name }
}

const RBAC = 'rbac.authorization.k8s.io'
const clusterWide = { isNamespaced: false } as const

export const podKind: Kind<Pod> = defineKind('', 'Pod', 'pods')
export const serviceKind: Kind<Service> = defineKind('', 'Service', 'services')
export const secretKind: Kind<Secret> = defineKind('', 'Secret', 'secrets')
export const configMapKind: Kind<ConfigMap> = defineKind('', 'ConfigMap', 'configmaps')
export const serviceAccountKind: Kind = defineKind('', 'ServiceAccount', 'serviceaccounts')
export const eventKind: Kind = defineKind('events.k8s.io', 'Event', 'events')
export const namespaceKind: Kind = defineKind('', 'Namespace', 'namespaces', clusterWide)
export const kubeNodeKind: Kind<KubeNode> = defineKind('', 'Node', 'nodes', clusterWide)
export const claimKind: Kind<PersistentVolumeClaim> = defineKind(
  '',
  'PersistentVolumeClaim',
  'persistentvolumeclaims',
)
export const storageClassKind: Kind<StorageClass> = defineKind(
  'storage.k8s.io',
  'StorageClass',
  'storageclasses',
  clusterWide,
)
export const deploymentKind: Kind<Deployment> = defineKind('apps', 'Deployment', 'deployments')
export const cronJobKind: Kind<CronJob> = defineKind('batch', 'CronJob', 'cronjobs')
export const jobKind: Kind<Job> = defineKind('batch', 'Job', 'jobs')
export const leaseKind: Kind<KubeLease> = defineKind('coordination.k8s.io', 'Lease', 'leases')
export const networkPolicyKind: Kind = defineKind(
  'networking.k8s.io',
  'NetworkPolicy',
  'networkpolicies',
)
export const ingressKind: Kind<Route> = defineKind('networking.k8s.io', 'Ingress', 'ingresses')
export const routeKind: Kind<Route> = defineKind('route.openshift.io', 'Route', 'routes')
export const tlsRouteKind: Kind<Route> = defineKind(
  'gateway.networking.k8s.io',
  'TLSRoute',
  'tlsroutes',
  { versions: ['v1', 'v1alpha3', 'v1alpha2'] },
)
export const disruptionBudgetKind: Kind = defineKind(
  'policy',
  'PodDisruptionBudget',
  'poddisruptionbudgets',
)
export const roleKind: Kind = defineKind(RBAC, 'Role', 'roles')
export const roleBindingKind: Kind = defineKind(RBAC, 'RoleBinding', 'rolebindings')
export const clusterRoleKind: Kind = defineKind(RBAC, 'ClusterRole', 'clusterroles', clusterWide)
export const clusterRoleBindingKind: Kind = defineKind(
  RBAC,
  'ClusterRoleBinding',
  'clusterrolebindings',
  clusterWide,
)
export const definitionKind: Kind = defineKind(
  'apiextensions.k8s.io',
  'CustomResourceDefinition',
  'customresourcedefinitions',
  clusterWide,
)
