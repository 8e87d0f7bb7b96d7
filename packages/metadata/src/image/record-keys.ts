import type { ClientQuotaRecord } from '@samsa/protocol'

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
