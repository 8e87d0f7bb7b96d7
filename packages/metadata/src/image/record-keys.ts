import type { ClientQuotaRecord } from '@samsa/protocol'

/** Of `MetadataImage.scramCredentials`; `mechanism` is Kafka's code. */
export function scramKey(mechanism: number, user: string): string {
  return `${mechanism}:${user}`
}

/** Of `MetadataImage.clientQuotas`: type and name of each entity in order of type, then the quota's own key. */
export function quotaKey({ entity, key }: Pick<ClientQuotaRecord, 'entity' | 'key'>): string {
  const parts = entity.map(({ entityType, entityName }) => [entityType, entityName])
  parts.sort(([a], [b]) => (a! < b! ? -1 : 1))
  return JSON.stringify([...parts, key])
}
