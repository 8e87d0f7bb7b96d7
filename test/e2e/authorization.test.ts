import { readFile } from 'node:fs/promises'
import { expect, onTestFinished, test } from 'vitest'
import {
  recordedAuthorizationResults,
  collectAuthorizationResults,
} from '../support/rights/results.ts'
import { isRowOf, servedApis } from '../support/rights/matrix.ts'
import { rows } from '../support/rights/rows.table.ts'
import { authorizationProperties } from '../support/rights/users.ts'
import { startInProcessNode } from './support/in-process-node.ts'

test('every API has a row in the authorization matrix for each listener type that serves it', () => {
  const without = servedApis.filter((served) => !rows.some((row) => isRowOf(row, served)))
  // These APIs have no recorded authorization results, because Apache Kafka's controllers do not handle them.
  // Samsa's controllers use the same handlers as its brokers.
  expect(without.map(({ api, role }) => `${role} ${api}`)).toEqual([
    'controller DescribeDelegationToken',
    'controller DescribeUserScramCredentials',
  ])
})

test('each ACL allows the same operations as in Apache Kafka, and ACL requests get the same responses', async () => {
  const started = await startInProcessNode(authorizationProperties(() => 0))
  onTestFinished(() => started.dispose())
  const results = await collectAuthorizationResults(
    (listener) => started.node.addresses.get(listener)!.port,
  )
  expect(results).toBe(await readFile(recordedAuthorizationResults, 'utf8'))
})
