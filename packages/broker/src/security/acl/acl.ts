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

/** Whether the ACL is for exactly this operation, or for All. */
export const namesOperation = (acl: Acl, operation: number): boolean =>
  acl.operation === operation || acl.operation === all

/** Whether the ACL names this operation, or allows one that implies it. A deny ACL implies nothing. */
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

/** Returns the deciding one of two matching ACLs. Deny wins. */
export function stronger(one: Acl | undefined, other: Acl | undefined): Acl | undefined {
  return one === undefined || (other !== undefined && !isAllow(other)) ? other : one
}

/** The ACL's resource name prefix: '' for the wildcard, undefined for a literal name. */
export function prefixOf({ patternType, resourceName }: Acl): string | undefined {
  if (patternType === aclPatternTypes.prefixed) return resourceName
  return resourceName === ACL_WILDCARD ? '' : undefined
}
