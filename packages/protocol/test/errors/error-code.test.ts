import { expect, test } from 'vitest'
import { ErrorCode, errorMeaning, errorName } from '../../src/index.ts'

test('the codes run from -1 to 136 without a gap, each with its own name and description', () => {
  const codes = Object.values(ErrorCode)
  expect(codes).toEqual(Array.from({ length: 138 }, (_, index) => index - 1))
  for (const [name, code] of Object.entries(ErrorCode)) expect(errorName(code)).toBe(name)
  const meanings = codes.map((code) => errorMeaning(code).meaning)
  expect(new Set(meanings).size).toBe(codes.length)
})

test('an unknown code is named UNKNOWN(code) and described as UNKNOWN_SERVER_ERROR', () => {
  expect(errorName(4_711)).toBe('UNKNOWN(4711)')
  expect(errorMeaning(4_711)).toBe(errorMeaning(ErrorCode.UNKNOWN_SERVER_ERROR))
})

test('every error that requires a metadata refresh is retriable', () => {
  const codes = Object.values(ErrorCode).map(errorMeaning)
  expect(codes.filter((code) => code.refreshesMetadata && !code.isRetriable)).toEqual([])
  expect(errorMeaning(ErrorCode.NOT_LEADER_OR_FOLLOWER).refreshesMetadata).toBe(true)
  expect(errorMeaning(ErrorCode.REQUEST_TIMED_OUT).isRetriable).toBe(true)
  expect(errorMeaning(ErrorCode.TOPIC_AUTHORIZATION_FAILED).isRetriable).toBe(false)
})
