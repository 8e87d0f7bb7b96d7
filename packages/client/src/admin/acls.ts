import { failure, success } from '@samsa/base'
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
  detailsRequestTag,
  ErrorCode,
  loginGroupsTag,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ClientError } from '../errors.ts'
import {
  describeFeatures,
  type FeatureDescription,
  metadataVersionOf,
} from './cluster-description.ts'
import { toOutcome, matchByPosition } from './response-parts.ts'
import { sendToBrokers, type BatchOperation } from './send-to-brokers.ts'
import { type Outcome, valueOf } from './outcome.ts'
import { atAnyBroker, atController } from './routing.ts'

/** Allows or denies one operation to one principal. */
export interface Acl {
  readonly resourceType: keyof typeof aclResourceTypes
  /** The resource's name. A literal `*` matches all resources, and the cluster resource is named `kafka-cluster`. */
  readonly resourceName: string
  readonly patternType: keyof typeof aclPatternTypes
  /** The principal, such as `User:alice` or `User:*`. */
  readonly principal: string
  /** The client's IP address, its network in CIDR notation, or `*` for any. */
  readonly host: string
  readonly operation: keyof typeof aclOperations
  readonly permission: keyof typeof aclPermissions
}

/** An ACL filter, in which an omitted field matches everything. An `Acl` is a filter that matches itself. */
export interface AclFilter extends Partial<Omit<Acl, 'patternType'>> {
  /**
   * The ACL pattern type to filter by. `match` finds all ACLs that apply to `resourceName`: literal, wildcard and
   * prefixed.
   */
  readonly patternType?: Acl['patternType'] | 'match'
}

export async function describeAcls(cluster: Cluster, filter: AclFilter): Promise<readonly Acl[]> {
  const batchOperation: BatchOperation<AclFilter, readonly Acl[]> = {
    what: 'DescribeAcls',
    locate: atAnyBroker(cluster),
    send: async (connection) => {
      const response = await connection.call(describeAclsApi, wireFilter(filter))
      const found = response.resources.flatMap((resource) =>
        resource.acls.map((entry) => aclOf({ ...resource, ...entry })),
      )
      return [toOutcome('DescribeAcls', response, () => found)]
    },
  }
  const [outcome] = await sendToBrokers(cluster, batchOperation, [filter])
  return valueOf(outcome!)
}

/** Whether any listener supplies the groups that `Group:` ACLs match. Undefined if the broker does not say. */
export async function hasLoginGroups(cluster: Cluster): Promise<boolean | undefined> {
  // No ACL has an empty principal, so the response is small.
  const filter = {
    ...wireFilter({ principal: '' }),
    unknownTaggedFields: detailsRequestTag.encode(true),
  }
  const batchOperation: BatchOperation<null, boolean | undefined> = {
    what: 'DescribeAcls',
    locate: atAnyBroker(cluster),
    send: async (connection) => {
      // Tagged fields need version 2.
      if (connection.versionOf(describeAclsApi) < 2) return [success(undefined)]
      const response = await connection.call(describeAclsApi, filter)
      return [
        toOutcome('DescribeAcls', response, () =>
          loginGroupsTag.decode(response.unknownTaggedFields),
        ),
      ]
    },
  }
  return valueOf((await sendToBrokers(cluster, batchOperation, [null]))[0]!)
}

/** The `metadata.version` from which an ACL's host may be a network (KIP-1276). */
const NETWORKS_LEVEL_MIN = 32
const NETWORKS_UNSUPPORTED = {
  errorCode: ErrorCode.UNSUPPORTED_VERSION,
  errorMessage: 'A network as the host of an ACL requires metadata.version 4.4-IV1 or later.',
}

export function deniesNetwork({ host, permission }: Acl): boolean {
  return permission === 'deny' && host.includes('/')
}

/** Whether a cluster matches clients against the networks in its ACLs. An older one may store them all the same. */
export function supportsAclNetworks(features: readonly FeatureDescription[]): boolean {
  return metadataVersionOf(features) >= NETWORKS_LEVEL_MIN
}

async function checkNetworksSupported(cluster: Cluster): Promise<Outcome<void>> {
  try {
    if (supportsAclNetworks(await describeFeatures(cluster))) return success(undefined)
    return toOutcome('CreateAcls', NETWORKS_UNSUPPORTED, () => undefined)
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return failure(error)
  }
}

/**
 * A rule that denies a network fails on a cluster older than Kafka 4.4, which would store it but never match it. The
 * ALLOW rules of the same call then fail too, because the DENY rule may be meant to limit them.
 */
export async function createAcls(
  cluster: Cluster,
  acls: readonly Acl[],
): Promise<readonly Outcome<void>[]> {
  const batchOperation: BatchOperation<Acl, void> = {
    what: 'CreateAcls',
    locate: atController(cluster),
    send: async (connection, requested) => {
      const creations = requested.map((acl) =>
        createAclsRequestCreation({
          ...acl,
          resourceType: aclResourceTypes[acl.resourceType],
          resourcePatternType: aclPatternTypes[acl.patternType],
          operation: aclOperations[acl.operation],
          permissionType: aclPermissions[acl.permission],
        }),
      )
      const { results } = await connection.call(createAclsApi, createAclsRequest({ creations }))
      return matchByPosition('CreateAcls', requested.length, results, () => undefined)
    },
  }
  const support = acls.some(deniesNetwork) ? await checkNetworksSupported(cluster) : undefined
  if (support === undefined || support.ok) return sendToBrokers(cluster, batchOperation, acls)
  const isSafe = (acl: Acl): boolean => acl.permission === 'deny' && !deniesNetwork(acl)
  const outcomes = [...(await sendToBrokers(cluster, batchOperation, acls.filter(isSafe)))]
  return acls.map((acl) => (isSafe(acl) ? outcomes.shift()! : support))
}

export function deleteAcls(
  cluster: Cluster,
  filters: readonly AclFilter[],
): Promise<readonly Outcome<readonly Acl[]>[]> {
  const batchOperation: BatchOperation<AclFilter, readonly Acl[]> = {
    what: 'DeleteAcls',
    locate: atController(cluster),
    send: async (connection, requested) => {
      const request = deleteAclsRequest({ filters: requested.map(wireFilter) })
      const { filterResults } = await connection.call(deleteAclsApi, request)
      // A DeleteAcls filter counts as failed if any of the ACLs that it matches could not be deleted.
      const results = filterResults.map((result) => ({
        ...result,
        ...result.matchingAcls.find(({ errorCode }) => errorCode !== ErrorCode.NONE),
      }))
      return matchByPosition('DeleteAcls', requested.length, results, ({ matchingAcls }) =>
        matchingAcls.map(aclOf),
      )
    },
  }
  return sendToBrokers(cluster, batchOperation, filters)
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
