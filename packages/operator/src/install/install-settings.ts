import { type Kind, typeOf } from '../kube/kinds.ts'
import type { Fields, ObjectName } from '../kube/objects.ts'
import type { Desired } from '../model/plan.ts'
import { label } from '../resources/labels.ts'

/** Of the Deployment, its service account and its lease, and the start of the names of its roles. */
export const OPERATOR_NAME = 'samsa-cluster-operator'

export interface InstallSettings {
  readonly namespace: string
  /** Its own namespace where undefined. */
  readonly watch: readonly string[] | '*' | undefined
  readonly image: string
}

/** An object of the installation. */
export function installed(kind: Kind, name: ObjectName, content: Fields = {}): Desired {
  const labels = { app: 'samsa', [label.managed]: 'true' }
  return { kind, object: { ...typeOf(kind), metadata: { ...name, labels }, ...content } }
}
