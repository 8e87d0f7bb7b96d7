import {
  ACL_ANY,
  ACL_MATCH,
  aclCodeName,
  aclOperations,
  aclPatternTypes,
  aclPermissions,
  aclResourceTypes,
  createAclsApi,
  createAclsRequest,
  createAclsRequestCreation,
  deleteAclsApi,
  deleteAclsRequest,
  type DeleteAclsRequestFilter,
  deleteAclsRequestFilter,
  type DeleteAclsResponseFilterResultMatchingAcl,
  describeAclsApi,
  ErrorCode,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ClientError } from '../errors.ts'
import { answered, answersInOrder } from './answers.ts'
import { askEach, type Question } from './ask-each.ts'
import { type Outcome, valueOf } from './outcome.ts'
import { anywhere, atController } from './places.ts'

/** Allows or denies one operation to one principal. */
export interface Acl {
  readonly resourceType: keyof typeof aclResourceTypes
  /** A literal `*` matches all resources. The cluster's name is `kafka-cluster`. */
  readonly resourceName: string
  readonly patternType: keyof typeof aclPatternTypes
  /** The principal, such as `User:alice` or `User:*`. */
  readonly principal: string
  /** The client's IP address, or `*` for any. */
  readonly host: string
  readonly operation: keyof typeof aclOperations
  readonly permission: keyof typeof aclPermissions
}

/** An ACL filter, in which an omitted field matches everything. An `Acl` is a filter that matches itself. */
export interface AclFilter extends Partial<Omit<Acl, 'patternType'>> {
  /** `match` finds all ACLs that apply to `resourceName`: literal, wildcard and prefixed. */
  readonly patternType?: Acl['patternType'] | 'match'
}

export async function describeAcls(cluster: Cluster, filter: AclFilter): Promise<readonly Acl[]> {
  const question: Question<AclFilter, readonly Acl[]> = {
    what: 'DescribeAcls',
    locate: anywhere(cluster),
    ask: async (connection) => {
      const response = await connection.send(
        describeAclsApi,
        connection.versionOf(describeAclsApi),
        wireFilter(filter),
      )
      const found = response.resources.flatMap((resource) =>
        resource.acls.map((entry) => aclOf({ ...resource, ...entry })),
      )
      return [answered('DescribeAcls', response, () => found)]
    },
  }
  const [outcome] = await askEach(cluster, question, [filter])
  return valueOf(outcome!)
}

export function createAcls(
  cluster: Cluster,
  acls: readonly Acl[],
): Promise<readonly Outcome<void>[]> {
  const question: Question<Acl, void> = {
    what: 'CreateAcls',
    locate: atController(cluster),
    ask: async (connection, asked) => {
      const creations = asked.map((acl) =>
        createAclsRequestCreation({
          ...acl,
          resourceType: aclResourceTypes[acl.resourceType],
          resourcePatternType: aclPatternTypes[acl.patternType],
          operation: aclOperations[acl.operation],
          permissionType: aclPermissions[acl.permission],
        }),
      )
      const version = connection.versionOf(createAclsApi)
      const { results } = await connection.send(
        createAclsApi,
        version,
        createAclsRequest({ creations }),
      )
      return answersInOrder('CreateAcls', asked.length, results, () => undefined)
    },
  }
  return askEach(cluster, question, acls)
}

export function deleteAcls(
  cluster: Cluster,
  filters: readonly AclFilter[],
): Promise<readonly Outcome<readonly Acl[]>[]> {
  const question: Question<AclFilter, readonly Acl[]> = {
    what: 'DeleteAcls',
    locate: atController(cluster),
    ask: async (connection, asked) => {
      const request = deleteAclsRequest({ filters: asked.map(wireFilter) })
      const version = connection.versionOf(deleteAclsApi)
      const { filterResults } = await connection.send(deleteAclsApi, version, request)
      // A filter counts as failed if any of its matching ACLs could not be deleted.
      const results = filterResults.map((result) => ({
        ...result,
        ...result.matchingAcls.find(({ errorCode }) => errorCode !== ErrorCode.NONE),
      }))
      return answersInOrder('DeleteAcls', asked.length, results, ({ matchingAcls }) =>
        matchingAcls.map(aclOf),
      )
    },
  }
  return askEach(cluster, question, filters)
}

function wireFilter(filter: AclFilter): DeleteAclsRequestFilter {
  return deleteAclsRequestFilter({
    resourceTypeFilter: codeOf(aclResourceTypes, filter.resourceType),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: codeOf({ ...aclPatternTypes, match: ACL_MATCH }, filter.patternType),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: codeOf(aclOperations, filter.operation),
    permissionType: codeOf(aclPermissions, filter.permission),
  })
}

function aclOf(
  wire: Omit<DeleteAclsResponseFilterResultMatchingAcl, 'errorCode' | 'errorMessage'>,
): Acl {
  return {
    resourceType: nameOf(aclResourceTypes, wire.resourceType),
    resourceName: wire.resourceName,
    patternType: nameOf(aclPatternTypes, wire.patternType),
    principal: wire.principal,
    host: wire.host,
    operation: nameOf(aclOperations, wire.operation),
    permission: nameOf(aclPermissions, wire.permissionType),
  }
}

function codeOf<Name extends string>(
  codes: Readonly<Record<Name, number>>,
  name: Name | undefined,
): number {
  return name === undefined ? ACL_ANY : codes[name]
}

function nameOf<Name extends string>(codes: Readonly<Record<Name, number>>, code: number): Name {
  const name = aclCodeName(codes, code)
  if (name !== undefined) return name
  const known = Object.keys(codes).join(', ')
  throw new ClientError(
    'CLIENT_UNSUPPORTED',
    `An ACL has the unknown code ${code}; the known values are ${known}.`,
  )
}
