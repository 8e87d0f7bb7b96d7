import { definitionKind, namespaceKind, typeOf } from '../kube/kinds.ts'
import type { DesiredObject } from '../model/plan.ts'
import { definitionObjectOf, unpackDefinitions } from './definitions.ts'
import type { InstallSettings } from './install-settings.ts'
import { operatorDeploymentOf } from './operator-deployment.ts'
import { rolesOf } from './roles.ts'

/** Builds all Kubernetes objects that install the operator, in the order in which they are applied. */
export function installationOf(settings: InstallSettings): DesiredObject[] {
  const definitions = unpackDefinitions().map((definition) => ({
    kind: definitionKind,
    object: definitionObjectOf(definition),
  }))
  return [...definitions, ...operatorObjectsOf(settings)]
}

/** Builds the Kubernetes objects that install the operator, other than the CRDs. */
export function operatorObjectsOf(settings: InstallSettings): DesiredObject[] {
  // The Namespace gets no Samsa labels, because it may already exist and contain other workloads.
  const namespace = { ...typeOf(namespaceKind), metadata: { name: settings.namespace } }
  return [
    ...(settings.namespace === 'default' ? [] : [{ kind: namespaceKind, object: namespace }]),
    ...rolesOf(settings),
    operatorDeploymentOf(settings),
  ]
}
