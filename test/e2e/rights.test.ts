import { readFile } from 'node:fs/promises'
import { expect, onTestFinished, test } from 'vitest'
import { recordedRights, rightsAnswers } from '../support/rights/answers.ts'
import { isRowOf, servedApis } from '../support/rights/matrix.ts'
import { rows } from '../support/rights/rows.table.ts'
import { rightsProperties } from '../support/rights/users.ts'
import { startInProcessNode } from './support/in-process-node.ts'

test('every API has a row in the matrix of rights, for each kind of listener that serves it', () => {
  const without = servedApis.filter((served) => !rows.some((row) => isRowOf(row, served)))
  // Apache Kafka has no answer to record there; Samsa uses the handlers of its brokers.
  expect(without.map(({ api, role }) => `${role} ${api}`)).toEqual([
    'controller DescribeDelegationToken',
    'controller DescribeUserScramCredentials',
  ])
})

test('each right allows what it allows in Apache Kafka, and ACL requests get the same answers', async () => {
  const started = await startInProcessNode(rightsProperties(() => 0))
  onTestFinished(() => started.dispose())
  const answers = await rightsAnswers((listener) => started.node.addresses.get(listener)!.port)
  expect(answers).toBe(await readFile(recordedRights, 'utf8'))
})
