import type { ClientQuotaRecord } from '@samsa/protocol'
import { quotaKey } from '../image/record-keys.ts'

/** The subject of a quota: a user, a client id, both, or an IP address. A null name means the default. */
export type QuotaEntity = ClientQuotaRecord['entity']

export const quotaEntityTypes: readonly string[] = ['user', 'client-id', 'ip']

/** Returns the entity's name of this type: null for the default, undefined if it has no such part. */
export function entityNameOf(entity: QuotaEntity, type: string): string | null | undefined {
  return entity.find(({ entityType }) => entityType === type)?.entityName
}

/** A key for the entity that is independent of the order of its parts. */
export const entityKey = (entity: QuotaEntity): string => quotaKey({ entity, key: '' })

const QUOTED_CHARACTERS_MAX = 1000

/** Truncates client-supplied text so that the error message fits in a protocol string. */
export const quoted = (text: string): string => text.slice(0, QUOTED_CHARACTERS_MAX)
