/** Types of built-in Kubernetes objects, with the fields that the operator reads. Other fields pass through untyped. */

export type Labels = Readonly<Record<string, string>>

/** A part of a Kubernetes object that the operator copies without interpreting it. */
export type Fields = Readonly<Record<string, unknown>>

export interface OwnerReference {
  readonly apiVersion: string
  readonly kind: string
  readonly name: string
  readonly uid: string
  readonly controller?: boolean
  readonly blockOwnerDeletion?: boolean
}

/** The name of an object of a known kind. Cluster-scoped objects have no namespace. */
export interface ObjectName {
  readonly name: string
  readonly namespace?: string | undefined
}

export interface ObjectMeta extends ObjectName {
  readonly uid?: string | undefined
  readonly resourceVersion?: string | undefined
  readonly generation?: number | undefined
  readonly creationTimestamp?: string | undefined
  readonly deletionTimestamp?: string | undefined
  readonly labels?: Labels | undefined
  readonly annotations?: Labels | undefined
  readonly finalizers?: readonly string[] | undefined
  readonly ownerReferences?: readonly OwnerReference[] | undefined
  readonly managedFields?: readonly { readonly manager?: string }[] | undefined
}

export interface KubeObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: ObjectMeta
  readonly [field: string]: unknown
}

export interface Condition {
  readonly type: string
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason?: string
  readonly message?: string
  readonly lastTransitionTime?: string
}

export interface Container extends Fields {
  readonly name: string
  readonly image: string
}

export interface ContainerState {
  readonly running?: { readonly startedAt?: string }
  readonly waiting?: { readonly reason?: string; readonly message?: string }
  readonly terminated?: {
    readonly exitCode: number
    readonly reason?: string
    readonly message?: string
  }
}

export interface ContainerStatus {
  readonly name: string
  readonly ready: boolean
  readonly state?: ContainerState
  readonly lastState?: ContainerState
}

export interface Pod extends KubeObject {
  readonly spec: Fields & { readonly containers: readonly Container[]; readonly nodeName?: string }
  readonly status?: {
    readonly phase?: 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown'
    readonly conditions?: readonly Condition[]
    readonly podIP?: string
    readonly hostIP?: string
    readonly containerStatuses?: readonly ContainerStatus[]
    readonly initContainerStatuses?: readonly ContainerStatus[]
  }
}

export interface ServicePort {
  readonly name: string
  readonly port: number
  readonly targetPort?: number | string
  readonly nodePort?: number | undefined
  readonly protocol?: string
}

export interface Service extends KubeObject {
  readonly spec: Fields & { readonly type?: string; readonly ports: readonly ServicePort[] }
  readonly status?: {
    readonly loadBalancer?: {
      readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[]
    }
  }
}

/** An OpenShift Route, an Ingress or a TLSRoute. Each has one of the status fields. */
export interface Route extends KubeObject {
  readonly spec: Fields & { readonly host?: string | undefined }
  readonly status?: Service['status'] & {
    readonly ingress?: readonly {
      readonly host?: string
      readonly conditions?: readonly Condition[]
    }[]
    readonly parents?: readonly { readonly conditions?: readonly Condition[] }[]
  }
}

export interface Secret extends KubeObject {
  readonly type?: string
  /** The Secret's values, base64-encoded. */
  readonly data?: Labels
}

export interface ConfigMap extends KubeObject {
  readonly data?: Labels
}

export interface PersistentVolumeClaim extends KubeObject {
  readonly spec: Fields & {
    readonly storageClassName?: string | undefined
    readonly resources: { readonly requests: { readonly storage: string } }
  }
  readonly status?: {
    readonly phase?: 'Pending' | 'Bound' | 'Lost'
    readonly capacity?: { readonly storage?: string }
    readonly conditions?: readonly Condition[]
  }
}

export interface StorageClass extends KubeObject {
  readonly allowVolumeExpansion?: boolean
}

export type NodeAddressType =
  | 'ExternalDNS'
  | 'ExternalIP'
  | 'InternalDNS'
  | 'InternalIP'
  | 'Hostname'

/** A Kubernetes Node. Elsewhere in this package, "node" alone means a Kafka node. */
export interface KubeNode extends KubeObject {
  readonly spec?: {
    readonly unschedulable?: boolean
    readonly taints?: readonly { readonly key: string }[]
  }
  readonly status?: {
    readonly addresses?: readonly { readonly type: NodeAddressType; readonly address: string }[]
  }
}

export interface Deployment extends KubeObject {
  readonly spec: Fields & {
    readonly replicas?: number
    readonly template: { readonly metadata: Omit<ObjectMeta, 'name'>; readonly spec: Pod['spec'] }
  }
  readonly status?: {
    readonly observedGeneration?: number
    readonly replicas?: number
    readonly updatedReplicas?: number
    readonly readyReplicas?: number
  }
}

export interface Job extends KubeObject {
  readonly spec: Fields & { readonly template: Deployment['spec']['template'] }
  readonly status?: { readonly conditions?: readonly Condition[] }
}

export interface CronJob extends KubeObject {
  readonly spec: Fields & {
    readonly jobTemplate: {
      readonly metadata: Omit<ObjectMeta, 'name'>
      readonly spec: Job['spec']
    }
  }
}

export interface KubeLease extends KubeObject {
  readonly spec: {
    readonly holderIdentity?: string
    readonly leaseDurationSeconds?: number
    readonly acquireTime?: string
    readonly renewTime?: string
    readonly leaseTransitions?: number
  }
}

/** `namespace/name`: the key of an object in caches and queues. */
export function keyOf({ namespace = '', name }: ObjectName): string {
  return `${namespace}/${name}`
}

export function nameOfKey(key: string): { readonly namespace: string; readonly name: string } {
  const slash = key.indexOf('/')
  return { namespace: key.slice(0, slash), name: key.slice(slash + 1) }
}

/** Whether a pod is ready. A terminating pod is not, regardless of its Ready condition. */
export function isPodReady({ metadata, status }: Pod): boolean {
  if (metadata.deletionTimestamp !== undefined) return false
  return status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') ?? false
}

/** Builds an owner reference, so that Kubernetes garbage-collects an object when its owner is deleted. */
export function ownerReferenceTo(owner: KubeObject, isController = false): OwnerReference {
  const { apiVersion, kind, metadata } = owner
  const { name, uid = '' } = metadata
  return { apiVersion, kind, name, uid, controller: isController, blockOwnerDeletion: false }
}
