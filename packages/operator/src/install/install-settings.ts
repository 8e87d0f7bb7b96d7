import { type Kind, typeOf } from '../kube/kinds.ts'
import type { Fields, ObjectName } from '../kube/objects.ts'
import type { DesiredObject } from '../model/plan.ts'
import { label } from '../resources/labels.ts'

/** The name of the operator's Deployment, ServiceAccount and Lease, and the prefix of its role names. */
export const OPERATOR_NAME = 'samsa-cluster-operator'

export interface InstallSettings {
  readonly namespace: string
  /** The namespaces to watch; undefined for the operator's own namespace. */
  readonly watch: readonly string[] | '*' | undefined
  readonly image: string
}

/** Builds an object of the operator's installation, with the standard labels. */
export function installed(kind: Kind, name: ObjectName, content: Fields = {}): DesiredObject {
  const labels = { app: 'samsa', [label.managed]: 'true' }
  return { kind, object: { ...typeOf(kind), metadata: { ...name, labels }, ...content } }
}
