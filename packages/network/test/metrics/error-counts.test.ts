import { findCoordinatorResponse, findCoordinatorResponseCoordinator } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { ErrorCounts } from '../../src/metrics/error-counts.ts'
import { errorPathRows } from '../../src/metrics/error-places.table.ts'
import { schemaErrorPlaces } from '../support/schema-error-places.ts'

test('the table of error code paths matches the response schemas', () => {
  expect(errorPathRows).toBe(schemaErrorPlaces())
})

test('every error code that a response version has is counted', () => {
  const counts = new ErrorCounts('FindCoordinator')
  const coordinators = [15, 0, 0].map((errorCode) =>
    findCoordinatorResponseCoordinator({ errorCode }),
  )
  counts.count(findCoordinatorResponse({ coordinators }), 4)
  counts.count(findCoordinatorResponse({ errorCode: -1 }), 3)
  expect([...counts.entries()]).toEqual([
    [-1, 1],
    [0, 2],
    [15, 1],
  ])
})
