import { failure, success, type Result } from '@samsa/base'
import type { MetadataImage } from '../../image/image.ts'
import {
  clientMetricsKeys,
  type ConfigValue,
  isJavaPattern,
  javaSplit,
  javaTrim,
  ownConfigs,
  parseValue,
  resourceType,
} from '@samsa/config'
import {
  applyChanges,
  changedValues,
  noLists,
  type ConfigAlteration,
  type NewConfigValues,
} from './operations.ts'
import { invalidConfig, invalidRequest } from './errors.ts'
import type { ApiError } from '../../controller/api-error.ts'

const INTERVAL_MS_MIN = 100
const INTERVAL_MS_MAX = 3_600_000

/** The client properties that a metrics subscription can match on (KIP-714). */
const matchableProperties: readonly string[] = [
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
]

function validateInterval({ number }: ConfigValue): ApiError | null {
  if (number >= INTERVAL_MS_MIN && number <= INTERVAL_MS_MAX) return null
  const range = `${INTERVAL_MS_MIN} and ${INTERVAL_MS_MAX} (1 hour)`
  const message = `Invalid value ${number} for interval.ms, interval must be between ${range}`
  return invalidRequest(message)
}

function isMatch(pattern: string): boolean {
  const [name = '', value, ...more] = javaSplit(pattern, '=')
  if (value === undefined || more.length > 0) return false
  return matchableProperties.includes(javaTrim(name)) && isJavaPattern(javaTrim(value))
}

function validateMatch({ list }: ConfigValue): ApiError | null {
  const wrong = list.find((pattern) => !isMatch(pattern))
  return wrong === undefined ? null : invalidConfig(`Illegal client matching pattern: ${wrong}`)
}

const rules: readonly (readonly [key: string, rule: (value: ConfigValue) => ApiError | null])[] = [
  ['interval.ms', validateInterval],
  ['match', validateMatch],
]

function validateSubscription(configs: ReadonlyMap<string, string>): ApiError | null {
  const unknown = [...configs.keys()].find((name) => !clientMetricsKeys.has(name))
  if (unknown !== undefined)
    return invalidRequest(`Unknown client metrics configuration: ${unknown}`)
  const values = new Map<string, ConfigValue>()
  for (const [name, text] of configs) {
    const key = clientMetricsKeys.get(name)
    const parsed = key === undefined ? undefined : parseValue(key, text)
    if (parsed?.ok === false) return invalidConfig(parsed.failure)
    if (parsed !== undefined) values.set(name, parsed.value)
  }
  for (const [name, rule] of rules) {
    const value = values.get(name)
    const apiError = value === undefined ? null : rule(value)
    if (apiError !== null) return apiError
  }
  return null
}

/** Computes the new configs of a client metrics subscription. Returns only the values that change. */
export function alterClientMetrics(
  image: MetadataImage,
  name: string,
  alteration: ConfigAlteration,
): Result<NewConfigValues, ApiError> {
  const current = ownConfigs(image.configs, resourceType.clientMetrics, name)
  const altered = alteration(current, noLists)
  if (!altered.ok) return altered
  if (name === '') return failure(invalidRequest("Subscription name can't be empty"))
  const apiError = validateSubscription(applyChanges(current, altered.value))
  return apiError === null ? success(changedValues(current, altered.value)) : failure(apiError)
}
