import {
  findCoordinatorResponse,
  findCoordinatorResponseCoordinator,
  offsetFetchResponse,
  offsetFetchResponseGroup,
  offsetFetchResponseGroupTopic,
  offsetFetchResponseGroupTopicPartition,
} from '@samsa/protocol'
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

test('a large response is counted in steps, with the same result as at once', () => {
  const group = offsetFetchResponseGroup({
    topics: [
      offsetFetchResponseGroupTopic({
        partitions: [0, 3].map((errorCode) =>
          offsetFetchResponseGroupTopicPartition({ errorCode }),
        ),
      }),
    ],
  })
  const response = offsetFetchResponse({
    errorCode: 16,
    groups: Array.from({ length: 5000 }, () => group),
  })
  for (const version of [7, 8]) {
    const [whole, stepped] = [new ErrorCounts('OffsetFetch'), new ErrorCounts('OffsetFetch')]
    const countOfNone = (): number => new Map(stepped.entries()).get(0) ?? 0
    whole.count(response, version)
    const steps = stepped.countInSteps(response, version)
    for (let isDone = false; !isDone;) {
      const before = countOfNone()
      isDone = steps.next().done === true
      expect(countOfNone() - before).toBeLessThan(1000)
    }
    expect([...stepped.entries()]).toEqual([...whole.entries()])
  }
})
