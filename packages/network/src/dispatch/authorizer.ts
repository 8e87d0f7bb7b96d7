import type { ConnectionInfo } from '../connection/connection-info.ts'

export type ResourceType =
  | 'topic'
  | 'group'
  | 'cluster'
  | 'transactionalId'
  | 'delegationToken'
  | 'user'

export type AclOperation =
  | 'read'
  | 'write'
  | 'create'
  | 'delete'
  | 'alter'
  | 'describe'
  | 'clusterAction'
  | 'describeConfigs'
  | 'alterConfigs'
  | 'idempotentWrite'
  | 'createTokens'
  | 'describeTokens'
  | 'twoPhaseCommit'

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
  allows(
    request: AuthorizedRequest,
    operation: AclOperation,
    resource: Resource,
    audited: Audited,
  ): boolean
  /** Whether the operation is allowed on at least one resource of the type, existing or not. */
  allowsAny(request: AuthorizedRequest, operation: AclOperation, type: ResourceType): boolean
}
