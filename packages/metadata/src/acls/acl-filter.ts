import {
  type AccessControlEntryRecord,
  ACL_ANY,
  ACL_MATCH,
  ACL_WILDCARD,
  aclPatternTypes,
  type DeleteAclsRequestFilter,
} from '@samsa/protocol'
import type { AclsImage } from '../image/acls-image.ts'

/** An ACL filter. A DescribeAcls request has one, a DeleteAcls request has several. */
export type AclFilter = DeleteAclsRequestFilter

/** Returns the ACLs to compare with a filter. That is all ACLs, unless the filter demands one resource name. */
export function findAclCandidates(
  { patternTypeFilter, principalFilter, resourceNameFilter: name }: AclFilter,
  acls: AclsImage,
): Iterable<AccessControlEntryRecord> {
  return name === null || patternTypeFilter === ACL_MATCH
    ? acls.values()
    : acls.find(name, principalFilter)
}

/** Principal, host and operation are compared literally: a filter for `User:a` does not match `User:*`. */
export function matchesAclFilter(filter: AclFilter, acl: AccessControlEntryRecord): boolean {
  return (
    matchesCode(filter.resourceTypeFilter, acl.resourceType) &&
    matchesCode(filter.operation, acl.operation) &&
    matchesCode(filter.permissionType, acl.permissionType) &&
    matchesText(filter.principalFilter, acl.principal) &&
    matchesText(filter.hostFilter, acl.host) &&
    matchesPattern(filter, acl)
  )
}

const matchesCode = (wanted: number, code: number): boolean => wanted === ACL_ANY || wanted === code
const matchesText = (wanted: string | null, text: string): boolean =>
  wanted === null || wanted === text

function matchesPattern(
  { patternTypeFilter, resourceNameFilter: name }: AclFilter,
  { patternType, resourceName }: AccessControlEntryRecord,
): boolean {
  if (patternTypeFilter !== ACL_MATCH) {
    return matchesCode(patternTypeFilter, patternType) && matchesText(name, resourceName)
  }
  if (name === null) return true
  if (patternType === aclPatternTypes.prefixed) return name.startsWith(resourceName)
  return resourceName === name || resourceName === ACL_WILDCARD
}
