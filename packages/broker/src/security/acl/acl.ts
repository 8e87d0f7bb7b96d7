import {
  type AccessControlEntryRecord,
  ACL_WILDCARD,
  aclOperations,
  aclPatternTypes,
  aclPermissions,
} from '@samsa/protocol'

export type Acl = AccessControlEntryRecord

const {
  all,
  alter,
  alterConfigs,
  delete: remove,
  describe,
  describeConfigs,
  read,
  write,
} = aclOperations

export const isAllow = (acl: Acl): boolean => acl.permissionType === aclPermissions.allow

/** Whether the ACL is for this very operation, or for all. */
export const namesOperation = (acl: Acl, operation: number): boolean =>
  acl.operation === operation || acl.operation === all

/** The same, or it allows an operation that implies this one. A denial implies nothing. */
export function coversOperation(acl: Acl, operation: number): boolean {
  if (namesOperation(acl, operation)) return true
  if (!isAllow(acl)) return false
  const given = acl.operation
  if (operation === describeConfigs) return given === alterConfigs
  return (
    operation === describe &&
    (given === read || given === write || given === remove || given === alter)
  )
}

/** Of two ACLs that apply, the one that decides: a denial wins. */
export function stronger(one: Acl | undefined, other: Acl | undefined): Acl | undefined {
  return one === undefined || (other !== undefined && !isAllow(other)) ? other : one
}

/** The empty prefix for the wildcard; undefined where the ACL is for one name. */
export function prefixOf({ patternType, resourceName }: Acl): string | undefined {
  if (patternType === aclPatternTypes.prefixed) return resourceName
  return resourceName === ACL_WILDCARD ? '' : undefined
}
