import { failure, type Result } from '@samsa/base'
import type { MetadataImage } from '../../image/image.ts'
import { type ConfigLayers, resourceType, type StaticConfig } from '@samsa/config'
import { alterBroker } from './alter-broker.ts'
import { alterClientMetrics } from './alter-client-metrics.ts'
import { alterGroup } from './alter-group.ts'
import { alterTopic } from './alter-topic.ts'
import type { ConfigAlteration, NewConfigValues } from './operations.ts'
import { invalidConfig, invalidRequest } from './errors.ts'
import type { ApiError } from '../../controller/api-error.ts'

/** Maximum size of a string in a metadata record. */
const VALUE_BYTES_MAX = 32_767

/** A resource whose configs are stored in the metadata log. */
export interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

/**
 * A resource whose configs a request alters. If it was already rejected (`outcome` is set), the controller skips
 * it.
 */
export interface AlteredResource extends ConfigResource {
  readonly alteration: ConfigAlteration
  /** The result of altering the resource's configs: null on success, else the error. */
  readonly outcome?: ApiError | null
}

/**
 * Rejects config values that are too large. The APPEND operation can grow a list beyond the size that one request
 * could set.
 */
function checkValueSizes(values: NewConfigValues): ApiError | null {
  for (const value of values.values()) {
    if (value === null || value.length * 3 <= VALUE_BYTES_MAX) continue
    if (Buffer.byteLength(value) <= VALUE_BYTES_MAX) continue
    const limit = `exceeds the maximum value size of ${VALUE_BYTES_MAX} bytes`
    return invalidConfig(`The configuration value cannot be added because it ${limit}.`)
  }
  return null
}

/** Computes the new configs of a resource, or returns a validation error. */
export function alterResource(
  image: MetadataImage,
  startup: StaticConfig,
  layers: ConfigLayers,
  { resourceType: type, resourceName: name }: ConfigResource,
  alteration: ConfigAlteration,
): Result<NewConfigValues, ApiError> {
  const checked: ConfigAlteration = (current, rules) => {
    const values = alteration(current, rules)
    const apiError = values.ok ? checkValueSizes(values.value) : null
    return apiError === null ? values : failure(apiError)
  }
  switch (type) {
    case resourceType.topic:
      return alterTopic(image, layers, name, checked)
    case resourceType.broker:
      return alterBroker(image, startup, name, checked)
    case resourceType.clientMetrics:
      return alterClientMetrics(image, name, checked)
    case resourceType.group:
      return alterGroup(image, layers, name, checked)
    default:
      return failure(invalidRequest(`Unknown resource type ${type}`))
  }
}
