/** Maps a KafkaUser to its desired state in Kafka, and Kafka usernames back to KafkaUsers. No I/O. */
import type { Acl } from '@samsa/client'
import { quotaKeys } from '../resources/quota-keys.ts'
import type { AclRule, KafkaUser } from '../resources/user.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'

/**
 * The desired ACLs, quotas and password of one KafkaUser. Its Kafka username is the resource's name, prefixed with
 * `CN=` for TLS.
 */
export interface Access {
  /** The Kafka username that the ACLs and quotas apply to: the KafkaUser's name, prefixed with `CN=` for TLS. */
  readonly username: string
  readonly acls: readonly Acl[]
  /** Quotas by Kafka quota key. */
  readonly quotas: Readonly<Record<string, number>>
  /** The SCRAM password. Null removes the credential; undefined means unknown, and leaves it unchanged. */
  readonly password: string | null | undefined
}

export const PRINCIPAL_PREFIX = 'User:'
/** X.509's limit for a common name. */
const COMMON_NAME_LENGTH_MAX = 64

export function noAccess(name: string): Access {
  return { username: name, acls: [], quotas: {}, password: null }
}

export function usernameOf({ metadata, spec }: KafkaUser): string {
  return spec?.authentication?.type.startsWith('tls') ? `CN=${metadata.name}` : metadata.name
}

/**
 * Returns the KafkaUser name for a username. Undefined for default, wildcard and anonymous users, and for a subject
 * with more than a common name.
 */
export function resourceNameOf(username: string): string | undefined {
  const name = username.replace(/^CN=(?=[^,]*$)/, '')
  return ['', '*', 'ANONYMOUS'].includes(name) || name.includes('CN=') ? undefined : name
}

/**
 * Builds a KafkaUser's desired state, except for the password, which comes from its Secret. Throws
 * `InvalidResourceError`.
 */
export function accessOf(user: KafkaUser): Access {
  const { authentication, authorization, quotas = {} } = user.spec ?? {}
  const { length } = user.metadata.name
  if (authentication?.type === 'tls' && length > COMMON_NAME_LENGTH_MAX) {
    throw new InvalidResourceError(
      `metadata.name has ${length} characters, but a certificate's common name is limited to ` +
        `${COMMON_NAME_LENGTH_MAX}. Give the KafkaUser a shorter name.`,
    )
  }
  const username = usernameOf(user)
  return {
    username,
    acls: (authorization?.acls ?? []).flatMap((rule, at) =>
      aclsOf(rule, username, `spec.authorization.acls[${at}]`),
    ),
    quotas: Object.fromEntries(
      quotaKeys.flatMap(([field, key]) =>
        quotas[field] === undefined ? [] : [[key, quotas[field]]],
      ),
    ),
    password: authentication?.type === 'scram-sha-512' ? undefined : null,
  }
}

function aclsOf(rule: AclRule, username: string, path: string): Acl[] {
  const { resource, host = '*', type = 'allow', operation, operations = [] } = rule
  if (operation !== undefined && operations.length > 0) {
    throw new InvalidResourceError(
      `${path} sets both operation and operations. Use only operations.`,
    )
  }
  const named = operation === undefined ? operations : [operation]
  if (named.length === 0) {
    throw new InvalidResourceError(`${path} has no operations. Add at least one, such as Read.`)
  }
  const isCluster = resource.type === 'cluster'
  const resourceName = isCluster ? 'kafka-cluster' : resource.name
  if (!resourceName) {
    throw new InvalidResourceError(
      `${path}.resource has no name. Set its name, or use "*" for all resources of that type.`,
    )
  }
  return named.map((name) => ({
    resourceType: resource.type,
    resourceName,
    patternType: resource.patternType === 'prefix' && !isCluster ? 'prefixed' : 'literal',
    principal: PRINCIPAL_PREFIX + username,
    host,
    // Convert an ACL operation such as `Read` to the client's `read`. The CRD has already checked that the name is
    // valid.
    operation: name.replace(/^./, (first) => first.toLowerCase()) as Acl['operation'],
    permission: type,
  }))
}
