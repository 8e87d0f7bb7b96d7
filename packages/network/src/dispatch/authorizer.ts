import type { aclOperations, aclResourceTypes } from '@samsa/protocol'
import type { ConnectionInfo } from '../connection/connection-info.ts'

export type ResourceType = keyof typeof aclResourceTypes

export type AclOperation = Exclude<keyof typeof aclOperations, 'all'>

export interface Resource {
  readonly type: ResourceType
  readonly name: string
}

/** The request for which a right is checked. */
export interface AuthorizedRequest {
  readonly connection: ConnectionInfo
  readonly apiKey: number
}

/**
 * The outcomes of a check that belong in the audit log. A check that only filters an answer, or that has
 * an alternative, does not count as a denial.
 */
export type Audited = 'always' | 'ifAllowed' | 'never'

export interface Authorizer {
  /** False without `authorizer.class.name`. */
  readonly isEnabled: boolean
  /** False until the ACLs are loaded: only super users are allowed anything. */
  readonly isReady: boolean
  /** The same value for as long as the rights on a connection stay the same. */
  rightsOf(connection: ConnectionInfo): unknown
  allows(
    request: AuthorizedRequest,
    operation: AclOperation,
    resource: Resource,
    audited: Audited,
  ): boolean
  /** Whether the operation is allowed on at least one resource of the type, existing or not. */
  allowsAny(request: AuthorizedRequest, operation: AclOperation, type: ResourceType): boolean
}
