import {
  createAclsRequest,
  createAclsRequestCreation,
  deleteAclsRequest,
  deleteAclsRequestFilter,
  ErrorCode,
} from '@samsa/protocol'
import { expect, test } from 'vitest'
import { createAcls, deleteAcls } from '../../src/index.ts'
import { ControllerBench } from '../support/controller-bench.ts'

const creating = (count: number, host = '*') =>
  createAcls(
    createAclsRequest({
      creations: Array.from({ length: count }, (_, index) =>
        createAclsRequestCreation({
          resourceType: 2,
          resourceName: `t${index}`,
          principal: 'User:a',
          host,
          operation: 3,
          permissionType: 3,
        }),
      ),
    }),
  )

const deleting = (count: number) =>
  deleteAcls(
    deleteAclsRequest({
      filters: Array.from({ length: count }, () =>
        deleteAclsRequestFilter({
          resourceTypeFilter: 1,
          resourceNameFilter: null,
          principalFilter: null,
          hostFilter: null,
          operation: 1,
          permissionType: 1,
        }),
      ),
    }),
  )

test('a request that would change more than 10,000 ACLs, or match too many, changes none', () => {
  const bench = new ControllerBench()
  expect(bench.run(creating(10_001)).results[0]!.errorCode).toBe(ErrorCode.POLICY_VIOLATION)
  expect(bench.image.acls.size).toBe(0)
  bench.run(creating(10_000))
  expect(bench.run(deleting(11)).filterResults[0]!.errorMessage).toMatch(/too many broad filters/)
  // All but one of the 10,001 ACLs already exist, so the request stays within the limit of 10,000 changes.
  bench.run(creating(10_001))
  expect(bench.run(deleting(1)).filterResults).toMatchObject([
    {
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: 'Cannot remove more than 10000 acls in a single delete operation.',
    },
  ])
  expect(bench.image.acls.size).toBe(10_001)
})

test.for([
  ['10.0.0.9/24', 32, 'NONE'],
  ['2001:db8::/32', 32, 'NONE'],
  ['10.0.0.0/24', 31, 'UNSUPPORTED_VERSION'],
  ['10.0.0.0/33', 32, 'INVALID_REQUEST'],
  ['', 30, 'INVALID_REQUEST'],
] as const)('the host "%s" at metadata.version %i returns %s', ([host, level, error]) => {
  const bench = new ControllerBench(level)
  expect(bench.run(creating(1, host)).results[0]!.errorCode).toBe(ErrorCode[error])
  expect([...bench.image.acls.values()]).toMatchObject(error === 'NONE' ? [{ host }] : [])
})
