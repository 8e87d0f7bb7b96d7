/* The codes in ACL requests and records (KIP-140, KIP-290). */

/** In a filter, for any of the four codes: matches all. */
export const ACL_ANY = 1
/** As the pattern type of a filter: matches every ACL that applies to the name. */
export const ACL_MATCH = 2
/** As a literal resource name, or as a host. */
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

/** The name of a code in one of the tables above; undefined for a code that is not in it. */
export function aclCodeName<Name extends string>(
  codes: Readonly<Record<Name, number>>,
  code: number,
): Name | undefined {
  return (Object.keys(codes) as Name[]).find((name) => codes[name] === code)
}
