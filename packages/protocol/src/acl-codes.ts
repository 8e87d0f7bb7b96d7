/** Numeric codes used in ACL requests and records (KIP-140, KIP-290). */

/** ACL filter value that matches any resource type, pattern type, operation or permission. */
export const ACL_ANY = 1
/** Pattern type for ACL filters: matches every ACL that applies to the resource name. */
export const ACL_MATCH = 2
/** Wildcard for an ACL's literal resource name or host. */
export const ACL_WILDCARD = '*'

export const aclResourceTypes = {
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
} as const

export const aclPatternTypes = { literal: 3, prefixed: 4 } as const

export const aclOperations = {
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
} as const

export const aclPermissions = { deny: 2, allow: 3 } as const

/** Returns the name of `code` in one of the ACL code tables, or undefined if the table lacks it. */
export function aclCodeName<Name extends string>(
  codes: Readonly<Record<Name, number>>,
  code: number,
): Name | undefined {
  return (Object.keys(codes) as Name[]).find((name) => codes[name] === code)
}

/** Starts a principal that names a group of users, as in Redpanda and Confluent Platform. Apache Kafka has none. */
export const ACL_GROUP_PREFIX = 'Group:'
