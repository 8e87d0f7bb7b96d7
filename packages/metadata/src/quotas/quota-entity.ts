import type { ClientQuotaRecord } from '@samsa/protocol'
import { quotaKey } from '../image/record-keys.ts'

/** The subject of a quota: a user, a client id, both, or an IP address. A null name means the default. */
export type QuotaEntity = ClientQuotaRecord['entity']

export const quotaEntityTypes: readonly string[] = ['user', 'client-id', 'ip']

/**
 * Returns a quota entity's name for one entity type, such as `user`. Returns null for that type's default, and
 * undefined if the entity does not have the type.
 */
export function entityNameOf(entity: QuotaEntity, type: string): string | null | undefined {
  return entity.find(({ entityType }) => entityType === type)?.entityName
}

/** Returns a map key for a quota entity, the same whichever order its user and client ID are in. */
export const entityKey = (entity: QuotaEntity): string => quotaKey({ entity, key: '' })

const QUOTED_CHARACTERS_MAX = 1000

/** Truncates client-supplied text so that the error message fits in a protocol string. */
export const quoted = (text: string): string => text.slice(0, QUOTED_CHARACTERS_MAX)
