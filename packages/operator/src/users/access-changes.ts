/** Computes the difference between a user's current and desired state in Kafka. No I/O. */
import type { Acl, QuotaChange } from '@samsa/client'
import { canonicalJson } from '../runtime/digest.ts'
import type { Access } from './access.ts'

/** The ACLs, quotas and credentials that Kafka has for one KafkaUser's name, with or without the `CN=` prefix. */
export interface LiveAccess {
  readonly acls: Acl[]
  /** Quotas by username. */
  readonly quotas: Map<string, Readonly<Record<string, number>>>
  /** The usernames that have a SCRAM-SHA-512 credential. */
  readonly credentials: string[]
}

export interface AccessChanges {
  readonly newAcls: readonly Acl[]
  readonly oldAcls: readonly Acl[]
  readonly quotas: readonly QuotaChange[]
  readonly passwords: readonly { readonly user: string; readonly password: string | null }[]
}

export function nothingLive(): LiveAccess {
  return { acls: [], quotas: new Map(), credentials: [] }
}

/**
 * Computes the changes to one user's ACLs, quotas and SCRAM credential. The credential is left alone only if it is
 * known to match the desired password.
 */
export function changesOf(
  wanted: Access,
  live: LiveAccess,
  knownPassword: string | undefined,
): AccessChanges {
  const { username, password } = wanted
  const unwanted = live.credentials.filter((user) => user !== username || password === null)
  const isCurrent = live.credentials.includes(username) && password === knownPassword
  return {
    newAcls: without(wanted.acls, live.acls),
    oldAcls: without(live.acls, wanted.acls),
    quotas: [...new Set([username, ...live.quotas.keys()])].flatMap((user) =>
      quotaChangeOf(user, user === username ? wanted.quotas : {}, live.quotas.get(user) ?? {}),
    ),
    passwords: [
      ...unwanted.map((user) => ({ user, password: null })),
      ...(typeof password === 'string' && !isCurrent ? [{ user: username, password }] : []),
    ],
  }
}

function without(acls: readonly Acl[], others: readonly Acl[]): Acl[] {
  const left = new Map(acls.map((acl) => [canonicalJson(acl), acl]))
  for (const other of others) left.delete(canonicalJson(other))
  return [...left.values()]
}

function quotaChangeOf(
  user: string,
  wanted: Access['quotas'],
  live: Access['quotas'],
): QuotaChange[] {
  if (canonicalJson(wanted) === canonicalJson(live)) return []
  const remove = Object.keys(live).filter((key) => !(key in wanted))
  return [{ entity: { user }, set: wanted, remove }]
}
