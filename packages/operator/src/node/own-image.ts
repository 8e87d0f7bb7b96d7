import type { KubeApi } from '../kube/api.ts'
import { podKind } from '../kube/kinds.ts'
import type { Container, ObjectName } from '../kube/objects.ts'
import { SettingsError } from '../runtime/settings-error.ts'

const REMEDY = "Name Samsa's image with SAMSA_IMAGE or --image."

/** The image of the operator's container; `name` is undefined outside of a pod. Rejects with `SettingsError`. */
export async function ownImage(api: KubeApi, name: ObjectName | undefined): Promise<string> {
  if (name === undefined) throw new SettingsError(`the image for nodes is not known. ${REMEDY}`)
  const unknown = (reason: string): SettingsError =>
    new SettingsError(`the image of the operator's own pod is not known: ${reason}. ${REMEDY}`)
  const pod = await api.get(podKind, name).catch((error: unknown) => {
    throw unknown((error as Error).message)
  })
  const containers = pod?.spec.containers ?? []
  const own = containers.find(isOperator) ?? containers[0]
  if (own === undefined) throw unknown(`there is no Pod ${name.name} in ${name.namespace}`)
  return own.image
}

/** A service mesh may put its own container first. */
function isOperator(container: Container): boolean {
  const variables = (container['env'] ?? []) as readonly { readonly name: string }[]
  return variables.some(({ name }) => name.startsWith('STRIMZI_'))
}
