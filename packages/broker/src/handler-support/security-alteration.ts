import { Completion } from '@samsa/base'
import { layersOf, resourceType } from '@samsa/config'
import { type AlteredResource, alterResource, applyChanges, invalidRequest } from '@samsa/metadata'
import type { SharedServices } from '../handlers/services.ts'

const TLS_KEY = /^(listener\.name\.[^.]+\.)?ssl\./
const SASL_KEY = /(^|\.)sasl\./

/**
 * Returns a validator if a config request changes this node's TLS or SASL settings; otherwise undefined. The
 * validator loads the files that the settings name. It returns the request's resources, and marks this broker's as
 * failed if the settings are unusable.
 */
export function securityValidation(
  { certificates, config: { startup }, metadata, nodeId, sasl }: SharedServices,
  resources: readonly AlteredResource[],
): (() => Completion<readonly AlteredResource[]>) | undefined {
  if (certificates === undefined && sasl === undefined) return undefined
  const own = resources.find(
    (each) => each.resourceType === resourceType.broker && each.resourceName === String(nodeId),
  )
  if (own === undefined || own.outcome !== undefined) return undefined
  const image = metadata.image()
  const layers = layersOf(startup, image.configs)
  const values = alterResource(image, startup, layers, own, own.alteration)
  if (!values.ok) return undefined
  const keys = [...values.value.keys()]
  const altered = { ...layers, perBroker: applyChanges(layers.perBroker, values.value) }
  const withError = (why: string): readonly AlteredResource[] =>
    resources.with(resources.indexOf(own), { ...own, outcome: invalidRequest(why) })
  const saslError = keys.some((key) => SASL_KEY.test(key))
    ? sasl?.validateConfig(altered)
    : undefined
  if (saslError !== undefined) return () => Completion.of(withError(saslError))
  const tlsKeys = keys.filter((key) => TLS_KEY.test(key))
  if (certificates === undefined || tlsKeys.length === 0) return undefined
  return () => {
    const checked = new Completion<string | undefined>()
    void certificates.validateConfig(altered, tlsKeys).then((tlsError) => checked.resolve(tlsError))
    return checked.map((tlsError) =>
      tlsError === undefined
        ? resources
        : withError(`Validation of dynamic config update of SSLFactory failed: ${tlsError}`),
    )
  }
}
