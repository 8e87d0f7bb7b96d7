import {
  createAclsRequest,
  createAclsRequestCreation,
  deleteAclsRequest,
  deleteAclsRequestFilter,
  ErrorCode,
} from '@samsa/protocol'
import { expect, test, vi } from 'vitest'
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

test('ACLs whose long names or principals differ only at the end are distinct', () => {
  const [long, bench] = ['x'.repeat(300), new ControllerBench()]
  const texts = [long, `${long}a`, `${long}\0`, 'x', 'x\0User:x']
  const creations = texts.flatMap((resourceName) =>
    texts.map((user) =>
      createAclsRequestCreation({
        resourceType: 3,
        resourceName,
        principal: `User:${user}`,
        host: '*',
        operation: 3,
        permissionType: 3,
      }),
    ),
  )
  for (const creation of [...creations, ...creations])
    bench.run(createAcls(createAclsRequest({ creations: [creation] })))
  expect(bench.image.acls.size).toBe(25)
  for (const { resourceName, principal } of creations) {
    const filter = deleteAclsRequestFilter({
      resourceTypeFilter: 1,
      resourceNameFilter: resourceName,
      principalFilter: principal,
      hostFilter: null,
      operation: 1,
      permissionType: 1,
    })
    const { filterResults } = bench.run(deleteAcls(deleteAclsRequest({ filters: [filter] })))
    expect(filterResults[0]!.matchingAcls).toMatchObject([{ resourceName, principal }])
  }
  expect([...bench.image.acls.values()]).toEqual([])
})

test('creating, indexing and deleting one ACL reads none of the others', () => {
  const bench = new ControllerBench()
  bench.run(creating(2000))
  // The bench's comparison with a replay of the log reads every ACL.
  vi.spyOn(bench, 'expectReplayed').mockReturnValue()
  const before = bench.image.acls
  const read = new Set<string>()
  for (const acl of before.values()) {
    const { resourceName } = acl
    Object.defineProperty(acl, 'resourceName', {
      get: () => read.add(resourceName) && resourceName,
    })
  }
  bench.run(creating(1, '10.0.0.1'))
  expect([...bench.image.acls.changesSince(before)]).toMatchObject([
    { before: undefined, after: { host: '10.0.0.1' } },
  ])
  const filter = deleteAclsRequestFilter({
    resourceTypeFilter: 1,
    resourceNameFilter: 't0',
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  })
  bench.run(deleteAcls(deleteAclsRequest({ filters: [filter] })))
  expect(bench.image.acls.size).toBe(1999)
  expect([...read]).toEqual(['t0'])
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
