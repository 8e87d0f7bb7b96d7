import { mapInSteps, type Uuid } from '@samsa/base'
import {
  type AccessControlEntryRecord,
  ACL_ANY,
  ACL_MATCH,
  aclCodeName,
  aclOperations,
  aclPatternTypes,
  aclPermissions,
  aclResourceTypes,
  type DeleteAclsRequest,
  type DeleteAclsResponse,
  deleteAclsResponse,
  deleteAclsResponseFilterResult,
  deleteAclsResponseFilterResultMatchingAcl,
  ErrorCode,
  removeAccessControlEntryRecord,
  removeAccessControlEntryRecordSchema,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import { type AclFilter, findAclCandidates, matchesAclFilter } from '../../acls/acl-filter.ts'
import type { ControllerOperation, Decision } from '../controller.ts'
import { slicedOperation } from '../sliced-operations.ts'
import { type ApiError, REQUEST_RECORDS_MAX } from '../api-error.ts'

/** Maximum matches per response. An ACL is listed once for every filter that matches it. */
const MATCHES_MAX = 10 * REQUEST_RECORDS_MAX
/** Maximum filter-to-ACL comparisons per request, because other changes wait for them. */
const COMPARISONS_MAX = 20_000_000
const STEP_COMPARISONS = 1000

const TOO_MANY_ACLS = `Cannot remove more than ${REQUEST_RECORDS_MAX} acls in a single delete operation.`
const TOO_MANY_FILTERS =
  'The request has too many broad filters. Split them across several requests.'

/** Atomically removes the ACLs that match any valid filter. */
export function deleteAcls(request: DeleteAclsRequest): ControllerOperation<DeleteAclsResponse> {
  const rejected = (message: string): Decision<DeleteAclsResponse> => ({
    records: [],
    response: deleteAclsErrorResponse(request, { errorCode: ErrorCode.INVALID_REQUEST, message }),
  })
  return slicedOperation({
    name: 'deleteAcls',
    *decideInSteps(image) {
      const removed = new Set<Uuid>()
      const response = deleteAclsResponse()
      let [comparisons, matches] = [0, 0]
      for (const filter of request.filters) {
        yield
        const result = deleteAclsResponseFilterResult({ errorMessage: validateFilter(filter) })
        response.filterResults.push(result)
        if (result.errorMessage !== null) {
          result.errorCode = ErrorCode.INVALID_REQUEST
          continue
        }
        const matching: AccessControlEntryRecord[] = []
        for (const acl of findAclCandidates(filter, image.acls)) {
          if (matchesAclFilter(filter, acl)) matching.push(acl)
          if (++comparisons % STEP_COMPARISONS === 0) yield
        }
        for (const { id } of matching) removed.add(id)
        matches += matching.length
        if (removed.size > REQUEST_RECORDS_MAX) return rejected(TOO_MANY_ACLS)
        if (matches > MATCHES_MAX || comparisons > COMPARISONS_MAX)
          return rejected(TOO_MANY_FILTERS)
        result.matchingAcls = yield* mapInSteps(matching, (acl) =>
          deleteAclsResponseFilterResultMatchingAcl({
            ...acl,
            errorMessage: null,
            unknownTaggedFields: null,
          }),
        )
      }
      const records = Array.from(removed, (id) =>
        metadataRecord(
          removeAccessControlEntryRecordSchema,
          removeAccessControlEntryRecord({ id }),
        ),
      )
      return { records, response }
    },
  })
}

/** Builds a response with the same error for every filter. */
export function deleteAclsErrorResponse(
  { filters }: DeleteAclsRequest,
  { errorCode, message }: ApiError,
): DeleteAclsResponse {
  const result = deleteAclsResponseFilterResult({ errorCode, errorMessage: message })
  return deleteAclsResponse({ filterResults: filters.map(() => result) })
}

function validateFilter({
  resourceTypeFilter,
  patternTypeFilter,
  operation,
  permissionType,
}: AclFilter): string | null {
  const isKnownPattern =
    patternTypeFilter === ACL_MATCH || isKnown(aclPatternTypes, patternTypeFilter)
  if (!isKnownPattern || !isKnown(aclResourceTypes, resourceTypeFilter))
    return 'Unknown patternFilter.'
  return isKnown(aclOperations, operation) && isKnown(aclPermissions, permissionType)
    ? null
    : 'Unknown entryFilter.'
}

const isKnown = (codes: Readonly<Record<string, number>>, code: number): boolean =>
  code === ACL_ANY || aclCodeName(codes, code) !== undefined
