import { NetError } from '@samsa/base'
import { expect, test } from 'vitest'
import { describeProblem } from '../src/api/frame/problem.ts'

function describeRefusal(broker: string): string | undefined {
  const error = new NetError('NET_REFUSED', `${broker}: connect ECONNREFUSED 127.0.0.1:9092`)
  return describeProblem(error, 'a:9092')?.message
}

test('an outage names each address once', () => {
  expect(describeRefusal('a:9092')).toContain('at a:9092 failed: connection refused. ')
  expect(describeRefusal('b:9092')).toContain('at a:9092 failed: b:9092: connection refused. ')
  expect(describeRefusal('kafka:9092')).toContain('failed: kafka:9092: connection refused. ')
})
