import type { Container, Fields, Labels, ServicePort } from '../kube/objects.ts'
import type { Named } from '../model/containers.ts'
import type { InitOptions } from '../model/init-container.ts'
import type { ComponentType } from '../model/metadata.ts'
import type { MetadataTemplate, Templates } from '../resources/shared.ts'

export const configMount = {
  name: 'samsa-config',
  mountPath: '/opt/strimzi/custom-config',
  readOnly: true,
} as const

export const secretsMount = {
  name: 'samsa-secrets',
  mountPath: '/opt/strimzi/secrets',
  readOnly: true,
} as const

/**
 * A program that the operator runs in pods, as plain data. `buildObjects` turns it into Kubernetes objects,
 * which are named after the owner and the type.
 */
export interface Component {
  readonly type: ComponentType
  readonly replicas: number
  /**
   * If true, the pods belong to a StrimziPodSet instead of a Deployment, and keep their names. A headless Service
   * with the component's name gives each of them a DNS name.
   */
  readonly hasStablePods?: boolean
  /** Set if two pods must never run at the same time. Otherwise the template chooses the Deployment's strategy. */
  readonly isExclusive?: boolean
  readonly containers: readonly Container[]
  readonly volumes: readonly Named[]
  /** Annotations that identify what the pods read at startup, so that the pods are replaced when it changes. */
  readonly podAnnotations: Labels
  /** Files by name, for a ConfigMap. A container reads them at `configMount`, and a change replaces the pods. */
  readonly configFiles?: Labels
  /** Files by name, for a Secret. A container reads them at `secretsMount`. */
  readonly secretFiles?: Labels | undefined
  readonly services?: readonly ComponentService[]
  /** If set, an init container looks up the pod's rack. A container reads it at `initMount`. */
  readonly rack?: (Omit<InitOptions, 'variables'> & { readonly topologyKey: string }) | undefined
  /** The ports that the component's NetworkPolicy opens to all sources. If absent, there is no NetworkPolicy. */
  readonly ingressPorts?: readonly number[] | undefined
  /** Defaults to the component's name. */
  readonly networkPolicyName?: string
  /** The ports that the NetworkPolicy opens only to the component's own pods and the Cluster Operator. */
  readonly privatePorts?: readonly number[]
  /** Whether the containers get the ServiceAccount's token. */
  readonly needsApiToken: boolean
  readonly grants?: readonly Grant[]
  /** The `template` field of the custom resource. */
  readonly template: Templates | undefined
}

export interface ComponentService {
  readonly name: string
  readonly ports: readonly ServicePort[]
  readonly metadata: readonly (MetadataTemplate | undefined)[]
  /** Further fields of the Service's spec. */
  readonly spec: Fields
}

/** RBAC rules for the component's pods in one namespace. The grants of a namespace share one Role. */
export interface Grant {
  readonly namespace: string
  readonly rules: readonly Fields[]
  readonly bindingName: string
  /** The names of the template sections for the Role and the RoleBinding. */
  readonly roleSection: string
  readonly bindingSection: string
}
