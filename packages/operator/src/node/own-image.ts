import type { KubeApi } from '../kube/api.ts'
import { podKind } from '../kube/kinds.ts'
import type { Container, ObjectName } from '../kube/objects.ts'
import { SettingsError } from '../runtime/settings-error.ts'

const REMEDY = "Set Samsa's image with SAMSA_IMAGE or --image."

/**
 * Returns the image of the operator's own container, given the name of its pod. Rejects with `SettingsError` if it
 * cannot be determined, as when the operator runs outside a pod.
 */
export async function ownImage(api: KubeApi, name: ObjectName | undefined): Promise<string> {
  if (name === undefined)
    throw new SettingsError(`cannot determine the image for Kafka nodes. ${REMEDY}`)
  const unknown = (reason: string): SettingsError =>
    new SettingsError(`cannot determine the image of the operator's pod: ${reason}. ${REMEDY}`)
  const pod = await api.get(podKind, name).catch((error: unknown) => {
    throw unknown((error as Error).message)
  })
  const containers = pod?.spec.containers ?? []
  const own = containers.find(isOperator) ?? containers[0]
  if (own === undefined) throw unknown(`Pod ${name.name} does not exist in ${name.namespace}`)
  return own.image
}

/**
 * Identifies the operator's container by its `STRIMZI_` environment variables. Its position is not reliable,
 * because a service mesh may inject its own container first.
 */
function isOperator(container: Container): boolean {
  const variables = (container['env'] ?? []) as readonly { readonly name: string }[]
  return variables.some(({ name }) => name.startsWith('STRIMZI_'))
}
