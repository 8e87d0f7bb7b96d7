import { ErrorCode } from '@samsa/protocol'
import type { FeatureRange } from '../image/features.ts'
import type { EndpointImage } from '../image/image.ts'
import type { ApiError } from './api-error.ts'

/** Highest security protocol id: PLAINTEXT is 0, followed by SSL, SASL_PLAINTEXT and SASL_SSL. */
const SECURITY_PROTOCOL_MAX = 3

interface RequestFeature {
  readonly name: string
  readonly minSupportedVersion: number
  readonly maxSupportedVersion: number
}

/** Converts a registration request's listeners. If a name appears twice, the last one wins. */
export function endpointsOf(listeners: readonly EndpointImage[]): readonly EndpointImage[] {
  return lastOfEachName(
    listeners.map(({ name, host, port, securityProtocol }) => ({
      name,
      host,
      port,
      securityProtocol,
    })),
  )
}

/** Converts a registration request's features. If a name appears twice, the last one wins. */
export function featuresOf(features: readonly RequestFeature[]): readonly FeatureRange[] {
  return lastOfEachName(
    features.map(({ name, minSupportedVersion: min, maxSupportedVersion: max }) => ({
      name,
      min,
      max,
    })),
  )
}

/** Validates the address and security protocol of each endpoint. Returns null if all are valid. */
export function validateEndpoints(endpoints: readonly EndpointImage[]): ApiError | null {
  for (const { name, host, port, securityProtocol } of endpoints) {
    if (host === '' || port === 0) {
      return invalidRegistration(
        `listener ${name} has an empty host or port 0, so other nodes cannot connect to it`,
      )
    }
    if (securityProtocol < 0 || securityProtocol > SECURITY_PROTOCOL_MAX) {
      return invalidRegistration(
        `listener ${name} has unknown security protocol ${securityProtocol}`,
      )
    }
  }
  return null
}

export function invalidRegistration(message: string): ApiError {
  return { errorCode: ErrorCode.INVALID_REGISTRATION, message }
}

function lastOfEachName<Item extends { readonly name: string }>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [item.name, item])).values()]
}
