import { Completion } from '@samsa/base'
import { layersOf, resourceType } from '@samsa/config'
import { type AlteredResource, alterResource, applied, invalidRequest } from '@samsa/metadata'
import type { SharedServices } from '../handlers/services.ts'

const TLS_KEY = /^(listener\.name\.[^.]+\.)?ssl\./

/**
 * Where a request alters this node's TLS settings: a function that reads the files they name, and gives the
 * resources back with a refusal if the node could not use them. Undefined for all other requests.
 */
export function tlsValidation(
  { certificates, config: { startup }, metadata, nodeId }: SharedServices,
  resources: readonly AlteredResource[],
): (() => Completion<readonly AlteredResource[]>) | undefined {
  if (certificates === undefined) return undefined
  const own = resources.find(
    (each) => each.resourceType === resourceType.broker && each.resourceName === String(nodeId),
  )
  if (own === undefined || own.outcome !== undefined) return undefined
  const image = metadata.image()
  const layers = layersOf(startup, image.configs)
  const values = alterResource(image, startup, layers, own, own.alteration)
  if (!values.ok) return undefined
  const keys = [...values.value.keys()].filter((key) => TLS_KEY.test(key))
  if (keys.length === 0) return undefined
  return () => {
    const checked = new Completion<string | undefined>()
    const altered = { ...layers, perBroker: applied(layers.perBroker, values.value) }
    void certificates.complaintOf(altered, keys).then((complaint) => checked.resolve(complaint))
    return checked.map<readonly AlteredResource[]>((complaint) => {
      if (complaint === undefined) return resources
      const outcome = invalidRequest(
        `Validation of dynamic config update of SSLFactory failed: ${complaint}`,
      )
      return resources.with(resources.indexOf(own), { ...own, outcome })
    })
  }
}
