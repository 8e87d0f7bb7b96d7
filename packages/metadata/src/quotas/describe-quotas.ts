import {
  type DescribeClientQuotasRequest,
  describeClientQuotasResponse,
  type DescribeClientQuotasResponse,
  ErrorCode,
} from '@samsa/protocol'
import { invalidRequest } from '../configs/alter/errors.ts'
import type { ApiError } from '../controller/api-error.ts'
import type { MetadataImage } from '../image/image.ts'
import {
  entityKey,
  entityNameOf,
  type QuotaEntity,
  quotaEntityTypes,
  quoted,
} from './quota-entity.ts'

type Component = DescribeClientQuotasRequest['components'][number]

/** Match type names, indexed by protocol code. */
const matchTypes: readonly string[] = ['EXACT', 'DEFAULT', 'SPECIFIED']
const EXACT = 0
const SPECIFIED = 2

/** Returns the entities that match a filter, each with all of its quotas. */
export function describeClientQuotas(
  { clientQuotas }: Pick<MetadataImage, 'clientQuotas'>,
  filter: DescribeClientQuotasRequest,
): DescribeClientQuotasResponse {
  const apiError = validateFilter(filter.components)
  if (apiError !== null) {
    const { errorCode, message } = apiError
    return describeClientQuotasResponse({ errorCode, errorMessage: message, entries: null })
  }
  const found = clientQuotas.values().filter(({ entity }) => matches(entity, filter))
  const entries = [...Map.groupBy(found, ({ entity }) => entityKey(entity)).values()].map(
    (records) => ({
      entity: records[0]!.entity,
      // Kafka's tool prints keys whose hashes collide in this order, and Apache Kafka usually sends them descending.
      values: records
        .toReversed()
        .map(({ key, value }) => ({ key, value, unknownTaggedFields: null })),
      unknownTaggedFields: null,
    }),
  )
  return describeClientQuotasResponse({ errorMessage: '', entries })
}

/** As in Apache Kafka, a filter for any name also matches the default entity. */
function matches(
  entity: QuotaEntity,
  { components, strict }: DescribeClientQuotasRequest,
): boolean {
  if (strict && entity.length !== components.length) return false
  return components.every(({ entityType, match, matchType }) => {
    const name = entityNameOf(entity, entityType)
    return matchType === SPECIFIED ? name !== undefined : name === match
  })
}

function validateFilter(components: readonly Component[]): ApiError | null {
  const types = new Set<string>()
  for (const component of components) {
    const { entityType } = component
    if (types.has(entityType)) {
      return invalidRequest(`Entity type ${entityType} cannot appear more than once in the filter.`)
    }
    types.add(entityType)
    const apiError = validateComponent(component)
    if (apiError !== null) return apiError
  }
  if (!types.has('ip') || types.size === 1) return null
  return invalidRequest(
    'Invalid entity filter component combination. IP filter component should not be used with ' +
      'user or clientId filter component.',
  )
}

function validateComponent({ entityType, match, matchType }: Component): ApiError | null {
  if (entityType === '') return invalidRequest('Invalid empty entity type.')
  if (!quotaEntityTypes.includes(entityType)) {
    const message = `Unsupported entity type ${quoted(entityType)}`
    return { errorCode: ErrorCode.UNSUPPORTED_VERSION, message }
  }
  const name = matchTypes[matchType]
  if (name === undefined) return invalidRequest(`Unknown match type ${matchType}`)
  if ((matchType === EXACT) === (match !== null)) return null
  const mistake = match === null ? 'set match string to null' : 'also specified a match string'
  return invalidRequest(`Request specified MATCH_TYPE_${name}, but ${mistake}.`)
}
