import type { ClientQuotaRecord } from '@samsa/protocol'
import type { SortedMap } from './sorted-map.ts'

/** Builds the map key for a user's SCRAM credential in the metadata image. The mechanism is Kafka's numeric code. */
export function scramKey(mechanism: number, user: string): string {
  return `${mechanism}:${user}`
}

/** Key of `MetadataImage.clientQuotas`: the entity's types and names, sorted by type, followed by the quota key. */
export function quotaKey({ entity, key }: Pick<ClientQuotaRecord, 'entity' | 'key'>): string {
  const parts = entity.map(({ entityType, entityName }) => [entityType, entityName])
  parts.sort(([a], [b]) => (a! < b! ? -1 : 1))
  return JSON.stringify([...parts, key])
}

/** Lists the quotas of IP addresses, without reading those of users and client IDs. */
export function listAddressQuotas(
  quotas: SortedMap<ClientQuotaRecord>,
): Iterable<ClientQuotaRecord> {
  return quotas.valuesWithPrefix('[["ip",')
}
