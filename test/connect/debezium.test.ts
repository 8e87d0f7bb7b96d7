/** Runs the same SQL through Debezium in Apache's worker and through our connectors. One JVM serves all databases. */
import { afterAll, beforeAll, describe } from 'vitest'
import { ConnectStack } from './support/connect-stack.ts'
import { comparePostgres } from './support/postgres-comparison.ts'

let debezium: ConnectStack
let samsa: ConnectStack

beforeAll(async () => {
  samsa = await ConnectStack.start('samsa')
  debezium = await ConnectStack.start('apache')
}, 600_000)

afterAll(async () => {
  await samsa?.dispose()
  await debezium?.dispose()
})

describe('PostgreSQL', () => {
  comparePostgres(() => ({ debezium, samsa }))
})
