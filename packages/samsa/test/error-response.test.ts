import { brokerHandlers } from '@samsa/broker'
import {
  describeTransactionsApi,
  describeTransactionsRequest,
  ErrorCode,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  Reader,
  Writer,
} from '@samsa/protocol'
import { goldenSamples } from '@samsa/protocol/vectors'
import { expect, test } from 'vitest'
import { buildErrorResponse } from '../src/testing/faults/error-response.ts'

const error = { name: 'REQUEST_TIMED_OUT', code: ErrorCode.REQUEST_TIMED_OUT }

test('every supported version of every API has an error response that clients can decode', () => {
  const handlers = new Map(brokerHandlers.map((handler) => [handler.api.request, handler]))
  const writer = new Writer()
  const failed = new Set<string>()
  for (const { codec, version, bytes } of goldenSamples()) {
    const handler = handlers.get(codec)
    if (handler === undefined) continue
    const { api, versions } = handler
    if (version < versions[0] || version > versions[1]) continue
    const request = codec.decode(new Reader(bytes, { largeNumbers: 'nearest' }), version)
    api.response.encode(writer, buildErrorResponse(api, version, request, error), version)
    const errorResponse = api.response.decode(new Reader(Buffer.concat(writer.finish())), version)
    if (/rrorCode":7\b/.test(JSON.stringify(errorResponse, withoutBigints))) failed.add(api.name)
  }
  const names = brokerHandlers.map(({ api }) => api.name)
  expect(names.filter((name) => !failed.has(name))).toEqual([])
})

function withoutBigints(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? `${value}` : value
}

test('a Fetch error is per partition, with the topics and partitions of the request', () => {
  const partitions = [0, 3].map((partition) => fetchRequestTopicPartition({ partition }))
  const request = fetchRequest({ topics: [fetchRequestTopic({ topic: 'orders', partitions })] })
  expect(buildErrorResponse(fetchApi, 12, request, error)).toMatchObject({
    errorCode: 0,
    responses: [
      {
        topic: 'orders',
        partitions: [
          { partitionIndex: 0, errorCode: 7 },
          { partitionIndex: 3, errorCode: 7 },
        ],
      },
    ],
  })
})

test('a DescribeTransactions error names the transactional IDs of the request', () => {
  const request = describeTransactionsRequest({ transactionalIds: ['billing'] })
  expect(buildErrorResponse(describeTransactionsApi, 0, request, error)).toMatchObject({
    transactionStates: [{ transactionalId: 'billing', errorCode: error.code }],
  })
})
