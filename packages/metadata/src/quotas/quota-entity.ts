import type { ClientQuotaRecord } from '@samsa/protocol'
import { quotaKey } from '../image/record-keys.ts'

/** What a quota is set for: a user, a client id, both, or an address. A null name stands for the default. */
export type QuotaEntity = ClientQuotaRecord['entity']

export const quotaEntityTypes: readonly string[] = ['user', 'client-id', 'ip']

/** Null for the default; undefined where the entity has no part of that type. */
export function entityNameOf(entity: QuotaEntity, type: string): string | null | undefined {
  return entity.find(({ entityType }) => entityType === type)?.entityName
}

/** The same for every order of the parts. */
export const entityKey = (entity: QuotaEntity): string => quotaKey({ entity, key: '' })

const QUOTED_CHARACTERS_MAX = 1000

/** A client's text for an error message, which has to fit into a string of the protocol. */
export const quoted = (text: string): string => text.slice(0, QUOTED_CHARACTERS_MAX)
